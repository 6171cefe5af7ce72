package flare.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replication to S3 stores that lack a feature, or that change what they receive. */
@Tag("slow")
class OtherStoresTest extends TwoSitesFixture {
    @Test
    void overwritesAtAStoreThatRejectsQuotedEtags() {
        gateway.intercept(
                request -> request.headers().getOrDefault("if-match", "").startsWith("\""),
                request -> FaultyGateway.error(412, "PreconditionFailed"));
        replicate("--s3 " + gateway.url(), "--no-existing");
        east.put(path("key"), "first");
        east.put(path("key"), "second");
        awaitReplication();
        assertThat(west.get(path("key")).text()).isEqualTo("second");
    }

    @Test
    void namesTheOptionForAStoreWithoutConditionalWrites() {
        gateway.intercept(
                request -> request.headers().containsKey("if-none-match"),
                request -> FaultyGateway.error(501, "NotImplemented"));
        replicate("--s3 " + gateway.url(), "--no-existing");
        east.put(path("key"), "text");
        eventually(() -> assertThat(report()).contains("NotImplemented"));
        assertThat(report()).contains("--no-conditional-writes");
    }

    @Test
    void checksThatTheStoreCanEncrypt() {
        gateway.intercept(
                request -> request.headers().containsKey("x-amz-server-side-encryption"),
                request -> FaultyGateway.error(501, "NotImplemented"));
        east.run(0, "bucket set " + bucket + " encryption on");
        addTarget(east, bucket, "--s3 " + gateway.url());
        assertThat(run(1, "add", bucket)).contains("Cannot write encrypted objects");
        gateway.repair();
        run(0, "add", bucket);
        replicate("--flare " + west.url, "");
    }

    @Test
    void delayedDeletionThatIsPassedOnDoesNotHideALaterUpload() {
        west.put(path("key"), "old");
        addTarget(west, bucket, "--s3 " + east.url);
        west.run(0, "replication add " + bucket + " " + bucket);
        west.run(0, "replication wait " + bucket);
        replicate("--s3 " + gateway.url(), "--no-existing");
        // The upload waits at east, while the deletion arrives late at west and is sent back.
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        gateway.intercept(
                request -> request.path().equals(path("key")),
                request -> request.method().equals("PUT") || !release.isDone()
                        ? FaultyGateway.error(503, "SlowDown")
                        : gateway.forward(request));
        east.send("DELETE", path("key"), "");
        east.put(path("key"), "new");
        release.completeOnTimeout(true, 1, TimeUnit.SECONDS);
        eventually(() -> assertThat(west.get(path("key")).status()).isEqualTo(404));
        west.run(0, "replication wait " + bucket + " --ignore-failed");
        assertThat(east.get(path("key")).text()).isEqualTo("new");

        gateway.repair();
        eventually(() -> assertThat(west.get(path("key")).text()).isEqualTo("new"));
    }

    @Test
    void verifyReportsAChangedHeader() {
        gateway.intercept(
                request -> request.headers().containsKey("cache-control"),
                request -> gateway.forward(request.header("cache-control", "public")));
        east.put(path("key"), "text", "cache-control", "private", "x-amz-meta-name", "=?UTF-8?B?Sm9zw6k=?=");
        replicate("--s3 " + gateway.url(), "");
        awaitReplication();
        assertThat(run(1, "verify", ""))
                .contains("headers differ: cache-control")
                .doesNotContain("x-amz-meta");
    }
}
