package flare.metadata.rows;

import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectKey;
import flare.model.UploadId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/**
 * Builds and parses row keys. Numbers are big-endian and never negative, so that byte order equals numeric order.
 * Object keys follow their bucket id without any escaping.
 */
public final class Keys {

    public static final byte[] POSITION = name("position");
    public static final byte[] CLUSTER = name("cluster");
    public static final byte[] COUNTERS = name("counters");
    public static final byte[] MASTER_KEYS = name("master-keys");
    public static final byte[] TIME_GAPS = name("time-gaps");
    public static final byte[] DEFAULT_HISTORY = name("default-history");
    static final byte[] ENDED = name("ended/");

    private static final String WORKER = "worker/";
    /** Sorts before every key. */
    public static final byte[] FIRST = {};
    /** Sorts after every key, because no key starts with this byte. */
    @SuppressWarnings("MutablePublicArray") // Keys are never modified.
    public static final byte[] LAST = {(byte) 0xff};

    private static final int BLOB_BYTES = 16;
    private static final int CHUNK_BYTES = 20;
    private static final int VERSION_TAIL = 9;
    private static final int AGE_PREFIX_BYTES = 25;
    private static final byte RECHECK = 0;
    private static final byte AGE = 1;

    private Keys() {}

    public static byte[] name(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] number(long number) {
        return ByteBuffer.allocate(8).putLong(number).array();
    }

    static byte[] ended(long session) {
        return ByteBuffer.allocate(ENDED.length + 8).put(ENDED).putLong(session).array();
    }

    public static byte[] worker(String name) {
        return name(WORKER + name);
    }

    public static byte[] bucket(BucketId bucket) {
        return number(bucket.value());
    }

    public static byte[] object(BucketId bucket, ObjectKey key) {
        return object(bucket, key.bytes());
    }

    /** Returns the row key for an object key or a key prefix. */
    public static byte[] object(BucketId bucket, byte[] key) {
        return ByteBuffer.allocate(8 + key.length)
                .putLong(bucket.value())
                .put(key)
                .array();
    }

    /**
     * Returns the row key of a version. The object key is terminated by NUL, which no object key contains, so that rows
     * sort by object key. The version number is inverted, so that the newest version sorts first.
     */
    public static byte[] version(BucketId bucket, byte[] key, long version) {
        return ByteBuffer.allocate(8 + key.length + VERSION_TAIL)
                .putLong(bucket.value())
                .put(key)
                .put((byte) 0)
                .putLong(~version)
                .array();
    }

    /** Returns the prefix shared by all versions of the key. */
    public static byte[] versions(BucketId bucket, byte[] key) {
        return ByteBuffer.allocate(8 + key.length + 1)
                .putLong(bucket.value())
                .put(key)
                .put((byte) 0)
                .array();
    }

    /** Returns the key of a row in the version id index. */
    public static byte[] versionId(BucketId bucket, byte[] key, String id) {
        byte[] prefix = versions(bucket, key);
        byte[] name = name(id);
        return ByteBuffer.allocate(prefix.length + name.length)
                .put(prefix)
                .put(name)
                .array();
    }

    /** Returns the object key of a row in the version id index. */
    public static byte[] keyOfVersionId(byte[] row) {
        int end = 8;
        while (end < row.length && row[end] != 0) {
            end++;
        }
        return Arrays.copyOfRange(row, 8, end);
    }

    public static byte[] keyOfVersion(byte[] row) {
        return Arrays.copyOfRange(row, 8, row.length - VERSION_TAIL);
    }

    public static long numberOfVersion(byte[] row) {
        return ~ByteBuffer.wrap(row, row.length - 8, 8).getLong();
    }

    /** Returns the row key of an upload. It has the layout of a version's key, but the oldest upload sorts first. */
    public static byte[] upload(BucketId bucket, ObjectKey key, UploadId upload) {
        return version(bucket, key.bytes(), ~upload.number());
    }

    public static long numberOfUpload(byte[] row) {
        return ~numberOfVersion(row);
    }

    public static byte[] part(UploadId upload, int number) {
        return ByteBuffer.allocate(12).putLong(upload.number()).putInt(number).array();
    }

    public static byte[] document(BucketId bucket, String kind) {
        byte[] name = name(kind);
        return ByteBuffer.allocate(8 + name.length)
                .putLong(bucket.value())
                .put(name)
                .array();
    }

    /**
     * Returns the key of a bucket's lifecycle state. It starts with 0, which is never a bucket id, so it sorts before
     * all rows of the age index.
     */
    public static byte[] lifecycleState(BucketId bucket) {
        return ByteBuffer.allocate(16).putLong(0).putLong(bucket.value()).array();
    }

    public static BucketId bucketOfLifecycleState(byte[] row) {
        return new BucketId(ByteBuffer.wrap(row, 8, 8).getLong());
    }

    /** Returns the key of a version's age row, which sorts by the time the version was written. */
    public static byte[] age(BucketId bucket, long millis, long version, byte[] key) {
        return ageRow(bucket, AGE, millis, version, key);
    }

    /** Returns the start key for scanning the age index rows whose timestamp is {@code millis} or later. */
    public static byte[] ages(BucketId bucket, long millis) {
        return ageRow(bucket, AGE, millis, 0, FIRST);
    }

    /**
     * Returns the key of a row that schedules another evaluation of the lifecycle rules for a version. Such rows sort
     * before the bucket's age rows.
     */
    public static byte[] recheck(BucketId bucket, long millis, long version, byte[] key) {
        return ageRow(bucket, RECHECK, millis, version, key);
    }

    /** Builds an age index key. It includes the object key, because a version number alone may not be unique. */
    private static byte[] ageRow(BucketId bucket, byte kind, long millis, long version, byte[] key) {
        return ByteBuffer.allocate(AGE_PREFIX_BYTES + key.length)
                .putLong(bucket.value())
                .put(kind)
                .putLong(millis)
                .putLong(version)
                .put(key)
                .array();
    }

    public static byte[] keyOfAge(byte[] row) {
        return Arrays.copyOfRange(row, AGE_PREFIX_BYTES, row.length);
    }

    public static boolean isRecheck(byte[] row) {
        return row[8] == RECHECK;
    }

    public static long millisOfAge(byte[] row) {
        return ByteBuffer.wrap(row, 9, 8).getLong();
    }

    public static long versionOfAge(byte[] row) {
        return ByteBuffer.wrap(row, 17, 8).getLong();
    }

    public static byte[] keyOfObject(byte[] row) {
        return Arrays.copyOfRange(row, 8, row.length);
    }

    public static byte[] blob(BlobId blob) {
        return put(ByteBuffer.allocate(BLOB_BYTES), blob).array();
    }

    public static BlobId blobOf(byte[] row) {
        return blob(ByteBuffer.wrap(row));
    }

    public static byte[] chunk(BlobId blob, int ordinal) {
        return put(ByteBuffer.allocate(CHUNK_BYTES), blob).putInt(ordinal).array();
    }

    public static byte[] chunk(ChunkId chunk) {
        return chunk(chunk.blob(), chunk.ordinal());
    }

    public static ChunkId chunkOf(byte[] row) {
        return chunk(ByteBuffer.wrap(row));
    }

    public static byte[] node(NodeId node) {
        return ByteBuffer.allocate(4).putInt(node.value()).array();
    }

    public static NodeId nodeOf(byte[] row) {
        return new NodeId(ByteBuffer.wrap(row).getInt());
    }

    public static byte[] uuid(UUID uuid) {
        return ByteBuffer.allocate(16)
                .putLong(uuid.getMostSignificantBits())
                .putLong(uuid.getLeastSignificantBits())
                .array();
    }

    public static byte[] copy(NodeId node, ChunkId chunk) {
        return put(ByteBuffer.allocate(4 + CHUNK_BYTES).putInt(node.value()), chunk.blob())
                .putInt(chunk.ordinal())
                .array();
    }

    public static ChunkId chunkOfCopy(byte[] row) {
        return chunk(ByteBuffer.wrap(row, 4, CHUNK_BYTES));
    }

    /** Returns a key of the repair queue. Chunks with a lower rank are repaired first. */
    public static byte[] repair(int rank, ChunkId chunk) {
        return put(ByteBuffer.allocate(4 + CHUNK_BYTES).putInt(rank), chunk.blob())
                .putInt(chunk.ordinal())
                .array();
    }

    public static int rankOfRepair(byte[] row) {
        return ByteBuffer.wrap(row).getInt();
    }

    public static ChunkId chunkOfRepair(byte[] row) {
        return chunk(ByteBuffer.wrap(row, 4, CHUNK_BYTES));
    }

    public static byte[] result(long session, long sequence) {
        return ByteBuffer.allocate(16).putLong(session).putLong(sequence).array();
    }

    /** Returns the first key after all keys that start with {@code prefix}, or {@link #LAST} if the prefix is empty. */
    public static byte[] prefixEnd(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xff) {
                byte[] next = Arrays.copyOf(prefix, last + 1);
                next[last]++;
                return next;
            }
        }
        return LAST;
    }

    /** Returns the smallest key that is greater than {@code key}. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static ByteBuffer put(ByteBuffer to, BlobId blob) {
        return to.putLong(blob.session()).putLong(blob.counter());
    }

    private static BlobId blob(ByteBuffer from) {
        long session = from.getLong();
        return new BlobId(session, from.getLong());
    }

    private static ChunkId chunk(ByteBuffer from) {
        BlobId blob = blob(from);
        return new ChunkId(blob, from.getInt());
    }

    /** Returns the key of the empty row that exists while a named encryption key is disabled. */
    public static byte[] disabledKey(String keyName) {
        return name("disabled-key/" + keyName);
    }
}
