package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.IdentityCommand;
import flare.metadata.WorkerCursor;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.NodeState;
import flare.model.user.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;

/** Generates random commands for the cluster, its nodes, their copies and the background workers. */
final class RandomCluster {

    static final List<String> WORKERS =
            List.of("scrub", WorkerCursor.REBALANCE, WorkerCursor.POLICY, WorkerCursor.ZONE_CHECK);

    private final Random random;
    private final ModelState model;
    private final RandomIds ids;

    RandomCluster(Random random, ModelState model, RandomIds ids) {
        this.random = random;
        this.model = model;
        this.ids = ids;
    }

    /** Returns the commands that set up a cluster, so that not every command of a short sequence is rejected. */
    List<Command<?>> first() {
        List<Command<?>> commands = new ArrayList<>();
        commands.add(new Command.InitCluster(new UUID(1, 0), new ClusterSettings(3, 1 << 20, "x")));
        for (int node = 0; node < RandomIds.NODES - 1; node++) {
            commands.add(new Command.AddNode(new UUID(2, node), ids.url(), "z", 1));
        }
        commands.add(new Command.OpenSession(new UUID(3, 0), Optional.of(ids.url())));
        int level = random.nextInt(3) == 0 ? 1 : FeatureLevel.SUPPORTED;
        for (int next = 2; next <= level; next++) {
            commands.add(new Command.RaiseFeatureLevel(next));
        }
        commands.add(new Command.CreateBucket(
                new BucketName("bucket0"), "", Map.of(DocumentKind.IMPORT, RandomReplicas.MARK), false));
        commands.add(new Command.CreateUser(RandomUsers.profile(0), Optional.of(RandomUsers.pair(0))));
        commands.add(new IdentityCommand.PutPolicy(RandomIdentities.POLICIES.get(0), new Document(new byte[1])));
        commands.add(new IdentityCommand.ChangeGroup(RandomIdentities.GROUPS.get(0), Change.none(), true));
        return commands;
    }

    Command<?> command(long term) {
        // Prefer pending copies, so that even short sequences commit and abandon some of them.
        if (!model.copies.pending.isEmpty() && random.nextInt(3) == 0) {
            return plannedOrNot(term);
        }
        return switch (random.nextInt(12)) {
            case 0 -> settings();
            case 1, 2 -> node();
            case 3 -> state(term);
            case 4, 5, 6, 7 -> copies(term);
            default -> worker(term);
        };
    }

    private Command<?> settings() {
        return switch (random.nextInt(4)) {
            case 0 -> new Command.InitCluster(new UUID(1, random.nextInt(3)), new ClusterSettings(3, 1 << 20, "x"));
            case 1 -> new Command.RaiseFeatureLevel(1 + random.nextInt(3));
            default ->
                new Command.SetClusterSettings(
                        random.nextBoolean() ? Optional.of(1 + random.nextInt(6)) : Optional.empty(),
                        random.nextInt(4) == 0 ? Optional.of("round-robin") : Optional.empty());
        };
    }

    private Command<?> node() {
        return switch (random.nextInt(4)) {
            case 0, 1 ->
                new Command.AddNode(
                        new UUID(2, random.nextInt(RandomIds.NODES)), ids.url(), "z", 1 + random.nextInt(3));
            case 2 -> new Command.UpdateNode(ids.node(), ids.url(), 1 + random.nextInt(5));
            default ->
                new Command.PlaceNode(
                        ids.node(),
                        random.nextBoolean() ? Optional.of("zone" + random.nextInt(2)) : Optional.empty(),
                        random.nextBoolean() ? Optional.of(1.0 + random.nextInt(5)) : Optional.empty());
        };
    }

    /** Usually sets the node to ACTIVE, because otherwise there would soon be no writable nodes. */
    private Command<?> state(long term) {
        return switch (random.nextInt(12)) {
            case 0 -> new Command.DrainNode(ids.node(), term);
            case 1 -> new Command.MarkLost(ids.node(), OptionalLong.of(term));
            case 2 -> new Command.MarkLost(ids.node(), OptionalLong.empty());
            case 3 ->
                new Command.SetNodeState(ids.node(), List.of(NodeState.values()).get(random.nextInt(4)));
            case 4, 5, 6 -> loseOrReturnNode(term);
            default -> new Command.SetNodeState(ids.node(), NodeState.ACTIVE);
        };
    }

    /** Marks a node as lost if none is, so that even short sequences sometimes return a node. */
    private Command<?> loseOrReturnNode(long term) {
        return model.nodes.all.values().stream().anyMatch(node -> node.state() == NodeState.LOST)
                ? new Command.ReturnNode(ids.lostNode(), 5, term)
                : new Command.MarkLost(ids.node(), OptionalLong.of(term));
    }

    private Command<?> copies(long term) {
        ModelCopies.Copy copy = ids.copy();
        return switch (random.nextInt(14)) {
            case 0 -> new Command.DropCopy(copy.chunk(), copy.node(), checkedAt());
            case 1 -> new Command.RetireCopy(copy.chunk(), copy.node(), ids.otherNodes(copy), term);
            case 2 -> new Command.FreeOrphans(ids.node(), List.of(ids.chunk(), ids.chunk()), term);
            case 3 -> new Command.AdoptCopies(ids.node(), List.of(ids.chunk(), ids.chunk()), term);
            case 4, 5 -> new Command.FreeBlob(ids.blob(), 1 + random.nextInt(2), term);
            case 6, 7 -> new Command.ClearFreed(freed());
            default -> plannedOrNot(term);
        };
    }

    private OptionalLong checkedAt() {
        return random.nextBoolean()
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(1, model.applied().index() - random.nextInt(500)));
    }

    private List<Command.FreedCopy> freed() {
        List<Command.FreedCopy> copies = new ArrayList<>();
        model.copies.freed.forEach((copy, freed) -> {
            if (random.nextInt(3) == 0) {
                copies.add(new Command.FreedCopy(copy.node(), copy.chunk(), freed.index() - random.nextInt(5) / 4));
            }
        });
        return copies;
    }

    private Command<?> plannedOrNot(long term) {
        List<Map.Entry<ModelCopies.Copy, Long>> pending = new ArrayList<>(model.copies.pending.entrySet());
        if (pending.isEmpty() || random.nextInt(3) == 0) {
            ChunkId chunk = ids.chunk();
            return new Command.PlanCopy(chunk, ids.nodeWithout(chunk), term);
        }
        Map.Entry<ModelCopies.Copy, Long> one = pending.get(random.nextInt(pending.size()));
        long index = one.getValue() - random.nextInt(6) / 5;
        return random.nextBoolean()
                ? new Command.CommitCopy(one.getKey().chunk(), one.getKey().node(), index)
                : new Command.AbandonCopy(one.getKey().chunk(), one.getKey().node(), index);
    }

    private Command<?> worker(long term) {
        String worker = WORKERS.get(random.nextInt(WORKERS.size()));
        return switch (random.nextInt(4)) {
            case 0 -> {
                int ordinal = random.nextInt(3);
                yield new Command.AlignChunks(
                        model.blobs.all.keySet().stream()
                                .map(blob -> new ChunkId(blob, ordinal))
                                .toList(),
                        term);
            }
            case 1 -> {
                long number = random.nextInt(100);
                yield new Command.SaveCursor(
                        worker,
                        new WorkerCursor(
                                random.nextInt(5) == 0 ? "" : "ü" + number,
                                random.nextBoolean() ? Map.of() : Map.of("started", number, "a", -number)),
                        term);
            }
            case 2 -> new Command.CountSpace(1 + random.nextInt(29), term);
            default ->
                new Command.ControlWorker(
                        worker,
                        List.of(Command.WorkerAction.values())
                                .get(random.nextInt(Command.WorkerAction.values().length)));
        };
    }
}
