package flare.sync.replication;

import static org.assertj.core.api.Assertions.assertThat;

import flare.sync.client.RemoteResponse;
import flare.util.Hashes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replication under restarts, lost responses, a full change log and unusual data. */
@Tag("full")
class ReplicationFaultsTest extends TwoSitesFixture {

    @Override
    String eastSettings() {
        return "flare.changes.max-bytes = 1MiB, flare.lifecycle.day = 1s, flare.http.trusted-proxies = [\"127.0.0.1\"]";
    }

    /** RP4. The check pauses the replication first, so that a version cannot arrive after its status was read. */
    @Test
    void completedVersionsExistAtTheDestinationAcrossRestarts() {
        replicate("--flare " + west.url + " --rate 256KiB", "");
        List<String> versions = new ArrayList<>();
        Set<String> statuses = new HashSet<>();
        for (Site restarted : List.of(west, east, west, east)) {
            IntStream.range(0, 80)
                    .forEach(i -> versions.add(east.put(path("key-" + i % 7), "x".repeat(16_000) + versions.size())));
            restarted.restart();
            run(0, "pause", "");
            for (String version : versions) {
                String status = east.status(version);
                statuses.add(status);
                if (status.equals("COMPLETED")) {
                    assertThat(west.get(version).text())
                            .as(version)
                            .isEqualTo(east.get(version).text());
                }
            }
            run(0, "resume", "");
        }
        assertThat(statuses).contains("COMPLETED", "PENDING");
        addTarget(east, bucket, "--flare " + west.url);
        requireSameVersions();
    }

    /** RP6. One held key keeps the cursor back, so that the restart repeats the whole log. */
    @Test
    void anotherStoreGetsEachVersionOnceDespiteLostResponsesAndARepeatedLog() {
        replicate("--s3 " + gateway.url(), "--no-existing");
        CompletableFuture<RemoteResponse> held = new CompletableFuture<>();
        gateway.intercept(
                request -> request.method().matches("PUT|DELETE")
                        && request.query().isEmpty(),
                request -> {
                    if (request.path().endsWith("held")) {
                        return held.join();
                    }
                    RemoteResponse response = gateway.forward(request);
                    return response.isSuccess() ? FaultyGateway.LOST : response;
                });
        east.put(path("held"), "text");
        for (String key : List.of("deleted", "rewritten")) {
            east.put(path(key), "1");
            east.put(path(key), "2");
            east.send("DELETE", path(key), "");
        }
        east.put(path("rewritten"), "3");
        eventually(() -> assertThat(west.listVersions(bucket)).hasSize(7));
        List<String> before = west.listVersions(bucket);
        gateway.repair();
        east.restart();
        held.complete(FaultyGateway.LOST);
        awaitReplication();

        assertThat(west.listVersions(bucket)).containsAll(before).hasSize(8);
        run(0, "verify", "--bytes");
    }

    @Test
    void retryDoesNotBringBackADeletedObjectInAnotherStore() {
        gateway.intercept(
                request -> request.method().equals("PUT"), request -> FaultyGateway.error(403, "AccessDenied"));
        replicate("--s3 " + gateway.url(), "--no-existing");
        east.put(path("key"), "text");
        east.send("DELETE", path("key"), "");
        eventually(() -> assertThat(report()).contains("\"failed\""));
        gateway.repair();
        awaitReplication();
        assertThat(west.get(path("key")).status()).isEqualTo(404);
    }

    @Test
    void bucketDoesNotConfirmVersionsToItself() {
        replicate("--flare " + east.url, "--no-check");
        String version = east.put(path("key"), "text");
        eventually(() -> assertThat(report()).contains("the source bucket itself"));
        assertThat(east.status(version)).isEqualTo("PENDING");
        assertThat(run(1, "verify", "")).contains("the source bucket itself");
    }

    @Test
    void anotherStoreGetsAVersionThatBecomesCurrentAgain() {
        east.put(path("key"), "1");
        String second = east.put(path("key"), "2");
        String marker =
                east.send("DELETE", path("key"), "").header("x-amz-version-id").orElseThrow();
        replicate("--s3 " + west.url, "");
        awaitReplication();
        east.send("DELETE", path("key") + "?versionId=" + marker, "");
        eventually(() -> assertThat(west.get(path("key")).text()).isEqualTo("2"));
        east.send("DELETE", second, "");
        eventually(() -> assertThat(west.get(path("key")).text()).isEqualTo("1"));
        assertThat(west.listVersions(bucket)).hasSize(2);
    }

    @Test
    void anotherStoreGetsADeleteMarkerThatBecomesCurrentAgain() {
        replicate("--s3 " + west.url, "--no-existing");
        east.send("DELETE", path("key"), "");
        String version = east.put(path("key"), "text");
        awaitReplication();
        east.send("DELETE", version, "");
        awaitReplication();
        assertThat(west.get(path("key")).status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--flare", "--s3"})
    void conflictingRetentionFailsAndChangesNothing(String kind) {
        String retention =
                "<Retention><Mode>%s</Mode><RetainUntilDate>%d-01-01T00:00:00Z</RetainUntilDate></Retention>";
        String version = east.put(path("key"), "text");
        replicate(kind + " " + west.url, "");
        awaitReplication();
        west.send("PUT", path("key") + "?retention", retention.formatted("COMPLIANCE", 2080));
        east.send("PUT", version + "&retention", retention.formatted("GOVERNANCE", 2090));
        eventually(() -> assertThat(east.status(version)).isEqualTo("FAILED"));
        assertThat(west.get(path("key") + "?retention").text()).contains("COMPLIANCE", "2080");
    }

    @Test
    void twoDirectionsWithS3TargetsDoNotLoopButSendARestoredCopy() {
        replicate("--s3 " + west.url, "");
        addTarget(west, bucket, "--s3 " + east.url);
        west.run(0, "replication add " + bucket + " " + bucket);
        east.put(path("key"), "text");
        awaitReplication();
        west.run(0, "replication wait " + bucket);
        assertThat(east.listVersions(bucket)).hasSize(1);

        String copy = path("key") + "?versionId=" + west.header(path("key"), "x-amz-version-id");
        east.put(path("key"), "newer");
        awaitReplication();
        west.put(path("key"), "", "x-amz-copy-source", copy);
        west.run(0, "replication wait " + bucket);
        assertThat(east.get(path("key")).text()).isEqualTo("text");
    }

    @Test
    void scanRepairsAnOverflowOfTheLog() {
        replicate("--flare " + west.url, "--no-existing --version-deletes");
        addTarget(west, bucket, "--flare " + east.url);
        west.run(0, "replication add " + bucket + " " + bucket);
        String replica = west.put(path("replica"), "text");
        west.run(0, "replication wait " + bucket);
        run(0, "pause", "");
        east.tag(replica, "lost");
        String first = east.put(path("first"), "text");
        IntStream.range(0, 900)
                .parallel()
                .forEach(i -> east.put(path("key-" + i), "text", "x-amz-meta-padding", "x".repeat(1900)));
        eventually(() -> assertThat(report()).contains("overflowed"));
        assertThat(east.status(first)).isEqualTo("PENDING");
        assertThat(east.admin("/admin/doctor")).contains("overflowed");
        assertThat(run(1, "wait", "")).contains("paused");
        run(0, "resume", "");
        requireSameVersions();
        assertThat(run(0, "status", "")).contains("synced", "does not repeat deletions");
    }

    @Test
    void scansAKeyWithMoreVersionsThanOneBatch() {
        east.put(path("a"), "text");
        east.put(path("long/child"), "text");
        IntStream.range(0, 1200).parallel().forEach(i -> east.put(path("long"), "text" + i));
        replicate("--flare " + west.url, "");
        requireSameVersions();
        assertThat(run(0, "verify", "").replace(",", "")).contains("1202 versions compared");
    }

    @Test
    void sendsTheHistoryOfABusyKeyAheadOfTheScan() {
        String old = east.put(path("busy"), "old");
        CompletableFuture<Boolean> release = gateway.hold(request ->
                request.query().contains("max-keys=500") && !request.query().contains("flare-check"));
        replicate("--flare " + gateway.url(), "--no-check");
        for (int writes = 0; !west.get(old).isSuccess(); writes++) {
            assertThat(writes).isLessThan(5000);
            east.put(path("busy"), "new");
        }
        release.complete(true);
        requireSameVersions();
    }

    @Test
    void hangingTargetDoesNotDelayAnotherOne() {
        CompletableFuture<Boolean> release =
                gateway.hold(request -> request.method().equals("PUT"));
        replicate("--flare " + gateway.url(), "");
        addTarget(east, "direct", "--flare " + west.url);
        run(0, "add", "direct");
        IntStream.range(0, 100).forEach(i -> east.put(path("key-" + i), "text"));
        run(0, "wait", "direct --timeout 30s");
        assertThat(west.listVersions(bucket)).hasSize(100);
        eventually(() -> assertThat(gateway.count("PUT")).isEqualTo(TargetPool.MAX_THREADS));
        release.complete(true);
    }

    @Test
    void lifecycleWaitsForUnsentVersionsAndIsNotReplicated() {
        replicate("--flare " + west.url, "--no-existing --version-deletes");
        run(0, "pause", "");
        east.createBucket("control");
        for (String name : List.of(bucket, "control")) {
            east.put("/" + name + "/key", "text");
            east.send("PUT", "/" + name + "?lifecycle", """
                    <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration>
                    <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>
                    </Rule></LifecycleConfiguration>""");
        }
        eventually(() -> assertThat(east.listVersions("control")).isEmpty());
        assertThat(east.get(path("key")).text()).isEqualTo("text");
        run(0, "resume", "");
        eventually(() -> assertThat(east.listVersions(bucket)).isEmpty());
        awaitReplication();
        assertThat(west.get(path("key")).text()).isEqualTo("text");
    }

    @Test
    void resyncDoesNotSendTheMarkerOfALifecycleRule() {
        replicate("--flare " + west.url, "");
        east.put(path("key"), "text");
        expire("key");
        run(0, "resync", "");
        awaitReplication();
        assertThat(west.get(path("key")).text()).isEqualTo("text");
        run(0, "verify", "");
    }

    @Test
    void markerOfALifecycleRuleDoesNotKeepAVersionFromAnotherStore() {
        String version = east.put(path("key"), "text");
        replicate("--s3 " + west.url, "--no-existing");
        expire("key");
        east.tag(version, "new");
        awaitReplication();
        assertThat(west.get(path("key")).text()).isEqualTo("text");
    }

    @Test
    void verifyReportsARestoredObjectThatIsStillDeletedAtTheDestination() {
        replicate("--flare " + west.url, "--no-existing");
        east.put(path("key"), "text");
        String marker =
                east.send("DELETE", path("key"), "").header("x-amz-version-id").orElseThrow();
        awaitReplication();
        east.send("DELETE", path("key") + "?versionId=" + marker, "");
        awaitReplication();
        assertThat(run(1, "verify", "--ignore-extra")).contains("is current at the destination", "delete it there too");
    }

    @Test
    void sendsNoReplicaWritesToAStoreThatIsNotFlare() {
        gateway.intercept(
                request -> request.query().startsWith("versions&"),
                request -> new RemoteResponse(
                        200,
                        FaultyGateway.LOST.headers(),
                        gateway.forward(request).body()));
        replicate("--flare " + gateway.url(), "--no-check --no-existing");
        east.put(path("key"), "text");
        eventually(() -> assertThat(report()).contains("--s3"));
        assertThat(run(1, "add", bucket)).contains("--s3");
        assertThat(east.run(1, "target test " + bucket)).contains("--s3");
        assertThat(gateway.count("PUT")).isZero();
    }

    @Test
    void customerEncryptedVersionFailsUntilItIsDeleted() {
        replicate("--flare " + west.url, "");
        byte[] key = new byte[32];
        String prefix = "x-amz-server-side-encryption-customer-";
        String version = east.put(
                path("key"),
                "text",
                "x-forwarded-for",
                "127.0.0.2",
                "x-forwarded-proto",
                "https",
                prefix + "algorithm",
                "AES256",
                prefix + "key",
                Base64.getEncoder().encodeToString(key),
                prefix + "key-md5",
                Base64.getEncoder().encodeToString(Hashes.md5().digest(key)));
        eventually(() -> assertThat(report()).contains("SSE-C"));
        run(0, "wait", "--ignore-failed --timeout 5s");
        assertThat(run(1, "verify", "")).contains("1 missing");
        east.send("DELETE", version, "");
        awaitReplication();
    }

    @Test
    void verifyFindsDifferentTagsAndBytes() {
        replicate("--flare " + gateway.url(), "");
        east.put(path("damaged"), "text");
        String tagged = east.put(path("tagged"), "text");
        awaitReplication();
        west.tag(tagged, "other");
        gateway.intercept(
                request -> request.method().equals("GET")
                        && request.path().endsWith("damaged")
                        && !request.query().contains("tagging"),
                request -> {
                    RemoteResponse response = gateway.forward(request);
                    response.body()[0]++;
                    return response;
                });
        assertThat(run(1, "verify", "")).contains("1 different", "The tags differ");
        assertThat(run(1, "verify", "--bytes")).contains("2 different", "The data differs");
        gateway.intercept(request -> true, request -> FaultyGateway.LOST);
        assertThat(run(1, "verify", "")).contains("the comparison failed");
    }

    @Test
    void largeVersionDoesNotHoldBackTheLogAndGetsTagsThatChangeDuringItsTransfer() {
        east.put(path("part"), "12345678".repeat(2 * 1024 * 1024));
        replicate("--flare " + west.url + " --rate 100MiB", "");
        east.putRepeated(path("large"), path("part"), 65);
        eventually(() -> assertThat(west.get("/" + bucket + "?uploads").text()).contains("<Key>large"));
        east.tag(path("large") + "?versionId=" + east.header(path("large"), "x-amz-version-id"), "later");
        String small = east.put(path("small"), "text");
        eventually(() -> assertThat(east.status(small)).isEqualTo("COMPLETED"));
        assertThat(east.status(path("large"))).isEqualTo("PENDING");
        run(0, "wait", "--timeout 5m");
        requireSameVersions();
    }

    private void expire(String key) {
        east.send(
                "PUT",
                "/" + bucket + "?lifecycle",
                "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>"
                        + "<Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>");
        eventually(() -> assertThat(east.get(path(key)).status()).isEqualTo(404));
    }
}
