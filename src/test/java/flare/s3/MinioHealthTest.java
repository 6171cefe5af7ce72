package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.http.GuardHeaders;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinioHealthTest {

    private static final int FROM_S3 = 403;
    private static final ActorSystem SYSTEM = ActorSystem.create("minio-health");

    private MinioHealth.Checks checks = new MinioHealth.Checks(this::pass, this::pass);

    @AfterAll
    static void stop() {
        var _ = SYSTEM.terminate();
    }

    @ParameterizedTest
    @CsvSource({"ready, 200", "cluster/read, 200", "cluster, 503", "cluster?maintenance=false, 503"})
    void onlyTheClusterCheckRequiresFreeSpace(String check, int whenFull) {
        String target = "/minio/health/" + check;
        assertThat(status(HttpRequest.GET("/"), target)).isEqualTo(200);
        assertThat(status(HttpRequest.HEAD("/"), target)).isEqualTo(200);

        checks = new MinioHealth.Checks(() -> CompletableFuture.completedFuture(List.of("full")), this::pass);
        assertThat(status(HttpRequest.GET("/"), target)).isEqualTo(whenFull);

        checks = new MinioHealth.Checks(this::fail, this::fail);
        assertThat(status(HttpRequest.GET("/"), target)).isEqualTo(503);
        assertThat(status(HttpRequest.GET("/"), "/minio/health/live")).isEqualTo(200);
    }

    @Test
    void doesNotPromiseThatMaintenanceIsSafe() {
        assertThat(status(HttpRequest.GET("/"), "/minio/health/cluster?maintenance=true"))
                .isEqualTo(501);
    }

    @Test
    void leavesRequestsForABucketNamedMinioToTheS3Endpoint() {
        HttpRequest signed = HttpRequest.GET("/").addHeader(RawHeader.create("Authorization", "AWS4-HMAC-SHA256"));

        assertThat(List.of(
                        status(signed, "/minio/health/live"),
                        status(HttpRequest.GET("/"), "/minio/health/live?X-Amz-Expires=1&X-Amz-Signature=0"),
                        status(HttpRequest.PUT("/"), "/minio/health/live"),
                        status(HttpRequest.GET("/"), "/minio/health/lively")))
                .containsOnly(FROM_S3);
    }

    private CompletionStage<List<String>> pass() {
        return CompletableFuture.completedFuture(List.of());
    }

    private CompletionStage<List<String>> fail() {
        return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    }

    private int status(HttpRequest request, String target) {
        MinioHealth health = new MinioHealth(
                passed ->
                        CompletableFuture.completedFuture(HttpResponse.create().withStatus(FROM_S3)),
                Optional.of(checks),
                new MinioHealth.Scrapes(CompletableFuture::new, false, (token, scrape) -> new CompletableFuture<>()),
                Materializer.matFromSystem(SYSTEM));
        return health.apply(request.addHeader(RawHeader.create(GuardHeaders.RAW_TARGET, target)))
                .toCompletableFuture()
                .join()
                .status()
                .intValue();
    }
}
