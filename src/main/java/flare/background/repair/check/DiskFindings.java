package flare.background.repair.check;

import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.Stripe;
import flare.model.text.Omissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Judges the chunks and stripes that {@link DiskFsck} has compared. {@link DiskReport} explains the totals. */
final class DiskFindings {

    /** Maximum number of findings to list. Further findings are only counted. */
    private static final int MAX_FINDINGS = 1_000;

    long chunks;
    long copies;
    long missing;
    long lost;
    long doubtful;
    private final List<String> first = new ArrayList<>();
    private long total;
    final LostChunks lostChunks = new LostChunks();
    /** The stripes on the current page that were reported as lost. */
    private final Set<ChunkId> lostStripes = new HashSet<>();

    void countPage(Collection<SeenChunk> page, Set<NodeId> lostNodes) {
        lostStripes.clear();
        page.forEach(observed -> count(observed, lostNodes));
    }

    private void count(SeenChunk observed, Set<NodeId> lostNodes) {
        // The node list is empty if the chunk's blob is no longer referenced, or if the chunk is a missing shard.
        List<NodeId> recorded = observed.chunk.nodes();
        chunks++;
        copies += recorded.size();
        if (recorded.isEmpty()) {
            return;
        }
        missing += observed.gone.size();
        boolean replicated = observed.chunk.shard().isEmpty();
        if (replicated && observed.isUnavailable(lostNodes)) {
            String why = observed.isGone()
                    ? "missing on all of its nodes " + recorded
                    : "all of its nodes " + recorded + " are lost or lack their copy";
            reportLost(
                    observed,
                    why
                            + (observed.spare.isEmpty()
                                    ? ""
                                    : ", but nodes " + observed.spare
                                            + " have an unrecorded copy, which the orphan sweep will adopt"));
            return;
        }
        doubtful += replicated && observed.seen == 0 ? 1 : 0;
        observed.gone.forEach(
                node -> add("chunk " + observed.chunk.id() + ": the copy on node " + node + " is missing"));
    }

    void count(SeenStripe observed) {
        Stripe stripe = observed.stripe();
        List<ChunkId> queued = observed.withoutLocation();
        missing += queued.size();
        if (observed.isLost()) {
            reportLost(stripe, observed.unavailableData(), observed.describeLoss());
            return;
        }
        doubtful += observed.isDoubtful() ? 1 : 0;
        queued.forEach(shard -> add("chunk " + shard + ": the shard is missing and is queued for healing"));
    }

    void reportLost(Stripe stripe, List<ChunkId> dataShards, String why) {
        if (lostStripes.add(stripe.id())) {
            lost++;
            dataShards.forEach(lostChunks::add);
            add("stripe " + stripe.id() + ": lost, " + why);
        }
    }

    void reportLost(SeenChunk observed, String why) {
        lost++;
        lostChunks.add(observed.chunk.id());
        add("chunk " + observed.chunk.id() + ": lost, " + why);
    }

    void add(String finding) {
        if (++total <= MAX_FINDINGS) {
            first.add(finding);
        }
    }

    List<String> describe() {
        return Stream.concat(first.stream(), Omissions.describe(first.size(), total, "chunk finding").stream())
                .toList();
    }
}
