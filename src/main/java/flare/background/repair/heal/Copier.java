package flare.background.repair.heal;

import flare.background.repair.copies.BadCopyHandler;
import flare.background.repair.copies.CopyRemoval;
import flare.background.repair.copies.CopyRemoval.RedundantCopy;
import flare.background.repair.copies.CopyVerifier;
import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.repair.heal.CopyPlanner.Planned;
import flare.background.repair.heal.Pulls.PlannedPull;
import flare.background.repair.heal.Pulls.Pulled;
import flare.background.repair.heal.Pulls.Started;
import flare.background.worker.BlockingMetadata;
import flare.config.RepairSettings;
import flare.data.DataNodeException;
import flare.data.DataNodes;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.placement.Placement;
import flare.telemetry.CrashPoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates one additional copy for each chunk in a batch.
 *
 * <p>Each copy is first planned by committing a PENDING row. The target node then fetches the chunk, trying one source
 * node after another until the data matches the chunk's record. On success, the new copy is added to the record.
 * Otherwise the PENDING row becomes FREED (invariants I12 and I15). If a source's copy turns out to be missing or
 * corrupt, that copy is removed from the record, but only after another source has supplied good data.
 *
 * <p>A shard follows the same steps. If none of its nodes can supply it, the target reconstructs it from other shards.
 */
public final class Copier {

    private static final Logger LOG = LoggerFactory.getLogger(Copier.class);

    /**
     * The outcome for one chunk.
     *
     * @param target the node of the new copy; empty if none was created
     * @param failed sources that failed before one succeeded
     * @param reason the reason if no copy was created; otherwise empty
     * @param verifiedBytes the bytes of other shards that were read to find good sources for a reconstruction
     * @param unrecoverable true if no source supplied a good copy, and too few good shards exist to reconstruct it
     */
    record Result(
            ChunkRecord chunk,
            Optional<NodeId> target,
            List<NodeId> failed,
            String reason,
            long verifiedBytes,
            boolean unrecoverable) {

        static Result failure(ChunkRecord chunk, String cause) {
            return new Result(chunk, Optional.empty(), List.of(), cause, 0, false);
        }

        static Result failure(PlannedPull plan, RuntimeException cause) {
            boolean unrecoverable = cause instanceof FlareException error && error.fault() == Fault.DATA_DAMAGED;
            return new Result(
                    plan.chunk(),
                    Optional.empty(),
                    List.of(),
                    String.valueOf(cause.getMessage()),
                    plan.verifiedBytes().get(),
                    unrecoverable);
        }

        /** Returns the bytes that count against the repair rate. */
        long bytes() {
            return verifiedBytes + (succeeded() ? chunk.length() : 0);
        }

        boolean succeeded() {
            return target.isPresent();
        }

        /**
         * Returns the old copy on {@code node} if it may now be removed. This requires that the new copy was created,
         * and that no source other than {@code node} failed.
         */
        Optional<RedundantCopy> replacedCopy(NodeId node) {
            return target.filter(made -> failed.stream().allMatch(node::equals))
                    .map(made -> RedundantCopy.replaced(chunk, node, made));
        }
    }

    /**
     * Determines the order in which sources are tried.
     *
     * @param healthy true for nodes that respond and are not LOST
     * @param leaving true for nodes that are tried last, because their disks may be slow or failing
     */
    public record Sources(Predicate<NodeId> healthy, Predicate<NodeId> leaving) {

        Comparator<NodeId> bestFirst() {
            return Comparator.comparing((NodeId node) -> !healthy.test(node)).thenComparing(leaving::test);
        }
    }

    private record Committing(PlannedPull plan, Pulled pulled, CompletionStage<Command.Done> commit) {}

    private final BlockingMetadata metadata;
    private final RepairSettings settings;
    private final CopyRemoval removal;
    private final PullTargets pullTargets;
    private final Pulls pulls;
    private final TransferQueue transfers;
    private final CopyTargets targets;
    private final CopyPlanner planner;
    private final CopyChecks checks;
    private final BadCopyHandler badCopies;
    private final long term;

    public Copier(
            BlockingMetadata metadata,
            DataNodes dataNodes,
            Placement placement,
            Sources sources,
            RepairSettings settings,
            long term) {
        this.metadata = metadata;
        this.settings = settings;
        this.removal = new CopyRemoval(metadata);
        this.pullTargets = new PullTargets(sources.healthy, settings.pullTimeout());
        CopyVerifier verifier = new CopyVerifier(dataNodes, node -> true, 1, settings.callTimeout());
        this.pulls = new Pulls(pullTargets, sources, new Reconstructions(pullTargets, sources, verifier));
        this.targets = new CopyTargets(metadata, dataNodes, placement, pullTargets);
        this.planner = new CopyPlanner(metadata, targets, removal, term);
        this.checks = new CopyChecks(metadata, dataNodes);
        this.badCopies =
                new BadCopyHandler(metadata, new CopyVerifier(dataNodes, sources.healthy, 1, settings.callTimeout()));
        this.transfers = new TransferQueue(settings);
        this.term = term;
    }

    /** Copies each chunk to a node chosen by placement. {@code nodes} supplies the sources' ids and addresses. */
    List<Result> copy(List<ChunkRecord> chunks, Map<NodeId, NodeInfo> nodes) {
        Map<ChunkId, Stripe> stripes = stripesOf(chunks);
        CopyTargets.Batch batch = targets.newBatch(nodes, !stripes.isEmpty());
        List<Planned> planned = new ArrayList<>();
        for (ChunkRecord chunk : chunks) {
            Optional<Stripe> stripe = Optional.ofNullable(stripes.get(chunk.id()));
            planned.add(planner.plan(chunk, stripe, batch.choose(chunk, stripe, Set.of())));
        }
        return copyAll(planned, rejected -> planner.planElsewhere(rejected, batch), nodes);
    }

    /** Copies each chunk to the given node and keeps the old copies. */
    List<Result> copyTo(Map<ChunkRecord, NodeId> destinations, Map<NodeId, NodeInfo> nodes) {
        Map<ChunkId, Stripe> stripes = stripesOf(destinations.keySet());
        List<Planned> planned = new ArrayList<>();
        destinations.forEach((chunk, node) -> planned.add(
                planner.plan(chunk, Optional.ofNullable(stripes.get(chunk.id())), targets.available(node))));
        return copyAll(planned, rejected -> Optional.empty(), nodes);
    }

    /** Returns the current stripe of each shard among the chunks, by the shard's id. Omits deleted shards. */
    Map<ChunkId, Stripe> stripesOf(Collection<ChunkRecord> chunks) {
        Map<ChunkId, Stripe> stripes = new HashMap<>();
        for (ChunkRecord chunk : chunks) {
            if (chunk.shard().isPresent()) {
                metadata.read(new Query.GetStripe(chunk.id())).ifPresent(stripe -> stripes.put(chunk.id(), stripe));
            }
        }
        return stripes;
    }

    /**
     * Plans, transfers and commits the copies. One Raft log entry writes all PENDING rows and another records all new
     * copies, so the Raft latency is paid per batch instead of per chunk. If writing a PENDING row fails with an
     * unknown outcome, this method finishes the transfers that have started and then throws that error.
     */
    private List<Result> copyAll(
            List<Planned> planned, Function<Planned, Optional<PlannedPull>> elsewhere, Map<NodeId, NodeInfo> nodes) {
        List<Result> results = new ArrayList<>();
        List<Started> started = new ArrayList<>();
        transfers.beginStep();
        Optional<FlareException> unknown = Optional.empty();
        for (Planned one : planned) {
            try {
                Optional<PlannedPull> plan = planner.awaitPlan(one).or(() -> elsewhere.apply(one));
                if (plan.isPresent()) {
                    CrashPoint.COPY_PLANNED.reached();
                    started.add(pulls.begin(plan.get(), transfers, nodes));
                } else {
                    results.add(Result.failure(one.chunk(), HealTargets.noTarget(one.chunk())));
                }
            } catch (FlareException e) {
                unknown = Optional.of(e);
            }
        }
        List<Committing> committing = new ArrayList<>();
        for (Started one : started) {
            commit(one, committing, results);
        }
        committing.forEach(one -> results.add(finish(one)));
        unknown.ifPresent(failure -> {
            throw failure;
        });
        return results;
    }

    private void commit(Started started, List<Committing> committing, List<Result> results) {
        PlannedPull plan = started.plan();
        try {
            Pulled pulled =
                    metadata.await(started.pull(), settings.pullTimeout().multipliedBy(plan.maxCalls()));
            CrashPoint.COPY_PULLED.reached();
            committing.add(new Committing(
                    plan,
                    pulled,
                    metadata.start(new Command.CommitCopy(plan.chunk().id(), plan.target(), plan.generation()))));
        } catch (FlareException | DataNodeException | Reconstructions.RefusedException e) {
            // After a timeout, the transfer may still be queued. It must not start without its PENDING row.
            started.pull().toCompletableFuture().cancel(false);
            targets.failed(plan.chunk().id(), plan.target(), e);
            results.add(unrecorded(plan, plan.chunk().nodes(), e));
        }
    }

    private Result finish(Committing committing) {
        PlannedPull plan = committing.plan;
        try {
            metadata.await(committing.commit);
            CrashPoint.COPY_COMMITTED.reached();
        } catch (FlareException e) {
            return unrecorded(plan, committing.pulled.failed(), e);
        }
        Result result = onCopied(plan, committing.pulled.failed());
        dropBadShards(committing.pulled.suspects());
        return result;
    }

    private Result onCopied(PlannedPull plan, List<NodeId> failed) {
        targets.succeeded(plan.chunk().id());
        failed.forEach(source -> dropIfBad(plan.chunk(), source));
        return new Result(
                plan.chunk(),
                Optional.of(plan.target()),
                failed,
                "",
                plan.verifiedBytes().get(),
                false);
    }

    private Result unrecorded(PlannedPull plan, List<NodeId> failed, RuntimeException cause) {
        // If the target is unresponsive, resolve its PENDING row in a later step. Otherwise every chunk in this step
        // would wait for a timeout.
        return pullTargets.isAvailable(plan.target())
                        && settle(plan.chunk(), plan.target(), plan.generation()) == Settled.RECORDED
                ? onCopied(plan, failed)
                : Result.failure(plan, cause);
    }

    enum Settled {
        RECORDED,
        ABANDONED,
        /** The record of the new copy stays PENDING until the target node responds. */
        PENDING
    }

    /**
     * Resolves a PENDING row whose copy was not committed. Checks the target node first, because abandoning the row
     * would delete any copy there, which might be the chunk's last good copy. The target can have a good copy if a
     * transfer finished late, or if the copy is left over from before a node loss or a metadata restore.
     */
    Settled settle(ChunkRecord chunk, NodeId target, long generation) {
        Verdict found = pullTargets.isHung(target) ? Verdict.NO_RESPONSE : checks.verifyCopy(chunk, target);
        if (!found.isKnown()) {
            return Settled.PENDING;
        }
        if (found == Verdict.GOOD) {
            try {
                metadata.submit(new Command.CommitCopy(chunk.id(), target, generation));
                return Settled.RECORDED;
            } catch (FlareException e) {
                LOG.debug("Cannot commit the copy of chunk {} on node {}: {}", chunk.id(), target, e.getMessage());
                if (e.fault() != Fault.CONFLICT) {
                    return Settled.PENDING;
                }
            }
        }
        return abandon(chunk.id(), target, generation);
    }

    /** Abandons the planned copy, so that reclaim deletes any data that the target has stored for the chunk. */
    Settled abandon(ChunkId chunk, NodeId target, long generation) {
        try {
            metadata.submit(new Command.AbandonCopy(chunk, target, generation));
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                LOG.debug("Cannot cancel the pending copy of chunk {} on node {}: {}", chunk, target, e.getMessage());
                return Settled.PENDING;
            }
            // The PENDING row no longer exists. The copy was already committed, but the response was lost.
        }
        return Settled.ABANDONED;
    }

    private void dropIfBad(ChunkRecord chunk, NodeId source) {
        long checkedAt = metadata.appliedIndex();
        Verdict found = checks.verifyCopy(chunk, source);
        if (found != Verdict.MISSING && found != Verdict.CORRUPT) {
            return;
        }
        LOG.warn("Dropping the missing or corrupt copy of chunk {} on node {}", chunk.id(), source);
        removal.dropBad(chunk.id(), source, checkedAt);
    }

    /** Checks and drops the bad sources of a reconstruction, so that they are rebuilt too. */
    private void dropBadShards(List<ChunkRecord> suspects) {
        if (!suspects.isEmpty()) {
            badCopies.check(suspects, badCopies.lostNodes());
        }
    }

    long term() {
        return term;
    }

    BadCopyHandler badCopies() {
        return badCopies;
    }

    public CopyChecks checks() {
        return checks;
    }

    List<RedundantCopy> drop(List<RedundantCopy> spares) {
        return removal.drop(spares, term);
    }
}
