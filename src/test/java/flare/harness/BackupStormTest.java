package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.harness.RestoredStore.Kill;
import flare.harness.RestoredStore.Layout;
import flare.harness.SignedStore.Version;
import flare.testing.Results;
import flare.testing.Rounds;
import flare.testing.Seed;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up three machines under a write load, destroys them, and restores the backups. Each restored store must equal the
 * original at one instant of the backup's run, also if processes were killed during runs, prunings and restores.
 */
@Tag("long")
class BackupStormTest {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int KEPT = 3;
    private static final int WRITES_BETWEEN_RUNS = 10;

    /** With this rate, sending the new samples takes longer than a kill's delay. */
    private static final String STORM_RATE = "1500KB";

    /** With this rate, a run also outlasts a stall of the machine. The writers of a long storm could outpace it. */
    private static final String SHORT_RATE = "600KB";

    private static final int MAX_KILL_DELAY_MILLIS = 1000;

    /** Pruning deletes in the order of the listing, which is arbitrary in a directory. */
    private static final int WATCHED_LEFTOVERS = 10;

    private enum Fault {
        NONE,
        LEADER,
        FOLLOWER,
        PRUNING
    }

    private record Backup(BackupDestination destination, long number) {}

    /** The samples during a run, and the positions of the writers before and after it. */
    private record Run(BackupSamples.State samples, OrderedWrites.Position before, OrderedWrites.Position after) {}

    /** The destroyed store: the writes that it got, its last versions, and the run that made each backup. */
    private record Original(OrderedWrites writes, Map<String, Version> versions, Map<Backup, Run> runs) {}

    private final SplittableRandom random = new SplittableRandom(Seed.VALUE);
    private String slowRate = STORM_RATE;
    private int kills;
    private int restores;

    @TempDir
    Path directory;

    @Test
    void restoresAClusterAfterAKillInTheBackupAndInTheRestore() throws IOException {
        slowRate = SHORT_RATE;
        try (BackupDestination destination = BackupDestination.directory(directory.resolve("directory"))) {
            List<Fault> faults = Rounds.isAll() ? List.of(Fault.NONE, Fault.LEADER) : List.of(Fault.LEADER);
            Original original = backUpAndDestroy(List.of(destination), faults);
            restore(original, new Backup(destination, destination.backups().getLast()), Layout.CLUSTER, Kill.AT_DATA);
        }
    }

    @Test
    @Tag("full")
    void restoresEachBackupOntoEachLayout() throws IOException {
        storm("Backups under load", List.of(Fault.NONE, Fault.NONE, Fault.NONE), false);
    }

    @Test
    @Tag("full")
    void restoresEachBackupOntoEachLayoutAfter30Kills() throws IOException {
        storm(
                "Backups under load, with kills",
                List.of(Fault.LEADER, Fault.FOLLOWER, Fault.PRUNING, Fault.PRUNING, Fault.LEADER, Fault.FOLLOWER),
                true);
        assertThat(kills).isEqualTo(30);
    }

    private void storm(String name, List<Fault> faults, boolean killsRestores) throws IOException {
        try (BackupDestination files = BackupDestination.directory(directory.resolve("directory"));
                BackupDestination bucket = BackupDestination.bucket(directory.resolve("bucket"))) {
            Original original = backUpAndDestroy(List.of(files, bucket), faults);
            int round = 0;
            for (BackupDestination destination : List.of(files, bucket)) {
                assertThat(destination.backups()).hasSize(KEPT);
                for (long number : destination.backups()) {
                    for (Layout layout : Layout.values()) {
                        Kill kill = killsRestores ? chooseKill(layout, round) : Kill.NONE;
                        restore(original, new Backup(destination, number), layout, kill);
                    }
                    round++;
                }
            }
            Results.of(name)
                    .with("seed", Seed.VALUE)
                    .with("acknowledged writes", original.writes.acknowledged())
                    .with("backups", original.runs.size())
                    .with("restores", restores)
                    .with("kills", kills)
                    .record();
        }
    }

    private static Kill chooseKill(Layout layout, int round) {
        List<Kill> choices = layout == Layout.CLUSTER
                ? List.of(Kill.OTHER_MACHINE, Kill.AT_DATA, Kill.AT_START, Kill.OTHER_MACHINE, Kill.AT_METADATA)
                : List.of(Kill.AT_DATA, Kill.AT_METADATA, Kill.AT_START);
        return choices.get(round % choices.size());
    }

    /** Makes one backup for each fault at each destination. */
    private Original backUpAndDestroy(List<BackupDestination> destinations, List<Fault> faults) throws IOException {
        Path site = Files.createDirectory(directory.resolve("original"));
        Original original;
        try (Topology cluster = Topology.threeMachines(site)) {
            cluster.all().forEach(SignedStore::configure);
            cluster.start();
            Admin.awaitUsableNodes(cluster.api(1), 6);
            SignedStore store = new SignedStore(cluster.all());
            BackupSamples samples = new BackupSamples(store, cluster.api(1));
            samples.create();
            Map<Backup, Run> runs = new HashMap<>();
            try (OrderedWrites writes = new OrderedWrites(store)) {
                for (int i = 0; i < faults.size(); i++) {
                    BackupSamples.State state = samples.change(i + 1);
                    for (BackupDestination destination : destinations) {
                        writes.throttle(false);
                        writes.awaitMore(WRITES_BETWEEN_RUNS);
                        OrderedWrites.Position before = writes.position();
                        backUp(cluster, destination, faults.get(i));
                        Run run = new Run(state, before, writes.position());
                        destination.backups().forEach(number -> runs.putIfAbsent(new Backup(destination, number), run));
                        writes.awaitMore(WRITES_BETWEEN_RUNS);
                        writes.throttle(true);
                        cluster.awaitReady();
                    }
                }
                writes.stop();
                original = new Original(writes, store.readVersions(OrderedWrites.BUCKETS), runs);
                writes.assertInstant(original.versions, writes.position(), writes.position());
            }
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.storesParity(cluster.api(1)));
        }
        DurableFiles.deleteTree(site);
        for (BackupDestination destination : destinations) {
            assertThat(destination.verify()).contains("intact backups").doesNotContain("amaged");
        }
        return original;
    }

    /** Requests one backup, which must succeed without a second request. */
    private void backUp(Topology cluster, BackupDestination destination, Fault fault) throws IOException {
        ServerProcess leader = cluster.awaitLeader();
        ServerProcess follower = cluster.api((cluster.apis().indexOf(leader) + 1) % 3 + 1);
        List<String> leftovers = fault == Fault.PRUNING ? destination.addLeftovers() : List.of();
        boolean isSlow = fault == Fault.LEADER || fault == Fault.FOLLOWER;
        destination.request(follower, "--keep", Integer.toString(KEPT), "--rate", isSlow ? slowRate : "5MB");
        if (isSlow) {
            awaitStatus(follower, status -> status.hasNonNull("running"));
            Sleep.millis(random.nextInt(MAX_KILL_DELAY_MILLIS));
            assertThat(hasEnded(awaitStatus(follower, _ -> true)))
                    .as("ended before the kill")
                    .isFalse();
            kill(fault == Fault.LEADER ? leader : follower).start();
        } else if (fault == Fault.PRUNING) {
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> destination.count(leftovers.subList(0, WATCHED_LEFTOVERS)) < WATCHED_LEFTOVERS);
            kill(leader);
            assertThat(destination.count(leftovers))
                    .as("files that were left to prune at the kill")
                    .isPositive();
            leader.start();
        }
        ServerProcess survivor = fault == Fault.FOLLOWER ? leader : follower;
        JsonNode ended = awaitStatus(survivor, BackupStormTest::hasEnded);
        assertThat(ended.at("/result/number").asLong())
                .as("%s", ended)
                .isEqualTo(destination.backups().getLast());
        assertThat(destination.count(leftovers))
                .as("files that were not pruned")
                .isZero();
        System.out.println("Backup with the fault " + fault + ": " + ended.path("result"));
    }

    private ServerProcess kill(ServerProcess machine) {
        machine.kill();
        kills++;
        return machine;
    }

    /** Ignores failed requests, because a kill or a stall can cause an election. */
    private static JsonNode awaitStatus(ServerProcess machine, Predicate<JsonNode> condition) {
        return await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Admin.get(machine, "/admin/backup"), condition);
    }

    private static boolean hasEnded(JsonNode status) {
        return status.path("served").asLong() == status.path("request").asLong();
    }

    private void restore(Original original, Backup backup, Layout layout, Kill kill) throws IOException {
        System.out.println("Restoring " + backup + " onto " + layout + " with the kill " + kill);
        Run run = Objects.requireNonNull(original.runs.get(backup));
        Path site = directory.resolve("restored-" + ++restores);
        try (RestoredStore restored = new RestoredStore(layout, site)) {
            restored.restore(backup.destination.restoreCommand(backup.number), kill);
            kills += kill == Kill.NONE ? 0 : 1;
            SignedStore store = new SignedStore(restored.machines());
            Map<String, Version> versions = store.readVersions(OrderedWrites.BUCKETS);
            original.writes.assertInstant(versions, run.before, run.after);
            versions.keySet().stream()
                    .filter(OrderedWrites::isVersioned)
                    .forEach(target ->
                            assertThat(versions.get(target)).as(target).isEqualTo(original.versions.get(target)));
            new BackupSamples(store, restored.machines().getLast()).assertRestored(run.samples);
            restored.assertConsistent();
        }
        DurableFiles.deleteTree(site);
    }
}
