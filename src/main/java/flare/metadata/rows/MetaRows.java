package flare.metadata.rows;

import flare.metadata.ProvisionalGap;
import flare.metadata.Query;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.KeyCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.MasterKeysRow;
import flare.metadata.wire.PositionRow;
import flare.metadata.wire.TimeGapsRow;
import flare.metadata.wire.WorkerRow;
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
        return Instant.ofEpochMilli(position(rows).getStampMillis());
    }

    /** Returns the position of the last applied entry, or the default row if none has been applied. */
    public static PositionRow position(RowReader rows) {
        byte[] row = rows.get(Family.META, Keys.POSITION);
        return row == null
                ? PositionRow.getDefaultInstance()
                : EntryBatch.parse(Family.META, row, PositionRow.parser());
    }

    public static CountersRow counters(RowReader rows) {
        return rows.readOr(Family.META, Keys.COUNTERS, CountersRow.getDefaultInstance());
    }

    /** Returns the cluster's row, which is all zeros until the cluster is initialized. */
    public static ClusterValue cluster(RowReader rows) {
        return rows.readOr(Family.META, Keys.CLUSTER, ClusterValue.getDefaultInstance());
    }

    /** Returns the gaps that the state machine obeys. There are none below their feature level. */
    public static TimeGaps timeGaps(RowReader rows) {
        TimeGapsRow row = rows.read(Family.META, Keys.TIME_GAPS, TimeGapsRow.parser());
        if (row == null) {
            return featureLevel(rows) < TimeGaps.FEATURE_LEVEL ? TimeGaps.NONE : provisionalGaps(rows);
        }
        return new TimeGaps(
                row.getGapsList().stream()
                        .map(gap -> new TimeGaps.Gap(gap.getFromMillis(), gap.getToMillis(), gap.getVersion()))
                        .toList(),
                row.getAgreedBefore());
    }

    /** Returns the gaps that the proposer of a deletion must obey, at any feature level. */
    public static TimeGaps knownGaps(RowReader rows) {
        return provisionalGap(rows).map(ProvisionalGap::gaps).orElseGet(() -> timeGaps(rows));
    }

    /** Returns empty from the feature level at which the state machine records the gaps. */
    public static Optional<ProvisionalGap> provisionalGap(RowReader rows) {
        int level = featureLevel(rows);
        if (level >= TimeGaps.FEATURE_LEVEL) {
            return Optional.empty();
        }
        PositionRow last = position(rows);
        long nextVersion = (last.getIndex() + 1) * EntryCodec.MAX_COMMANDS;
        return Optional.of(
                new ProvisionalGap(level, provisionalGaps(rows), last.getStampMillis(), last.getTerm(), nextVersion));
    }

    private static TimeGaps provisionalGaps(RowReader rows) {
        WorkerRow row = rows.read(Family.META, Keys.worker(ProvisionalGap.NAME), WorkerRow.parser());
        return row == null ? TimeGaps.NONE : ProvisionalGap.decode(ValueCodec.decode(row.getCursor()));
    }

    /** Returns 0 before the cluster is initialized. */
    public static int featureLevel(RowReader rows) {
        return cluster(rows).getFeatureLevel();
    }

    public static Query.MasterKeys masterKeys(RowReader rows) {
        MasterKeysRow row = rows.readOr(Family.META, Keys.MASTER_KEYS, MasterKeysRow.getDefaultInstance());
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
