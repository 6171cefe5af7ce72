package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.http.Headers;
import flare.http.RawTarget;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.object.ObjectService;
import flare.object.Requests;
import flare.s3.wire.KeepAliveResponses;
import flare.s3.wire.RequestInfo;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Request;
import flare.s3.wire.S3Xml;
import flare.telemetry.FinishedRequest;
import flare.telemetry.audit.AuditEntry;
import flare.util.xml.XmlElement;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class KeepAliveResponsesTest {

    private static final ActorSystem system = ActorSystem.create("keep-alive");
    private static final S3Request REQUEST = new S3Request(
            new RequestInfo(
                    "id",
                    "host",
                    "POST",
                    "/object/key?uploadId=1",
                    Headers.of(Map.<String, String>of()),
                    Optional.empty(),
                    AuditEntry.NONE),
            new flare.model.Origin(InetAddress.getLoopbackAddress(), false),
            Instant.EPOCH,
            "POST",
            RawTarget.parse("/object/key?uploadId=1"),
            Headers.of(Map.of()),
            Optional.empty());

    private final KeepAliveResponses responses = new KeepAliveResponses(
            Duration.ofMillis(30), SystemMaterializer.get(system).materializer());
    private final CompletableFuture<HttpResponse> work = new CompletableFuture<>();
    private final CompletableFuture<List<HttpHeader>> earlyHeaders =
            CompletableFuture.completedFuture(List.of(RawHeader.create("x-early", "1")));

    @AfterAll
    static void stop() {
        system.terminate();
    }

    private static HttpResponse done() {
        return Responses.xml(200, S3Xml.location("eu-west-1"));
    }

    private HttpResponse response() throws Exception {
        return responses
                .respond(REQUEST, work, () -> earlyHeaders)
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    @Test
    void fastOperationKeepsItsOwnStatus() throws Exception {
        work.complete(done());
        assertThat(response().entity().isStrict()).isTrue();
        CompletableFuture<HttpResponse> assertError = new CompletableFuture<>();
        assertError.completeExceptionally(new FlareException(Fault.NO_SUCH_UPLOAD, "gone"));
        assertThat(responses.respond(REQUEST, assertError, () -> earlyHeaders).toCompletableFuture())
                .isCompletedExceptionally();
    }

    @Test
    void sendsWhiteSpaceUntilDocumentIsReady() throws Exception {
        HttpResponse begun = response();
        assertThat(begun.status().intValue()).isEqualTo(200);
        assertThat(begun.getHeader("x-early")).isPresent();
        List<String> pieces = pieces(begun, () -> work.complete(done()));
        assertThat(pieces.get(0)).startsWith("<?xml").endsWith("?>");
        assertThat(pieces.get(1)).isBlank();
        assertThat(pieces.get(2)).isBlank();
        String document = String.join("", pieces);
        assertThat(document).endsWith(">eu-west-1</LocationConstraint>").containsOnlyOnce("<?xml");
        assertThat(XmlElement.parse(document.getBytes(java.nio.charset.StandardCharsets.UTF_8), "LocationConstraint")
                        .text())
                .isEqualTo("eu-west-1");
    }

    @Test
    void reportsLateErrorInBody() throws Exception {
        HttpResponse begun = response();
        List<String> pieces =
                pieces(begun, () -> work.completeExceptionally(new FlareException(Fault.NO_SUCH_UPLOAD, "it is gone")));
        assertThat(String.join("", pieces))
                .contains(
                        "<Code>NoSuchUpload</Code>",
                        "<Message>it is gone</Message>",
                        "<RequestId>id</RequestId>",
                        "<HostId>host</HostId>")
                .containsOnlyOnce("<?xml");
    }

    @Test
    void recordsResponseThatClientAbandoned() throws Exception {
        try (TestPort port = new TestPort()) {
            port.send("PUT", "/object/source", "bytes");
            CompletableFuture<ObjectService.Copied> copy = new CompletableFuture<>();
            port.objects.copies = Optional.of(copy);
            RawClient impatient = port.connect()
                    .send(RawClient.head("PUT /object/copy", "Content-Length: 0", "x-amz-copy-source: /object/source"));
            Awaitility.await().until(() -> port.objects.copyCalls.get() == 1);
            int others = port.server.openConnections() - 1;
            impatient.reset();
            Awaitility.await().until(() -> port.server.openConnections() == others);
            copy.completeExceptionally(new FlareException(Fault.NO_SUCH_KEY, "gone"));
            Awaitility.await()
                    .untilAsserted(() -> assertThat(port.finished)
                            .filteredOn(request -> request.operation().equals("CopyObject"))
                            .extracting(FinishedRequest::status)
                            .containsExactly(499));
        }
    }

    @Test
    void slowCopyKeepsItsConnection() throws Exception {
        try (TestPort port =
                new TestPort(EndpointAccess.open(Clock.systemUTC()), "flare.http.long-answer-after = 50ms")) {
            port.send("PUT", "/object/source", "bytes");
            ObjectInfo source = port.objects
                    .head(Requests.current(new BucketName("object"), ObjectKey.of("source")))
                    .toCompletableFuture()
                    .join();
            CompletableFuture<ObjectService.Copied> copy = new CompletableFuture<>();
            port.objects.copies = Optional.of(copy);
            port.kit
                    .system()
                    .scheduler()
                    .scheduleOnce(
                            Duration.ofMillis(400),
                            () -> copy.complete(new ObjectService.Copied(source, source)),
                            port.kit.system().executionContext());
            java.net.http.HttpResponse<String> response =
                    port.send("PUT", "/object/copy", "", "x-amz-copy-source", "/object/source");
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body()).contains("?>", "\n").contains("<CopyObjectResult");

            port.objects.copies =
                    Optional.of(CompletableFuture.failedFuture(new FlareException(Fault.NO_SUCH_KEY, "gone")));
            assertThat(port.send("PUT", "/object/copy", "", "x-amz-copy-source", "/object/source")
                            .statusCode())
                    .as("known in time")
                    .isEqualTo(404);
        }
    }

    /** Collects the response chunks, and finishes the operation after the first white space. */
    private static List<String> pieces(HttpResponse response, Runnable end) throws Exception {
        int[] seen = new int[1];
        return response.entity()
                .getDataBytes()
                .map(piece -> {
                    if (++seen[0] == 3) {
                        end.run();
                    }
                    return piece.utf8String();
                })
                .runWith(Sink.seq(), SystemMaterializer.get(system).materializer())
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }
}
