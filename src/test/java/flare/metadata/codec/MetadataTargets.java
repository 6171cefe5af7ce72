package flare.metadata.codec;

import flare.fuzz.Target;
import flare.metadata.Command;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.SessionRow;
import flare.metadata.wire.UploadRow;
import flare.model.BucketId;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Fuzz targets for log entries, outcomes and rows, which may be corrupt or come from another release. */
public final class MetadataTargets {

    private static final ObjectKey KEY = ObjectKey.of("key");

    private MetadataTargets() {}

    public static List<Target> all() {
        return List.of(entry(), outcome(), row());
    }

    private static Target entry() {
        return new Target(
                "metadata-entry",
                Set.of(MalformedEntryException.class, IOException.class, FlareException.class),
                Stream.of(Golden.values()).map(Golden::released).toList(),
                input -> {
                    EntryCodec.Entry entry = EntryBytes.decode(input);
                    // Encoding throws if this release would not write the entry.
                    byte[] encoded = EntryBytes.of(entry);
                    EntryCodec.Entry again = EntryBytes.decode(encoded);
                    Target.require(Arrays.equals(EntryBytes.of(again), encoded), "an entry is written as it was read");
                    EntryBytes.decode(EntryCodec.stamp(encoded, LogTime.of(5)));
                });
    }

    private static Target outcome() {
        List<byte[]> seeds = new ArrayList<>();
        for (Object value : List.of(new Command.Done(), 5L, true, new BucketId(3))) {
            seeds.add(OutcomeCodec.encode(new Outcome.Accepted(value)));
        }
        seeds.add(OutcomeCodec.encode(new Outcome.Rejected(flare.model.Fault.NO_SUCH_KEY, "none")));
        return new Target("metadata-outcome", Set.of(MalformedEntryException.class), seeds, input -> {
            Outcome read = OutcomeCodec.decode(input);
            byte[] encoded = OutcomeCodec.encode(read);
            Target.require(
                    Arrays.equals(OutcomeCodec.encode(OutcomeCodec.decode(encoded)), encoded),
                    "an answer is written as it was read");
        });
    }

    /** Returns the target for rows. The first input byte selects the column family. */
    private static Target row() {
        List<byte[]> seeds = new ArrayList<>();
        for (Golden golden : Golden.values()) {
            for (String line : golden.releasedRows()) {
                String[] words = line.strip().split("[ =:]+", -1);
                byte[] row = hex(words[words.length - 1]);
                for (int family = 0; row.length > 0 && family < 6; family++) {
                    byte[] seed = new byte[row.length + 1];
                    seed[0] = (byte) family;
                    System.arraycopy(row, 0, seed, 1, row.length);
                    seeds.add(seed);
                }
            }
        }
        seeds.add(new byte[] {0});
        // If a constructor rejects a value in a row, the node stops, as it does for any failure during apply.
        return new Target(
                "metadata-row",
                Set.of(UncheckedIOException.class, IllegalArgumentException.class, FlareException.class),
                seeds,
                input -> {
                    if (input.length == 0) {
                        return;
                    }
                    byte[] row = Arrays.copyOfRange(input, 1, input.length);
                    switch ((input[0] & 0xFF) % 6) {
                        case 0 -> {
                            ObjectInfo info = ValueCodec.decode(
                                    KEY, EntryBatch.parse(Family.OBJECT, row, ObjectRow.parser()), true);
                            Target.require(
                                    ValueCodec.decode(KEY, ValueCodec.encode(info), true)
                                                    .equals(info)
                                            || info.mark().deleteMarker(),
                                    "a row is read as it was written");
                        }
                        case 1 -> EntryBatch.parse(Family.BUCKET, row, BucketRow.parser());
                        case 2 -> EntryBatch.parse(Family.BLOB, row, BlobRow.parser());
                        case 3 -> EntryBatch.parse(Family.SESSION, row, SessionRow.parser());
                        case 4 -> EntryBatch.parse(Family.UPLOAD, row, UploadRow.parser());
                        default ->
                            ValueCodec.decode(EntryBatch.parse(Family.PART, row, PartRow.parser())
                                    .getInfo());
                    }
                });
    }

    private static byte[] hex(String word) {
        return word.length() % 2 == 0 && word.matches("[0-9a-f]+")
                ? HexFormat.of().parseHex(word)
                : new byte[0];
    }
}
