package flare.sync.events;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.SubscriptionId;
import flare.model.target.TargetKind;
import flare.object.rules.EventFormat;
import flare.sync.events.DeliverySimulation.Attempt;
import flare.sync.targets.SendLimits;
import flare.sync.targets.TargetDefinition;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DeliveryWorkerTest extends DeliveryFixture {

    /** Invariant EV2. */
    @Test
    void deliversEveryWriteInKeyOrderDespiteFailuresAndCrashes() {
        Random random = new Random(Seed.VALUE);
        List<SubscriptionId> buckets =
                List.of(photos, cluster.subscribe("videos", "hook"), cluster.subscribe("notes", "other"));
        Map<String, List<String>> written = new HashMap<>();
        for (int round = 0; round < Rounds.of(10_000, 200_000); round++) {
            SubscriptionId id = buckets.get(random.nextInt(buckets.size()));
            int choice = random.nextInt(200);
            if (choice < 30) {
                String key = "k" + random.nextInt(12);
                cluster.put(id, key, "e" + round);
                written.computeIfAbsent(cluster.saved(id).bucketName() + "/" + key, _ -> new ArrayList<>())
                        .add("e" + round);
            } else if (choice < 130) {
                respondRandomly(random, round / 500 % 4 == 1);
            } else if (choice < 195) {
                cluster.run(Duration.ofMillis(random.nextInt(1500)));
            } else {
                disturb(random, id);
            }
        }
        cluster.failSaves = false;
        buckets.forEach(id -> cluster.execute(new ChangeCommand.PauseSubscription(id, false)));
        cluster.runAccepting(MINUTES);

        Set<String> ids = new HashSet<>();
        Map<String, List<String>> firstArrivals = new HashMap<>();
        for (Attempt attempt : cluster.accepted) {
            if (ids.add(attempt.message().id())) {
                firstArrivals
                        .computeIfAbsent(attempt.message().key(), _ -> new ArrayList<>())
                        .add(attempt.field("/s3/object/eTag"));
            }
        }
        assertThat(firstArrivals).as("seed %d", Seed.VALUE).isEqualTo(written);
        assertThat(buckets).allMatch(id -> cluster.saved(id).backlog().changes() == 0);
    }

    private void respondRandomly(Random random, boolean down) {
        if (cluster.inFlight.isEmpty()) {
            return;
        }
        Attempt attempt = cluster.inFlight.get(random.nextInt(cluster.inFlight.size()));
        if (down || random.nextInt(5) == 0) {
            attempt.fail();
            // Some sends time out, and still arrive later.
            if (random.nextInt(4) == 0) {
                return;
            }
        } else {
            cluster.accepted.add(attempt);
            attempt.result().complete(null);
        }
        cluster.inFlight.remove(attempt);
    }

    private void disturb(Random random, SubscriptionId id) {
        switch (random.nextInt(6)) {
            case 0 -> cluster.crash();
            case 1 -> cluster.failSaves = random.nextInt(3) == 0;
            case 2 -> cluster.setPrefix(id, random.nextBoolean() ? "k" : "");
            case 3 -> cluster.setTarget(id.target().value(), "url" + random.nextInt());
            case 4 -> cluster.execute(new ChangeCommand.PauseSubscription(id, random.nextInt(4) == 0));
            default -> trim(id, Long.MAX_VALUE);
        }
    }

    /** Invariant EV3. */
    @Test
    void sendsWithoutDelayAndThenSubmitsNothing() {
        assertThat(cluster.openSenders).isZero();
        cluster.put(photos, "a", "e");
        cluster.runAccepting(Duration.ZERO);
        assertThat(cluster.acceptedKeys()).containsExactly("photos/a");

        cluster.run(MOMENT);
        cluster.steps = 0;
        cluster.run(Duration.ofHours(1));

        assertThat(cluster.saves).isEqualTo(1);
        assertThat(cluster.steps).isLessThanOrEqualTo(60);
    }

    /** Invariant EV4. */
    @Test
    void countsEveryWriteAsDeliveredOrLostWhenTheLogOverflows() {
        for (int round = 0; round < 10; round++) {
            cluster.putMany(photos, round + "/", 100);
            trim(photos, 20_000);
            cluster.runRefusing(MOMENT);
        }
        cluster.runAccepting(MINUTES);

        long lost = cluster.saved(photos).losses().lost();
        assertThat(lost).isBetween(1L, 999L);
        assertThat(cluster.acceptedKeys()).doesNotHaveDuplicates().hasSize((int) (1000 - lost));
        assertThat(cluster.meters.get("flare.events.lost").gauge().value()).isEqualTo((double) lost);
        assertThat(alarm()).contains(lost + " changes lost");
        cluster.execute(new ChangeCommand.AcknowledgeLoss(photos));
        cluster.run(MOMENT);
        assertThat(alarm()).isEmpty();
    }

    @Test
    void onlyProbesADeadTargetAndKeepsServingOthers() {
        SubscriptionId notes = cluster.subscribe("notes", "other");
        cluster.putMany(photos, "k", 500);
        cluster.runRefusing(MINUTES);
        assertThat(cluster.attempts).isLessThan(SendLimits.WEBHOOK.maxInFlight() + 50);
        assertThat(cluster.saves).isEqualTo(1);

        cluster.putMany(notes, "k", 100);
        cluster.run(Duration.ZERO, attempt -> attempt.target().name().equals(notes.target()));
        assertThat(cluster.accepted).hasSize(100);

        cluster.runAccepting(Duration.ofSeconds(5));
        assertThat(cluster.accepted).hasSize(600);
    }

    @Test
    void sendsAndRetriesOneEventAtATimeIfTheTargetAsksForIt() {
        Map<String, String> options = Map.of("url", "http://127.0.0.1", "concurrency", "1");
        cluster.execute(new ChangeCommand.SetTarget(
                new TargetDefinition(TargetKind.WEBHOOK, options).toTarget(photos.target()), true));
        cluster.run(MOMENT);
        cluster.putMany(photos, "k", 5);
        cluster.run(MOMENT);
        assertThat(cluster.inFlight).hasSize(1);
        cluster.runRefusing(MOMENT);
        cluster.runAccepting(MINUTES);
        assertThat(cluster.accepted).hasSize(5);
    }

    @Test
    void sharesATargetBetweenBuckets() {
        cluster.putMany(photos, "k", 200);
        cluster.put(cluster.subscribe("videos", "hook"), "late", "e");
        cluster.run(MOMENT);
        assertThat(cluster.inFlight)
                .hasSize(SendLimits.WEBHOOK.maxInFlight())
                .anyMatch(attempt -> attempt.message().key().equals("videos/late"));
    }

    @Test
    void aRefusedEventBlocksOnlyItsKeyUntilItIsSkipped() {
        Predicate<Attempt> refuseOne =
                attempt -> !attempt.field("/s3/object/eTag").equals("bad");
        cluster.put(photos, "a\n", "bad");
        cluster.put(photos, "a\n", "good");
        cluster.run(Duration.ofMinutes(10), refuseOne);
        cluster.put(photos, "b", "good");
        cluster.run(Duration.ZERO, refuseOne);
        assertThat(cluster.acceptedKeys()).containsExactly("photos/b");
        assertThat(alarm()).contains("change 1: HTTP 500 (key a%0A)");

        cluster.execute(new ChangeCommand.SkipChanges(photos, 2));
        cluster.run(MOMENT, refuseOne);

        assertThat(cluster.acceptedKeys()).containsExactly("photos/b", "photos/a\n");
        assertThat(cluster.saved(photos).lastError()).isEmpty();
    }

    @Test
    void appliesNewRulesToTheBacklogWithoutRepeatingEvents() {
        cluster.put(photos, "old/refused", "e");
        cluster.put(photos, "new/sent", "e");
        cluster.run(MOMENT, attempt -> attempt.message().key().endsWith("sent"));
        cluster.execute(new ChangeCommand.PauseSubscription(photos, true));
        cluster.put(photos, "new/waiting", "e");
        cluster.runAccepting(Duration.ofMinutes(16));
        assertThat(alarm()).contains("paused and 16 minutes behind");

        cluster.setPrefix(photos, "new/");
        cluster.execute(new ChangeCommand.PauseSubscription(photos, false));
        cluster.runAccepting(MOMENT);

        assertThat(cluster.acceptedKeys()).containsExactly("photos/new/sent", "photos/new/waiting");
        assertThat(cluster.saved(photos).backlog().changes()).isZero();
    }

    @Test
    void retriesAtOnceWhenTheTargetIsCorrected() {
        cluster.put(photos, "a", "e");
        cluster.runRefusing(MINUTES);
        cluster.setTarget("hook", "second");
        cluster.run(Duration.ZERO, attempt -> attempt.target().options().containsValue("second"));
        assertThat(cluster.accepted).hasSize(1);
        assertThat(cluster.openSenders).isEqualTo(1);
    }

    @Test
    void drainsADeletedBucketAndThenReleasesItsResources() {
        cluster.put(photos, "a", "e");
        delete("a");
        requestReplay("");
        cluster.execute(new Command.DeleteBucket(photos.bucket()));
        cluster.runAccepting(MOMENT);
        assertThat(cluster.accepted).hasSize(2);
        assertThat(cluster.openSenders).isZero();
        assertThat(cluster.meters.getMeters()).isEmpty();
    }

    @Test
    void s3RecordsNameTheOwnerEvenAfterTheBucketIsDeleted() {
        SubscriptionId owned = new SubscriptionId(
                cluster.execute(new Command.CreateBucket(new BucketName("owned"), "anna-id", Map.of(), false)),
                photos.target(),
                Optional.empty());
        for (SubscriptionId id : List.of(photos, owned)) {
            cluster.setPrefix(id, EventFormat.S3, "");
            cluster.put(id, "a", "e");
            cluster.execute(Commands.deleteObject(id.bucket(), ObjectKey.of("a"), WriteCondition.NONE));
            cluster.execute(new Command.DeleteBucket(id.bucket()));
            cluster.runAccepting(MOMENT);
        }
        assertThat(cluster.accepted)
                .map(attempt -> attempt.field("/s3/bucket/ownerIdentity/principalId"))
                .containsExactly("root-id", "root-id", "anna-id", "anna-id");
    }

    @Test
    void savesTheCursorAndClosesSendersWhenItStops() {
        for (String key : List.of("a", "b")) {
            cluster.put(photos, key, "e");
            cluster.runAccepting(Duration.ZERO);
        }
        assertThat(cluster.saved(photos).backlog().changes()).isEqualTo(1);
        cluster.worker.stop();
        assertThat(cluster.saved(photos).backlog().changes()).isZero();
        assertThat(cluster.openSenders).isZero();
    }

    @Test
    void deliversADeletedBucketBeforeANewOneWithTheSameName() {
        cluster.put(photos, "a", "old");
        delete("a");
        cluster.execute(new Command.DeleteBucket(photos.bucket()));
        cluster.put(cluster.subscribe("photos", "hook"), "a", "new");
        cluster.runAccepting(MOMENT);
        assertThat(cluster.accepted)
                .map(attempt -> attempt.field("/eventName"))
                .containsExactly("s3:ObjectCreated:Put", "s3:ObjectRemoved:Delete", "s3:ObjectCreated:Put");
    }

    @Test
    void keepsTheLossAlarmOfADeletedBucketWithoutBlockingItsSuccessor() {
        cluster.put(photos, "a", "old");
        delete("a");
        cluster.execute(new Command.DeleteBucket(photos.bucket()));
        trim(photos, 0);
        cluster.put(cluster.subscribe("photos", "hook"), "b", "new");
        cluster.runAccepting(MOMENT);
        assertThat(cluster.acceptedKeys()).containsExactly("photos/b");
        assertThat(alarm()).contains("deleted bucket photos", "2 changes lost");
        assertThat(cluster.meters.get("flare.events.lost").gauge().value()).isEqualTo(2.0);

        cluster.execute(new ChangeCommand.AcknowledgeLoss(photos));
        assertThat(cluster.stored.state.query(new ChangeQuery.GetSubscriptions(photos.bucket())))
                .isEmpty();
    }

    @Test
    void hangingRetriesLeaveSlotsForNewEvents() {
        for (int i = 0; i < 40; i++) {
            cluster.put(photos, "bad" + i, "e");
            cluster.put(photos, "good" + i, "e");
        }
        cluster.run(MOMENT, DeliveryWorkerTest::isGood);
        cluster.run(MINUTES);
        cluster.put(photos, "new", "e");
        cluster.run(MOMENT);
        assertThat(cluster.inFlight).map(attempt -> attempt.message().key()).contains("photos/new");
    }

    @Test
    void frequentRecoveriesDoNotBypassTheBackoff() {
        for (int round = 0; round < 30; round++) {
            cluster.putMany(photos, "bad" + round + "/", 8);
            cluster.put(photos, "good", "e");
            cluster.run(Duration.ofMillis(200), DeliveryWorkerTest::isGood);
        }
        assertThat(cluster.accepted).hasSize(30);
        assertThat(cluster.attempts).isLessThan(4 * 30 * 8);
    }

    private static boolean isGood(Attempt attempt) {
        return attempt.message().key().startsWith("photos/good");
    }
}
