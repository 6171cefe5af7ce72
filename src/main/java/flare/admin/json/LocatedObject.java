package flare.admin.json;

import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import flare.util.ExactLong;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/objects/locate}: one page of an object's byte ranges, with their locations.
 *
 * @param version the S3 version id
 * @param internalVersion a number that is never reused, so pages with the same number belong to the same object
 * @param next the {@code from} parameter for the next page, or null on the last page
 */
public record LocatedObject(
        String bucket,
        String key,
        String version,
        @JsonSerialize(using = ExactLong.class) long internalVersion,
        String etag,
        long size,
        String lastModified,
        List<Piece> pieces,
        @Nullable Long next) {

    public LocatedObject {
        pieces = List.copyOf(pieces);
    }

    /**
     * A byte range of the object. The three chunk fields are null if the bytes are stored inline in the metadata.
     *
     * @param chunk the chunk id, {@code {blob}/{ordinal}}
     * @param chunkLength the length of the whole chunk; a range copied from another object may cover only part of it
     * @param crc32c the checksum of the whole chunk, as eight hex digits
     * @param stripe the chunk's stripe, or null if the chunk is not erasure-coded
     */
    public record Piece(
            long offset,
            long length,
            @Nullable String chunk,
            @Nullable Long chunkLength,
            @Nullable String crc32c,
            List<Copy> copies,
            @Nullable Stripe stripe) {

        public Piece {
            copies = List.copyOf(copies);
        }
    }

    /**
     * The stripe of an erasure-coded piece. All pieces in the same stripe repeat it.
     *
     * @param id the chunk id of the first shard
     * @param coding the scheme, such as {@code 4+2}
     * @param state healthy, degraded (readable, but shards are missing or unavailable), unavailable (not readable until
     *     nodes return) or damaged (too many shards are missing)
     * @param spareShards the number of further shards that the stripe can lose; negative if it is unavailable or damaged
     * @param missingShards the chunk ids of the data and parity shards that have no location, are on a lost node, or
     *     have failed verification
     * @param unavailableShards the chunk ids of the other shards that cannot be read now, because their node does not
     *     respond, its disk has failed, or it could not verify them
     */
    public record Stripe(
            String id,
            String coding,
            String state,
            int spareShards,
            List<String> missingShards,
            List<String> unavailableShards,
            List<Parity> parity) {

        public Stripe {
            missingShards = List.copyOf(missingShards);
            unavailableShards = List.copyOf(unavailableShards);
            parity = List.copyOf(parity);
        }
    }

    /** A parity shard. The fields have the same meaning as in {@link Piece}. */
    public record Parity(String chunk, long chunkLength, String crc32c, List<Copy> copies) {

        public Parity {
            copies = List.copyOf(copies);
        }
    }

    /**
     * @param nodeState active, draining or lost
     * @param state located, pending (being created) or freed (waiting for deletion)
     * @param check sound, corrupt, missing or unknown; null if the copy was not verified
     * @param note an explanation of a problem, or null
     */
    public record Copy(
            int node,
            String url,
            String zone,
            String nodeState,
            String state,
            @Nullable String check,
            @Nullable String note) {}
}
