package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.UploadRef;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the state machine's rules for erasure coded blobs (invariants E2, E3, E6 and E12). */
class StripeRulesTest extends StripeRulesFixture {

    private static final CodingPolicy AUTO = new CodingPolicy(Optional.of(SCHEME), true, FailureDomain.DISK);

    @Test
    void nothingCodedIsAppliedBelowItsFeatureLevel() throws Exception {
        raiseLevel(FeatureLevel.ERASURE_CODING - 1);
        UploadRef upload = new UploadRef(
                BUCKET,
                KEY,
                accept(new Command.CreateUpload(
                        BUCKET,
                        KEY,
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.COMPOSITE)));
        List<Command<?>> commands = List.of(
                put(blob()),
                new Command.PutPart(upload, 1, SIZE, "etag", Optional.empty(), blob()),
                new Command.SetCoding(AUTO, OptionalLong.empty()),
                drop(0, 1, 2, 3, 4));
        for (Command<?> command : commands) {
            reject(Fault.CONFLICT, command);
        }
    }

    @Test
    void rejectsABlobWhoseStripesAreUnsafeOrMalformed() throws Exception {
        raiseLevel(FeatureLevel.ERASURE_CODING);
        List<ChunkRecord> shards = blob().chunks();
        reject(Fault.INVALID_ARGUMENT, put(blob(0, 5)));
        reject(Fault.INVALID_ARGUMENT, put(blob(6, 9)));
        reject(Fault.INVALID_ARGUMENT, put(blob(ordinal -> List.of(holder(ordinal == 5 ? 0 : ordinal)))));
        reject(Fault.INVALID_ARGUMENT, put(new Command.NewContent.Blob(blobId(), 2, shards)));
        reject(Fault.INVALID_ARGUMENT, put(new Command.NewContent.Blob(blobId(), 1, shards.subList(0, 9))));
        List<ChunkRecord> mixed = new ArrayList<>(shards.subList(0, 6));
        mixed.add(new ChunkRecord(shard(6), 130, 1, List.of(SPARE)));
        reject(Fault.INVALID_ARGUMENT, put(new Command.NewContent.Blob(blobId(), 1, mixed)));
        accept(put(blob(0, 9)));
    }

    @Test
    void missingShardsAreQueuedWithTheWeakestStripeFirst() throws Exception {
        store(1, 9);
        assertThat(repairs()).containsExactly(1, 9);
        assertThat(totals()).isEqualTo(new Query.StripeCounts(Map.of(SCHEME, SIZE), 400, 2, Map.of(1, 2L)));

        accept(drop(6, 7, 8));
        assertThat(repairs()).containsExactly(6, 9, 1);
        assertThat(totals()).isEqualTo(new Query.StripeCounts(Map.of(SCHEME, SIZE), 400, 3, Map.of(0, 1L, 1, 1L)));

        copy(1, SPARE);
        copy(9, SPARE);
        assertThat(repairs()).containsExactly(6);
        assertThat(totals().stripesByTolerance()).isEqualTo(Map.of(1, 1L, 2, 1L));
    }

    @Test
    void pagesConsistOfWholeStripes() throws Exception {
        store(1);
        List<ChunkRecord> all = blob(1).chunks();
        assertThat(state.query(new Query.ListChunks(blobId(), 2, 1))).isEqualTo(all.subList(0, 6));
        assertThat(state.query(new Query.ListChunks(blobId(), 5, 2))).isEqualTo(all);
        assertThat(state.query(new Query.ScanChunks(Optional.empty(), 1))).isEqualTo(all.subList(0, 6));
        assertThat(state.query(new Query.ScanChunks(Optional.of(shard(5)), 1))).isEqualTo(all.subList(6, 10));
        assertThat(state.query(new Query.GetStripe(shard(9))).orElseThrow().shards())
                .isEqualTo(all.subList(6, 10));
        assertThat(state.query(new Query.GetStripe(shard(10)))).isEmpty();
    }

    @Test
    void twoShardsOfAStripeAreNeverPlannedOnOneNode() throws Exception {
        store(1);
        reject(Fault.CONFLICT, new Command.PlanCopy(shard(1), holder(2), TERM));
        accept(new Command.PlanCopy(shard(1), SPARE, TERM));
        reject(Fault.CONFLICT, new Command.PlanCopy(shard(2), SPARE, TERM));
        accept(new Command.PlanCopy(shard(6), SPARE, TERM));
    }

    @Test
    void rebuiltShardIsCommittedEvenIfItsNodeHasAdoptedAnotherShard() throws Exception {
        store(1);
        long pending = accept(new Command.PlanCopy(shard(1), SPARE, TERM));
        adopt(2, SPARE);
        assertThat(rebalanceRequest()).isZero();

        accept(new Command.CommitCopy(shard(1), SPARE, pending));
        assertThat(totals().missingShards()).isZero();
        assertThat(rebalanceRequest()).isPositive();
    }

    @Test
    void adoptingASecondShardOnANodeRequestsARebalance() throws Exception {
        store(1);
        adopt(1, holder(2));
        assertThat(rebalanceRequest()).isPositive();
    }

    @Test
    void onlyACopyBeyondTheZoneLimitRequestsARebalance() throws Exception {
        store(2);
        accept(set(SCHEME, FailureDomain.ZONE));
        for (NodeId node : List.of(holder(0), holder(1), holder(2), SPARE)) {
            accept(new Command.PlaceNode(node, Optional.of("shared"), Optional.empty()));
        }
        // A move within the zone does not count twice, although the old copy is still recorded.
        copy(0, SPARE);
        assertThat(rebalanceRequest()).isZero();
        copy(2, holder(2));
        assertThat(rebalanceRequest()).isPositive();
    }

    private long rebalanceRequest() {
        return state.query(new Query.GetWorker(WorkerCursor.RETURN_WATCH)).started();
    }

    @Test
    void shardsThatShareANodeDoNotRaiseTheTolerance() throws Exception {
        store(1);
        adopt(1, holder(2));
        assertThat(totals().missingShards()).isZero();
        assertThat(totals().stripesByTolerance()).isEqualTo(Map.of(1, 1L, 2, 1L));
    }

    @Test
    void lastLocationIsDroppedOnlyWhileEnoughOtherShardsAreVerified() throws Exception {
        store();
        reject(Fault.CONFLICT, new Command.DropCopy(shard(0), holder(0), OptionalLong.empty()));
        reject(Fault.CONFLICT, new Command.RetireCopy(shard(0), holder(0), List.of(), TERM));
        reject(Fault.CONFLICT, drop(0, 1, 2, 3));
        // A duplicate, the dropped shard itself and a shard of another stripe do not count.
        reject(Fault.CONFLICT, drop(0, 1, 2, 3, 3, 0, 7));

        accept(drop(0, 1, 2, 3, 4));
        reject(Fault.CONFLICT, drop(1, 0, 2, 3, 4));
        accept(drop(1, 2, 3, 4, 5));
        reject(Fault.CONFLICT, drop(2, 0, 1, 3, 4, 5));
    }

    @Test
    void droppedShardIsRebuiltOnItsNodeAndSurvivesALateDrop() throws Exception {
        store();
        Command.DropShard drop = drop(0, 1, 2, 3, 4);
        accept(drop);
        reject(Fault.CONFLICT, new Command.PlanCopy(shard(0), holder(0), TERM));
        clearFreed(holder(0));
        copy(0, holder(0));
        reject(Fault.CONFLICT, drop);
        assertThat(repairs()).isEmpty();
    }

    @Test
    void changingTheNumberOfCopiesLeavesShardsAlone() throws Exception {
        store();
        assertThat(accept(new Command.AlignChunks(List.of(shard(0)), TERM))).isZero();
        assertThat(repairs()).isEmpty();
    }

    @Test
    void deletedBlobStaysReadableUntilItsShardsAreGoneAndThenLeavesNoRows() throws Exception {
        store(1, 9);
        accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));
        assertThat(totals()).isEqualTo(Query.StripeCounts.NONE);
        assertThat(state.query(new Query.GetStripe(shard(0)))).isEmpty();

        assertThat(accept(new Command.FreeBlob(blobId(), 1, TERM))).isTrue();
        assertThat(repairs()).containsExactly(9);
        assertThat(accept(new Command.FreeBlob(blobId(), 1, TERM))).isFalse();
        assertThat(state.query(new Query.ListChunks(blobId(), 0, 10)))
                .isEqualTo(blob(1, 9).chunks());

        for (int ordinal = 0; ordinal < SCHEME.width(); ordinal++) {
            clearFreed(holder(ordinal));
        }
        assertThat(state.query(new Query.GetCounts())).isEqualTo(new Query.Counts(0, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void codingRaisesTheCopiesAndSurvivesOtherSettings() throws Exception {
        raiseLevel(FeatureLevel.ERASURE_CODING);
        accept(new Command.SetClusterSettings(Optional.of(1), Optional.empty()));
        accept(new Command.SetCoding(AUTO, OptionalLong.empty()));
        assertThat(accept(new Command.SetClusterSettings(Optional.empty(), Optional.of("consistent-hash")))
                        .settings())
                .isEqualTo(new ClusterSettings(3, 1 << 20, "consistent-hash", AUTO));
    }

    @Test
    void codingNeedsEnoughNodesAndZones() throws Exception {
        raiseLevel(FeatureLevel.ERASURE_CODING);
        accept(new Command.SetNodeState(SPARE, NodeState.DRAINING));
        reject(Fault.CONFLICT, set(new Coding(5, 2), FailureDomain.DISK));
        accept(new Command.PlaceNode(holder(1), Optional.of("z1"), Optional.empty()));
        accept(set(SCHEME, FailureDomain.ZONE));
        accept(new Command.PlaceNode(holder(2), Optional.of("z1"), Optional.empty()));
        reject(Fault.CONFLICT, set(SCHEME, FailureDomain.ZONE));
        accept(set(SCHEME, FailureDomain.DISK));
    }

    @Test
    void coordinatorCannotUndoAnOperatorsChange() throws Exception {
        raiseLevel(FeatureLevel.ERASURE_CODING);
        accept(new Command.SetCoding(AUTO, OptionalLong.empty()));
        reject(Fault.CONFLICT, new Command.SetCoding(AUTO, OptionalLong.of(TERM - 1)));
        accept(new Command.SetCoding(AUTO, OptionalLong.of(TERM)));
        accept(new Command.SetCoding(CodingPolicy.OFF, OptionalLong.empty()));
        reject(Fault.CONFLICT, new Command.SetCoding(AUTO, OptionalLong.of(TERM)));
    }

    private static Command.SetCoding set(Coding scheme, FailureDomain domain) {
        return new Command.SetCoding(new CodingPolicy(Optional.of(scheme), false, domain), OptionalLong.empty());
    }

    private void copy(int ordinal, NodeId target) throws Exception {
        accept(new Command.CommitCopy(
                shard(ordinal), target, accept(new Command.PlanCopy(shard(ordinal), target, TERM))));
    }

    private void adopt(int ordinal, NodeId node) throws Exception {
        accept(new Command.RenewSession(session, 1, 0, List.of()));
        assertThat(accept(new Command.AdoptCopies(node, List.of(shard(ordinal)), TERM)))
                .isEqualTo(1);
    }

    private void clearFreed(NodeId node) throws Exception {
        accept(new Command.ClearFreed(state.query(new Query.ListFreed(node, Optional.empty(), 100))));
    }

    private Query.StripeCounts totals() {
        return state.query(new Query.GetStripeCounts());
    }

    /** Returns the ordinals in the repair queue. Reads one item per page, to exercise the cursor. */
    private List<Integer> repairs() {
        List<Integer> ordinals = new ArrayList<>();
        List<Query.RepairItem> page = state.query(new Query.ListRepairs(Optional.empty(), 1));
        while (!page.isEmpty()) {
            ordinals.add(page.get(0).chunk().id().ordinal());
            page = state.query(new Query.ListRepairs(Optional.of(page.get(0)), 1));
        }
        return ordinals;
    }
}
