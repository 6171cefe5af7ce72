package flare.metadata.rows;

import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.PrefixCounterRow;
import flare.metadata.wire.PrefixCounterRowOrBuilder;
import flare.metadata.wire.PrefixRow;
import flare.metadata.wire.QuotaValue;
import flare.model.BucketId;
import flare.model.UploadId;
import flare.model.prefix.PrefixRule;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The counters of one declared prefix: one for each matched folder that is not empty, up to {@link
 * PrefixRule#MAX_FOLDERS}, and one that all further folders share.
 *
 * <p>Exactly the rows that the scan has passed are counted. All counted rows of a folder are in one counter, because no
 * folder gets its own while the shared one exists. Empty counters are deleted only when the entry ends, so that a folder
 * keeps its counter while its only object is replaced.
 */
public final class DeclaredPrefix {

    /** The name of the shared counter. */
    public static final ByteString SHARED = ByteString.EMPTY;

    private static final List<Family> SCAN_ORDER = List.of(Family.UPLOAD, Family.OBJECT, Family.VERSION);
    private static final PrefixCounterRow ZERO = PrefixCounterRow.getDefaultInstance();

    private final RowReader rows;
    private final BucketId bucket;
    private final PrefixRow.Builder row;
    private final byte[] pattern;
    private final Map<ByteString, PrefixCounterRow.Builder> loaded = new LinkedHashMap<>();

    DeclaredPrefix(RowReader rows, BucketId bucket, PrefixRow row) {
        this.rows = rows;
        this.bucket = bucket;
        this.row = row.toBuilder();
        this.pattern = row.getRule().getPattern().getBytes(StandardCharsets.UTF_8);
    }

    PrefixRow.Builder row() {
        return row;
    }

    public PrefixRule rule() {
        return ValueCodec.decode(row.getRule());
    }

    public boolean isCounted() {
        return row.getPhase() == SCAN_ORDER.size();
    }

    /** Returns the number of folders that have their own counter. */
    public int folders() {
        return row.getFolders();
    }

    /** Returns the first stored counters in the order of their names, which starts with the shared one. */
    public SequencedMap<ByteString, PrefixCounterRow> storedCounters(int limit) {
        byte[] from = counterKey(SHARED);
        SequencedMap<ByteString, PrefixCounterRow> counters = new LinkedHashMap<>();
        try (RowScan scan = rows.scan(Family.PREFIX, from, Keys.prefixEnd(from))) {
            while (counters.size() < limit && scan.next()) {
                counters.put(
                        ByteString.copyFrom(scan.key()).substring(from.length),
                        EntryBatch.parse(Family.PREFIX, scan.value(), PrefixCounterRow.parser()));
            }
        }
        return counters;
    }

    /** Computes from the rows what the counters should be, if only the given folders have their own. */
    public Map<ByteString, PrefixCounterRow.Builder> computeCounters(Set<ByteString> folders) {
        Map<ByteString, PrefixCounterRow.Builder> counters = new HashMap<>();
        for (Family family : SCAN_ORDER) {
            rows.forEach(family, start(), Keys.prefixEnd(start()), scan -> {
                ByteString folder = folderOf(scan.key());
                if (folder != null && isPassed(family, scan.key())) {
                    ByteString name = folders.contains(folder) ? folder : SHARED;
                    addRow(family, scan, counters.computeIfAbsent(name, _ -> ZERO.toBuilder()));
                }
            });
        }
        return counters;
    }

    /** Removes the open uploads from the counters. */
    public void clearUploads() {
        storedCounters(Integer.MAX_VALUE).forEach((name, counter) -> {
            if (counter.getUploadBytes() != 0) {
                loaded.put(name, counter.toBuilder().clearUploadBytes());
            }
        });
    }

    void record(Family family, byte[] rowKey, int count, long bytes) {
        ByteString folder = folderOf(rowKey);
        if (folder != null && isPassed(family, rowKey)) {
            add(family, counterToChange(folder), count, bytes);
        }
    }

    /** Continues the scan, and returns the number of rows that it has read. The parts of one upload may exceed the limit. */
    int count(int limit) {
        int read = 0;
        while (read < limit && !isCounted()) {
            Family family = SCAN_ORDER.get(row.getPhase());
            byte[] from = row.getPosition().isEmpty()
                    ? start()
                    : Keys.after(row.getPosition().toByteArray());
            try (RowScan scan = rows.scan(family, from, Keys.prefixEnd(start()))) {
                while (read < limit && scan.next()) {
                    ByteString folder = folderOf(scan.key());
                    read += folder == null ? 1 : addRow(family, scan, counterToChange(folder));
                    row.setPosition(ByteString.copyFrom(scan.key()));
                }
            }
            if (read < limit) {
                row.setPhase(row.getPhase() + 1).clearPosition();
            }
        }
        return read;
    }

    boolean hasQuota() {
        QuotaValue quota = row.getRule().getQuota();
        return quota.getMaxBytes() > 0 || quota.getMaxObjects() > 0;
    }

    /** During the scan, the counters are lower bounds, so this never rejects a write that would fit. */
    void checkQuota(String bucketName, byte[] rowKey, long bytes, long versions) {
        ByteString folder = hasQuota() ? folderOf(rowKey) : null;
        if (folder == null) {
            return;
        }
        ByteString name = counterName(folder);
        PrefixCounterRowOrBuilder used = Objects.requireNonNullElse(find(name), ZERO);
        Supplier<String> subject = () -> "Prefix " + folder.toStringUtf8() + " of bucket " + bucketName
                + (name.equals(SHARED)
                        ? ", together with the other folders beyond the first " + PrefixRule.MAX_FOLDERS + " of "
                                + row.getRule().getPattern() + ","
                        : "");
        QuotaValue quota = row.getRule().getQuota();
        BucketRows.checkBytes(subject, quota, used.getBytes() + used.getOlderBytes() + used.getUploadBytes(), bytes);
        BucketRows.checkVersions(subject, quota, used.getObjects() + used.getVersions(), versions);
    }

    boolean haveSameCounter(byte[] rowKey, byte[] otherRowKey) {
        ByteString folder = folderOf(rowKey);
        ByteString other = folderOf(otherRowKey);
        return folder != null && other != null && counterName(folder).equals(counterName(other));
    }

    /** Deletes the counters, and restarts the scan. */
    void reset(EntryBatch batch) {
        batch.deleteAll(Family.PREFIX, counterKey(SHARED), Keys.prefixEnd(counterKey(SHARED)));
        loaded.clear();
        row.clearPhase().clearPosition().clearFolders();
    }

    /** Writes the loaded counters, and returns the declaration to store. */
    PrefixRow save(EntryBatch batch) {
        loaded.forEach((name, builder) -> {
            PrefixCounterRow counter = builder.build();
            if (counter.equals(ZERO)) {
                batch.delete(Family.PREFIX, counterKey(name));
                row.setFolders(row.getFolders() - (name.equals(SHARED) ? 0 : 1));
            } else {
                batch.put(Family.PREFIX, counterKey(name), counter);
            }
        });
        loaded.clear();
        return row.build();
    }

    /** Returns the matched folder, or null. What follows the object key in a row key starts with NUL. */
    private @Nullable ByteString folderOf(byte[] rowKey) {
        int at = Long.BYTES;
        for (byte expected : pattern) {
            if (expected == '*') {
                while (at < rowKey.length && rowKey[at] != '/' && rowKey[at] != 0) {
                    at++;
                }
            } else if (at == rowKey.length || rowKey[at++] != expected) {
                return null;
            }
        }
        return ByteString.copyFrom(rowKey, Long.BYTES, at - Long.BYTES);
    }

    /** Returns the start of all row keys that can match. */
    private byte[] start() {
        return Keys.object(bucket, Keys.name(row.getRule().getPattern().split("\\*", 2)[0]));
    }

    private boolean isPassed(Family family, byte[] rowKey) {
        int phase = SCAN_ORDER.indexOf(family);
        return phase == row.getPhase()
                ? Arrays.compareUnsigned(rowKey, row.getPosition().toByteArray()) <= 0
                : phase < row.getPhase();
    }

    private ByteString counterName(ByteString folder) {
        boolean hasOwn = find(folder) != null || (find(SHARED) == null && row.getFolders() < PrefixRule.MAX_FOLDERS);
        return hasOwn ? folder : SHARED;
    }

    private PrefixCounterRow.@Nullable Builder find(ByteString name) {
        return loaded.computeIfAbsent(name, _ -> {
            PrefixCounterRow stored = rows.read(Family.PREFIX, counterKey(name), PrefixCounterRow.parser());
            return stored == null ? null : stored.toBuilder();
        });
    }

    private PrefixCounterRow.Builder counterToChange(ByteString folder) {
        // If the counter exists, counterName has loaded it.
        return loaded.computeIfAbsent(counterName(folder), name -> {
            row.setFolders(row.getFolders() + (name.equals(SHARED) ? 0 : 1));
            return ZERO.toBuilder();
        });
    }

    private byte[] counterKey(ByteString name) {
        byte[] head = BucketPrefixes.key(BucketPrefixes.COUNTER, bucket);
        ByteBuffer key = ByteBuffer.allocate(head.length + pattern.length + 1 + name.size());
        name.copyTo(key.put(head).put(pattern).put((byte) 0));
        return key.array();
    }

    /** Adds the scan's current row to the counter, and returns the number of rows that it has read. */
    private int addRow(Family family, RowScan scan, PrefixCounterRow.Builder counter) {
        if (family != Family.UPLOAD) {
            add(
                    family,
                    counter,
                    1,
                    EntryBatch.parse(family, scan.value(), ObjectRow.parser()).getSize());
            return 1;
        }
        int read = 1;
        try (RowScan parts = new UploadRows(rows).parts(new UploadId(Keys.numberOfUpload(scan.key())), 0)) {
            for (; parts.next(); read++) {
                add(family, counter, 0, UploadRows.part(parts).getInfo().getSize());
            }
        }
        return read;
    }

    private static void add(Family family, PrefixCounterRow.Builder counter, int count, long bytes) {
        switch (family) {
            case OBJECT -> counter.setObjects(counter.getObjects() + count).setBytes(counter.getBytes() + bytes);
            case VERSION ->
                counter.setVersions(counter.getVersions() + count).setOlderBytes(counter.getOlderBytes() + bytes);
            case UPLOAD -> counter.setUploadBytes(counter.getUploadBytes() + bytes);
            default -> throw new AssertionError(family);
        }
    }
}
