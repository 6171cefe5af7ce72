package flare.metadata.rows;

import java.nio.charset.StandardCharsets;

/**
 * The RocksDB column families. Data is split by size and rate of change, so that listing reads only small rows and
 * moving a copy rewrites one small row. {@link Keys} defines the row keys.
 */
public enum Family {
    /** The log position, cluster state, counters, master keys, ended sessions and worker state. */
    META("meta", false),
    BUCKET("bucket", false),
    BUCKET_NAME("bucket-name", false),
    /** The current version of each key. All other versions are in VERSION, so that listing objects never reads them. */
    OBJECT("object", true),
    /** The content of each version, as inline bytes or slices of blobs. */
    EXTENTS("extents", false),
    BLOB("blob", false),
    CHUNK("chunk", false),
    PENDING("pending", true),
    FREED("freed", true),
    DEAD("dead", true),
    REPAIR("repair", true),
    NODE("node", false),
    NODE_UUID("node-uuid", false),
    USAGE("usage", false),
    SESSION("session", false),
    RESULT("result", true),
    ABANDONED("abandoned", true),
    /** Open multipart uploads, by bucket and key. */
    UPLOAD("upload", true),
    /** Uploads by id, including the results of recently completed ones. */
    UPLOAD_ID("upload-id", true),
    /** The parts of open uploads, by upload id and part number. */
    PART("part", true),
    /** Noncurrent versions and all delete markers, newest first within each key. */
    VERSION("version", true),
    /** Maps an object key to the number of its "null" version, if that version is noncurrent or a delete marker. */
    NULL_VERSION("null-version", true),
    /** Bucket configuration documents. They are separate from the bucket row, which changes with every write. */
    DOCUMENT("document", false),
    /** Users with their keys and policies, by canonical id. */
    USER("user", false),
    USER_NAME("user-name", false),
    /** The owner and the limit of each access key. */
    ACCESS_KEY("access-key", false),
    /** The age index and the lifecycle state of buckets that have lifecycle rules. */
    AGE("age", true, true),
    /** Named policies, groups and their indexes. {@link IdentityRows} defines the rows. */
    IDENTITY("identity", false, true),
    /** Maps an object key and a version id to the version's number, if the id does not contain that number. */
    VERSION_ID("version-id", true, true),
    /** Targets, change logs and subscriptions. {@link ChangeRows} defines the rows. */
    CHANGE("change", true, true),
    /** The history of buckets, with its jobs. {@link HistoryKeys} defines the rows. */
    HISTORY("history", true, true),
    /** The declared prefixes of buckets, and their counters. {@link BucketPrefixes} defines the rows. */
    PREFIX("prefix", true, true);

    private final String id;
    private final boolean queue;
    private final boolean createdLazily;

    Family(String id, boolean queue) {
        this(id, queue, false);
    }

    Family(String id, boolean queue, boolean createdLazily) {
        this.id = id;
        this.queue = queue;
        this.createdLazily = createdLazily;
    }

    /**
     * Returns true if the family is not created until its first row is written. This lets older releases, which reject
     * unknown families, open the store until the feature level is raised.
     */
    boolean isCreatedLazily() {
        return createdLazily;
    }

    byte[] idBytes() {
        return id.getBytes(StandardCharsets.UTF_8);
    }

    public String id() {
        return id;
    }

    /** Returns true if S3 list requests or lifecycle commands scan this family. Many tombstones slow them down. */
    boolean isScannedOften() {
        return this == OBJECT || this == VERSION || this == UPLOAD || this == AGE;
    }

    /** Returns true if scans regularly cross deleted rows, so that tombstones must be compacted early. */
    boolean isQueue() {
        return queue;
    }
}
