package flare.model;

import java.time.Instant;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A bucket with its configuration.
 *
 * @param owner the owner's canonical id, or empty if the bucket has no owner
 * @param documents the configuration documents, which only the S3 layer parses
 * @param lock empty if object lock is not enabled
 */
public record BucketInfo(
        BucketId id,
        BucketName name,
        String owner,
        Instant created,
        Versioning versioning,
        Map<DocumentKind, Document> documents,
        Optional<BucketLock> lock) {

    public enum Versioning {
        UNVERSIONED,
        ENABLED,
        SUSPENDED
    }

    /** The kinds of bucket configuration documents, each with its maximum size. A new kind needs a new feature level. */
    public enum DocumentKind {
        POLICY(20 * 1024),
        TAGGING(32 * 1024),
        CORS(64 * 1024),
        OWNERSHIP_CONTROLS(1024),
        PUBLIC_ACCESS_BLOCK(1024),
        ACL(20 * 1024),
        REQUEST_PAYMENT(1024),
        /** While this document exists, the state machine rejects unencrypted objects. */
        ENCRYPTION(1024),
        WEBSITE(128 * 1024),
        /** The mark of a bucket that is being imported. Without it, the state machine rejects imported versions. */
        IMPORT(16 * 1024),
        /** The mark of a bucket whose keys never start with a slash. It is set only when the bucket is created. */
        NO_LEADING_SLASHES(16),
        /** The class of the disks that receive new objects. */
        DISK_CLASS(1024),
        /** Reserved for future kinds of documents. */
        OTHER(64 * 1024);

        private final int maxBytes;

        DocumentKind(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        public int maxBytes() {
            return maxBytes;
        }
    }

    /** An immutable byte array that is compared by content. */
    public static final class Document {
        private final byte[] bytes;
        /** Computed on first use, because documents are cache keys. 0 means not computed. */
        private int hash;

        public Document(byte[] bytes) {
            this.bytes = bytes.clone();
        }

        public byte[] bytes() {
            return bytes.clone();
        }

        public int size() {
            return bytes.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Document document && Arrays.equals(bytes, document.bytes);
        }

        @Override
        public int hashCode() {
            int known = hash;
            if (known == 0) {
                known = Arrays.hashCode(bytes);
                hash = known;
            }
            return known;
        }

        @Override
        public String toString() {
            return bytes.length + " bytes";
        }
    }

    public BucketInfo(
            BucketId id,
            BucketName name,
            String owner,
            Instant created,
            Versioning versioning,
            Map<DocumentKind, Document> documents) {
        this(id, name, owner, created, versioning, documents, Optional.empty());
    }

    public BucketInfo {
        Objects.requireNonNull(id);
        Objects.requireNonNull(name);
        Objects.requireNonNull(owner);
        Objects.requireNonNull(created);
        Objects.requireNonNull(versioning);
        Objects.requireNonNull(lock);
        Map<DocumentKind, Document> copy = new EnumMap<>(DocumentKind.class);
        copy.putAll(documents);
        documents = java.util.Collections.unmodifiableMap(copy);
    }

    public Optional<byte[]> document(DocumentKind kind) {
        return Optional.ofNullable(documents.get(kind)).map(Document::bytes);
    }
}
