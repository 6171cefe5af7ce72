package flare.background.repair.check;

import flare.background.worker.BlockingMetadata;
import flare.metadata.Referent;
import flare.model.ChunkId;
import flare.model.FlareException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Collects the lost chunks that {@link DiskFsck} finds, and looks up all objects that use them. The lookup works in batches, so
 * its memory is limited however many objects are damaged.
 */
public final class LostChunks {

    private static final int MAX_CHUNKS = 50_000;

    private static final int MAX_REFERENTS = 2 * MAX_CHUNKS;
    /** The timeout is long because the search scans all objects. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofHours(1);

    /** Finds up to {@code limit} objects or parts that have data in any of the chunks. */
    public interface ReferentSearch {
        CompletionStage<List<Referent>> of(Set<ChunkId> chunks, int limit);
    }

    private final Set<ChunkId> pending = new LinkedHashSet<>();
    private int batchSize = MAX_CHUNKS;
    private Optional<String> failure = Optional.empty();

    void add(ChunkId chunk) {
        pending.add(chunk);
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean isFull() {
        return pending.size() >= MAX_CHUNKS;
    }

    /**
     * Returns the objects that use the next batch of lost chunks, and blocks until done. If they are too many, it returns none,
     * and the next call tries a smaller batch. A failure is recorded instead of thrown, so that the other results of a long
     * check are not lost.
     */
    List<Referent> findNextReferents(BlockingMetadata metadata, ReferentSearch search) {
        Set<ChunkId> batch = pending.stream().limit(batchSize).collect(Collectors.toSet());
        List<Referent> found = List.of();
        try {
            found = metadata.await(search.of(batch, MAX_REFERENTS), SEARCH_TIMEOUT);
        } catch (FlareException e) {
            failure = Optional.of("cannot determine which objects use the lost chunks: " + e.getMessage());
        }
        if (found.size() >= MAX_REFERENTS) {
            if (batch.size() > 1) {
                batchSize = batch.size() / 2;
                return List.of();
            }
            failure = Optional.of("only " + found.size() + " of the objects that share chunk "
                    + batch.iterator().next() + " are listed");
        } else if (found.size() < MAX_REFERENTS / 2) {
            batchSize = Math.min(MAX_CHUNKS, 2 * batchSize);
        }
        pending.removeAll(batch);
        return found;
    }

    Optional<String> failure() {
        return failure;
    }
}
