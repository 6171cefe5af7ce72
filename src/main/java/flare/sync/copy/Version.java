package flare.sync.copy;

import flare.model.VersionId;
import flare.util.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A version or delete marker, as a listing shows it.
 *
 * @param id the version id in the store that listed it
 * @param etag without quotes; empty for a delete marker
 * @param tagsAndLock null if the listing does not show them
 * @param orderMillis the position of an imported version among the versions of its key, or {@link #NOT_A_REPLICA}
 * @param metadataHash a hash of the listed content type and user metadata; null if the listing does not show them
 */
public record Version(
        String id,
        Kind kind,
        long size,
        String etag,
        long modifiedMillis,
        @Nullable TagsAndLock tagsAndLock,
        long orderMillis,
        @Nullable Integer metadataHash) {

    public static final String NULL_ID = "null";
    public static final long NOT_A_REPLICA = -1;

    private static final String HASH_PREFIX = "hashed-";
    private static final int ENCRYPTED_ETAG_LENGTH = 96;

    public enum Kind {
        OBJECT,
        /** An object that only a client with its encryption key (SSE-C) can read. */
        CUSTOMER_ENCRYPTED,
        DELETE_MARKER
    }

    public Version(
            String id,
            Kind kind,
            long size,
            String etag,
            long modifiedMillis,
            @Nullable TagsAndLock tagsAndLock,
            long orderMillis) {
        this(id, kind, size, etag, modifiedMillis, tagsAndLock, orderMillis, null);
    }

    public boolean isMarker() {
        return kind == Kind.DELETE_MARKER;
    }

    public boolean isReplica() {
        return orderMillis != NOT_A_REPLICA;
    }

    boolean isNull() {
        return id.equals(NULL_ID);
    }

    /** Returns the id of this version's replica: the same id if Flare can store it, and its hash otherwise. */
    String replicaId() {
        return VersionId.fits(id)
                ? id
                : HASH_PREFIX + HexFormat.of().formatHex(Hashes.md5().digest(id.getBytes(StandardCharsets.UTF_8)));
    }

    boolean hasHashedId() {
        return id.startsWith(HASH_PREFIX);
    }

    boolean hasSameContent(Version other) {
        return isMarker() == other.isMarker() && size == other.size && hasEtag(other.etag);
    }

    /** MinIO's HEAD returns the ETag of an encrypted folder marker in encrypted form, unlike its GET and listings. */
    boolean hasEtag(String other) {
        return etag.equals(other)
                || (size == 0 && (etag.length() == ENCRYPTED_ETAG_LENGTH) != (other.length() == ENCRYPTED_ETAG_LENGTH));
    }
}
