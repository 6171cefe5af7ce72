package flare.sync.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Flare destination that is replaced under the same URL must get its versions again (RP4). */
@Tag("full")
class RecreatedDestinationTest extends TwoSitesFixture {

    @Test
    void idleSourceRefillsARecreatedBucket() {
        String version = east.put(path("key"), "text");
        replicate("--flare " + gateway.url(), "");
        awaitReplication();
        west.send("DELETE", version, "");
        west.send("DELETE", "/" + bucket, "");
        gateway.intercept(request -> request.method().equals("PUT"), request -> FaultyGateway.error(503, "SlowDown"));
        west.createBucket(bucket);

        await().atMost(SetupCheck.IDENTITY_INTERVAL.multipliedBy(4))
                .until(() -> east.status(version).equals("PENDING"));
        assertThat(report()).doesNotContain("synced");
        gateway.repair();
        requireSameVersions();
    }

    @Test
    void refillsADestinationWhoseMetadataWasRestored() throws IOException {
        replicate("--flare " + west.url, "");
        east.put(path("older"), "text");
        awaitReplication();
        Path backup = directory.resolve("backup.tar");
        west.run(0, "metadata export " + backup);
        east.put(path("newer"), "text");
        awaitReplication();

        west.restore(backup, directory.resolve("west"));

        awaitReplication();
        assertThat(west.get(path("newer")).text()).isEqualTo("text");
    }

    @Test
    void waitNoticesARecreatedBucketBeforeTheLeaderDoes() {
        String version = east.put(path("key"), "text");
        replicate("--flare " + west.url, "");
        awaitReplication();
        west.send("DELETE", version, "");
        west.send("DELETE", "/" + bucket, "");
        assertThat(run(1, "wait", "--timeout 1s")).contains("is unavailable", "Create the bucket");
        west.createBucket(bucket);

        run(0, "wait", "--timeout 2m");
        assertThat(west.get(version).text()).isEqualTo("text");
    }

    @Test
    void missingReplicaIsReportedEvenIfItIsOlderThanTheRule() {
        String version = west.put(path("key"), "text");
        replicateFromWest("");
        west.run(0, "replication wait " + bucket);
        replicate("--flare " + west.url, "--no-existing");
        String later = east.put(path("later"), "text");
        awaitReplication();
        List.of(version, later, "/" + bucket).forEach(each -> west.send("DELETE", each, ""));
        west.createBucket(bucket);

        assertThat(run(1, "wait", "--timeout 2m")).contains("incomplete", "--with-replicas");
    }

    @Test
    void waitFailsWhileAnIdleDestinationIsDown() {
        east.put(path("key"), "text");
        replicate("--flare " + gateway.url(), "");
        awaitReplication();
        gateway.intercept(request -> true, request -> FaultyGateway.error(503, "SlowDown"));

        assertThat(run(1, "wait", "--timeout 1s")).contains("is unavailable");
        assertThat(report()).as("the saved state, during the grace period").contains("synced");
        gateway.repair();
        awaitReplication();
    }

    @Test
    void waitsTakeTurnsWhenTheServerLimitsTheirChecks() {
        east.put(path("key"), "text");
        replicate("--flare " + gateway.url(), "");
        awaitReplication();
        Executor delayed = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
        gateway.intercept(
                request -> true,
                request -> CompletableFuture.supplyAsync(() -> west.client.sendOnce(request), delayed)
                        .join());

        List<CompletableFuture<Void>> waits = Stream.generate(
                        () -> CompletableFuture.runAsync(this::awaitReplication, task -> new Thread(task).start()))
                .limit(5)
                .toList();
        assertThat(waits).allSatisfy(each -> assertThat(each).succeedsWithin(Duration.ofMinutes(1)));
    }

    @Test
    void siteThatWasRebuiltDuringAPauseIsIncompleteUntilItHasTheReplicas() {
        String original = east.put(path("original"), "text");
        west.put(path("replica"), "text");
        replicateFromWest("");
        west.run(0, "replication wait " + bucket);
        replicate("--flare " + gateway.url(), "");
        requireSameVersions();
        run(0, "pause", "");
        east.restart();

        try (Site rebuilt = new Site(directory.resolve("rebuilt"), "")) {
            rebuilt.createBucket(bucket);
            gateway.intercept(request -> true, rebuilt.client::sendOnce);
            run(0, "resume", "");
            eventually(() -> assertThat(report()).contains("incomplete"));
            assertThat(rebuilt.get(original).text()).isEqualTo("text");
            run(0, "resync", "--with-replicas");
            awaitReplication();
            run(0, "verify", "--bytes");
        }
    }
}
