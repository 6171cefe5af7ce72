package flare.metadata.rows;

import flare.metadata.Query;
import flare.metadata.codec.KeyCodec;
import flare.metadata.wire.MasterKeysRow;
import flare.metadata.wire.PositionRow;
import flare.metadata.wire.TimeGapsRow;
import flare.model.TimeGaps;
import flare.model.encryption.KmsKey;
import flare.model.encryption.MasterKey;
import flare.model.encryption.WrappedKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads cluster-wide values from {@link Family#META}. */
public final class MetaRows {

    private MetaRows() {}

    /** Returns the time of the last applied entry. */
    public static Instant time(RowReader rows) {
        byte[] position = rows.get(Family.META, Keys.POSITION);
        return Instant.ofEpochMilli(
                position == null
                        ? 0
                        : EntryBatch.parse(Family.META, position, PositionRow.parser())
                                .getStampMillis());
    }

    public static TimeGaps timeGaps(RowReader rows) {
        byte[] row = rows.get(Family.META, Keys.TIME_GAPS);
        return row == null
                ? TimeGaps.NONE
                : new TimeGaps(EntryBatch.parse(Family.META, row, TimeGapsRow.parser()).getGapsList().stream()
                        .map(gap -> new TimeGaps.Gap(gap.getFromMillis(), gap.getToMillis(), gap.getVersion()))
                        .toList());
    }

    public static Query.MasterKeys masterKeys(RowReader rows) {
        byte[] bytes = rows.get(Family.META, Keys.MASTER_KEYS);
        MasterKeysRow row = bytes == null
                ? MasterKeysRow.getDefaultInstance()
                : EntryBatch.parse(Family.META, bytes, MasterKeysRow.parser());
        List<MasterKey> keys = row.getKeysList().stream().map(KeyCodec::decode).toList();
        List<String> disabled = keys.stream()
                .map(MasterKey::name)
                .distinct()
                .filter(name -> isDisabled(rows, name))
                .sorted()
                .toList();
        return new Query.MasterKeys(keys, row.getRevision(), disabled);
    }

    /** Returns the name of the key that wraps this data key, if that is a named key and is disabled. */
    public static Optional<String> disabledKey(RowReader rows, Optional<WrappedKey> key) {
        return key.flatMap(WrappedKey::kms).map(KmsKey::name).filter(name -> isDisabled(rows, name));
    }

    private static boolean isDisabled(RowReader rows, String name) {
        return rows.get(Family.META, Keys.disabledKey(name)) != null;
    }
}
