package flare.object.service;

import flare.data.DataNodes;
import flare.metadata.CopyStatus;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.Query.OpenedObject;
import flare.metadata.Session.Pin;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.object.common.Buckets;
import flare.object.common.Failures;
import flare.object.read.DamageReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lists an object's chunks and all of their copies that are recorded in the metadata. Results are paged, because the
 * chunk list of a large object does not fit in memory. Data nodes are contacted only if verification is requested.
 */
public final class ObjectLocator {

    public static final int MAX_PAGE = 256;

    /** Timeout for verifying one copy. Verification holds a pin, which delays the reclaim of newly deleted data. */
    static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    private final Metadata metadata;
    private final Buckets buckets;
    private final CopyInspector inspector;

    ObjectLocator(Metadata metadata, DataNodes dataNodes, Buckets buckets, DamageReport damage, Duration checkTimeout) {
        this.metadata = metadata;
        this.buckets = buckets;
        this.inspector = new CopyInspector(metadata, dataNodes, damage, checkTimeout);
    }

    /**
     * A request for one page.
     *
     * @param version the version id, or empty for the latest version
     * @param from the object offset at which the page starts
     * @param limit the maximum number of {@link Piece}s, from 1 to {@link #MAX_PAGE}
     * @param verify true to have the data nodes read and verify their copies
     */
    public record Request(
            BucketName bucket, ObjectKey key, Optional<VersionId> version, long from, int limit, boolean verify) {

        public Request {
            if (from < 0) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, "Invalid from = " + from + ": expected a byte offset of 0 or more");
            }
            if (limit < 1 || limit > MAX_PAGE) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, "Invalid limit = " + limit + ": expected 1 to " + MAX_PAGE);
            }
        }
    }

    /** One page of pieces. {@code next} is the offset of the next page, or empty on the last page. */
    public record Page(ObjectInfo info, List<Piece> pieces, OptionalLong next) {
        public Page {
            pieces = List.copyOf(pieces);
        }
    }

    /**
     * A range of the object, with the chunk that holds it and that chunk's copies. Inline data has no chunk.
     *
     * @param stripe the chunk's stripe, or empty if the chunk is replicated
     */
    public record Piece(
            long offset, long length, Optional<ChunkRecord> chunk, List<Copy> copies, Optional<LocatedStripe> stripe) {
        public Piece {
            copies = List.copyOf(copies);
        }
    }

    /** A stripe with the copies of all its shards, including shards that hold no bytes of the object. */
    public record LocatedStripe(Stripe stripe, Map<ChunkId, List<Copy>> copies) {
        public LocatedStripe {
            copies = Map.copyOf(copies);
        }

        public List<Copy> copiesOf(ChunkRecord shard) {
            return copies.getOrDefault(shard.id(), List.of());
        }

        /** Returns the shards that have no copy, except for copies that are damaged or on a lost node. */
        public List<ChunkRecord> missingShards() {
            return stripe.shards().stream()
                    .filter(shard -> copiesOf(shard).stream().noneMatch(Copy::mayBeReadable))
                    .toList();
        }

        /**
         * Returns the shards that are not missing, but cannot be read now. The verification of a copy, if there was
         * one, takes precedence over the health of its node.
         */
        public List<ChunkRecord> unavailableShards(Set<NodeId> unreadableNodes) {
            return stripe.shards().stream()
                    .filter(shard -> copiesOf(shard).stream().anyMatch(Copy::mayBeReadable))
                    .filter(shard -> copiesOf(shard).stream().noneMatch(copy -> copy.isAvailable(unreadableNodes)))
                    .toList();
        }

        /**
         * Returns the number of further shards that the stripe can lose once all of its nodes are available. It is
         * negative if data is lost.
         */
        public int spareShards() {
            return stripe.coding().parity() - missingShards().size();
        }
    }

    /** One copy of a chunk, with status LOCATED, PENDING or FREED. {@code check} is empty if it was not verified. */
    public record Copy(NodeInfo node, CopyStatus status, Optional<Check> check) {

        boolean hasVerdict(Verdict verdict) {
            return check.isPresent() && check.get().verdict() == verdict;
        }

        boolean isDamaged() {
            return hasVerdict(Verdict.CORRUPT) || hasVerdict(Verdict.MISSING);
        }

        private boolean isAvailable(Set<NodeId> unreadableNodes) {
            return mayBeReadable()
                    && (check.isPresent() ? hasVerdict(Verdict.SOUND) : !unreadableNodes.contains(node.id()));
        }

        private boolean mayBeReadable() {
            return status == CopyStatus.LOCATED && node.state() != NodeState.LOST && !isDamaged();
        }
    }

    /** The result of verifying a copy. The note gives the reason, and is empty for a good copy. */
    public record Check(Verdict verdict, String note) {}

    public enum Verdict {
        /** The whole copy was read, and its length and checksum match the record. */
        SOUND,
        CORRUPT,
        MISSING,
        /** The node is unreachable or could not check the copy. */
        UNKNOWN
    }

    /**
     * Returns one page. Fails with INVALID_ARGUMENT if the offset is past the end of the object, and with the errors of
     * {@link Query.OpenObject} if the object cannot be opened.
     */
    public CompletionStage<Page> page(Request pageRequest) {
        return CompletableFuture.completedFuture(pageRequest)
                .thenCompose(request -> {
                    Pin pin = metadata.session().pin();
                    return open(request, pin)
                            .thenCompose(object -> locate(object, request))
                            .whenComplete((page, failure) -> pin.close());
                })
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(explainDeleteMarker(Failures.convert(failure))));
    }

    private CompletionStage<OpenedObject> open(Request request, Pin pin) {
        return buckets.with(
                BucketRef.named(request.bucket()),
                id -> metadata.read(
                        new Query.OpenObject(id, request.key(), request.version(), Optional.empty(), pin.session())));
    }

    private static FlareException explainDeleteMarker(FlareException failure) {
        return failure.deleteMarker()
                .map(marker -> FlareException.ofDeleteMarker(
                        failure.fault(),
                        failure.getMessage() + ": the version is the delete marker " + marker
                                + ", which has no data. To locate an older version, specify its version id.",
                        marker))
                .orElse(failure);
    }

    private CompletionStage<Page> locate(OpenedObject object, Request request) {
        ObjectInfo info = object.info();
        if (request.from() > 0 && request.from() >= info.size()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Invalid from = " + request.from() + ": the object has " + info.size() + " bytes");
        }
        return PieceFinder.find(metadata, object, request.from(), request.limit())
                .thenCompose(spans -> inspector.inspect(spans, request.verify()))
                .thenApply(pieces -> {
                    long end = request.from()
                            + pieces.stream().mapToLong(Piece::length).sum();
                    return new Page(info, pieces, end < info.size() ? OptionalLong.of(end) : OptionalLong.empty());
                });
    }
}
