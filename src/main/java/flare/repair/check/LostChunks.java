package flare.repair.check;

import flare.metadata.Referent;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.worker.BlockingMetadata;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Chunks that a comparison found lost, and in the end what has bytes in them. */
public final class LostChunks {

    /** Of which it is told what refers to them. */
    private static final int MAX_KEPT = 100_000;

    private static final int MAX_REFERENTS = 1_000;
    /** It walks over all objects. */
    private static final Duration LIMIT = Duration.ofHours(1);

    /** What has bytes in any of the chunks, up to a limit. */
    public interface ReferentSearch {
        CompletionStage<List<Referent>> of(Set<ChunkId> chunks, int limit);
    }

    private final Set<ChunkId> chunks = new HashSet<>();
    private List<Referent> referents = List.of();
    private Optional<String> failure = Optional.empty();

    void add(ChunkId chunk) {
        if (chunks.size() < MAX_KEPT) {
            chunks.add(chunk);
        }
    }

    /** Blocks. That it fails takes nothing from what was found before, perhaps in hours. */
    void findReferents(BlockingMetadata ask, ReferentSearch search) {
        if (chunks.isEmpty()) {
            return;
        }
        try {
            referents = ask.await(search.of(chunks, MAX_REFERENTS), LIMIT);
        } catch (FlareException e) {
            failure = Optional.of("which objects have bytes in lost chunks: " + e.getMessage());
        }
    }

    List<Referent> referents() {
        return referents;
    }

    /** Why it is not known what refers to them. */
    Optional<String> failure() {
        return failure;
    }
}
