package flare.sync.events;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.MetadataReader;
import flare.admin.doctor.NotificationsCheck;
import flare.admin.events.EventAdministration;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.StoreFlag;
import flare.model.change.Purpose;
import flare.model.change.SubscriptionId;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.object.rules.EventFormat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the warnings and commands for operators. */
class DeliveryAdministrationTest extends DeliveryFixture {

    @Test
    void aDamagedLogStopsOnlyItsOwnBucket() {
        cluster.isDamaged = query ->
                query instanceof ChangeQuery.ListChanges list && list.bucket().equals(photos.bucket());
        cluster.put(photos, "k", "e");
        cluster.put(cluster.subscribe("other", "hook"), "k", "e");
        cluster.runAccepting(MINUTES);
        assertThat(cluster.acceptedKeys()).containsExactly("other/k");
        assertThat(alarm()).contains("missing row");
        skipAll();
        cluster.run(MOMENT);
        assertThat(cluster.saved(photos).lastError()).isEmpty();
    }

    @Test
    void rejectsAReplayThatWouldCancelAnother() {
        var events = new EventAdministration(new MetadataReader(cluster, MINUTES), () -> cluster.stored.now);
        var selection = new EventAdministration.Selection(Optional.of("photos"), Optional.empty());
        requestReplay("2025/");
        assertThat(events.replay(selection, "2026/"))
                .failsWithin(MINUTES)
                .withThrowableThat()
                .withMessageContaining("--cancel");
        assertThat(events.replay(selection, "20")).succeedsWithin(MINUTES);
        requestReplay("");
        assertThat(events.replay(selection, "2026/"))
                .failsWithin(MINUTES)
                .withThrowableThat()
                .withMessageContaining("A replay of the whole bucket");
    }

    @Test
    void logsTheFinalTotalOfAShortOverflow() {
        try (CapturedLog log = new CapturedLog(Delivery.class)) {
            for (int i = 0; i < 3; i++) {
                cluster.putMany(photos, "k", 2);
                trim(photos, 0);
                cluster.run(MOMENT);
            }
            cluster.run(MINUTES);
            assertThat(log.text()).contains("lost 2 changes", "lost 6 changes").doesNotContain("lost 4");
        }
    }

    @Test
    void warnsWhenNarrowedRulesDiscardEvents() {
        cluster.putMany(photos, "k", 3);
        try (CapturedLog log = new CapturedLog(EventReader.class)) {
            for (String prefix : List.of("k0", "k")) {
                cluster.setPrefix(photos, prefix);
                cluster.runRefusing(MOMENT);
            }
            assertThat(log.text()).containsOnlyOnce("up to 3 undelivered events from bucket photos");
        }
    }

    @Test
    void warnsWhenRemovedRulesDiscardABacklog() {
        SubscriptionId idle = cluster.subscribe("idle", "hook");
        cluster.putMany(photos, "k", 300);
        cluster.runRefusing(MOMENT);
        try (CapturedLog log = new CapturedLog(DeliveryWorker.class)) {
            cluster.execute(new ChangeCommand.RemoveRules(photos.bucket(), Purpose.NOTIFICATION));
            cluster.execute(new ChangeCommand.RemoveRules(idle.bucket(), Purpose.NOTIFICATION));
            cluster.run(MOMENT);
            assertThat(log.text())
                    .contains("300 undelivered events from bucket photos to target hook")
                    .doesNotContain("bucket idle");
        }
    }

    @Test
    void skipsTheBacklogOfADeletedBucketBeforeThatOfItsSuccessor() {
        SubscriptionId successor = recreateBucket();
        cluster.runRefusing(MOMENT);
        try (CapturedLog log = new CapturedLog(DeliveryWorker.class)) {
            skipAll();
            cluster.run(MOMENT);
            assertThat(log.text()).doesNotContain("Discarded");
        }
        assertThat(cluster.saved(successor).losses().skipped()).isZero();
        assertThat(cluster.inFlight).map(attempt -> attempt.message().key()).containsExactly("photos/new");
    }

    @Test
    void warnsOnceOfEachLoss() {
        cluster.putMany(photos, "k", 3);
        try (CapturedLog log = new CapturedLog(Delivery.class)) {
            trim(photos, 0);
            cluster.run(MINUTES);
            assertThat(log.text()).containsOnlyOnce("bucket photos to target hook has lost 3 changes");
        }
    }

    @Test
    void suggestsAReplayOnlyForABucketThatExists() {
        SubscriptionId successor = recreateBucket();
        trim(photos, 0);
        assertThat(runDoctor()).contains("flare events acknowledge").doesNotContain("flare events replay");
        trim(successor, 0);
        assertThat(runDoctor()).contains("flare events replay");
    }

    @Test
    void doctorReportsLikelyMistakes() {
        cluster.setPrefix(photos, "a*");
        assertThat(runDoctor()).contains("without problems");

        cluster.setPrefix(photos, EventFormat.S3, "a*");
        cluster.execute(new ChangeCommand.SetTarget(
                new Target(
                        photos.target(), TargetKind.WEBHOOK, Map.of(), Map.of(), Set.of("photos", "fotos"), Set.of()),
                true));
        cluster.put(photos, "a*", "e");
        cluster.runRefusing(MOMENT);
        assertThat(runDoctor())
                .contains("not a wildcard", "fotos does not exist", "flare events skip")
                .doesNotContain("photos does not exist");
    }

    @Test
    void lagOfARestoredStoreIsNoAlarmUntilItIsResumed() {
        var events = new EventAdministration(new MetadataReader(cluster, MINUTES), () -> cluster.stored.now);
        var all = new EventAdministration.Selection(Optional.empty(), Optional.empty());
        cluster.execute(StoreFlag.REHEARSAL.set());
        cluster.put(photos, "k", "e");
        cluster.stored.now = cluster.stored.now.plus(Duration.ofHours(1));
        assertThat(runDoctor()).doesNotContain("behind");
        assertThat(events.status(all).toCompletableFuture().join().toString()).doesNotContain("behind");

        cluster.execute(StoreFlag.REHEARSAL.clear());
        assertThat(runDoctor()).contains("behind");
        assertThat(events.status(all).toCompletableFuture().join().toString()).contains("behind");
    }

    private String runDoctor() {
        return new NotificationsCheck(cluster, () -> cluster.stored.now)
                .run()
                .toCompletableFuture()
                .join()
                .toString();
    }

    /** Leaves a backlog in both the deleted bucket and its successor. */
    private SubscriptionId recreateBucket() {
        cluster.put(photos, "old", "e");
        delete("old");
        cluster.execute(new Command.DeleteBucket(photos.bucket()));
        SubscriptionId successor = cluster.subscribe("photos", "hook");
        cluster.put(successor, "new", "e");
        return successor;
    }

    private void skipAll() {
        new EventAdministration(new MetadataReader(cluster, MINUTES), () -> cluster.stored.now)
                .skip(new EventAdministration.Selection(Optional.of("photos"), Optional.empty()), Optional.empty())
                .toCompletableFuture()
                .join();
    }
}
