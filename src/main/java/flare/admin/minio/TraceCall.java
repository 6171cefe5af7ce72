package flare.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.admin.ClusterTrace;
import flare.admin.json.TracePage;
import flare.http.server.EndlessResponse;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.PercentCode;
import flare.telemetry.audit.TraceFilter;
import flare.util.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Streams the S3 requests of all machines for {@code mc admin trace}. Flare has none of MinIO's other kinds of trace. */
final class TraceCall {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** The value of {@code madmin.TraceS3}. */
    private static final int TYPE_S3 = 4;

    /** One part of a duration in Go's notation, such as {@code 1m30.5s}. Parts below a millisecond are ignored. */
    private static final Pattern DURATION_PART = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)(ms|s|m|h)");

    private static final Map<String, Integer> UNIT_MILLIS = Map.of("ms", 1, "s", 1000, "m", 60_000, "h", 3_600_000);

    private final ClusterTrace trace;

    TraceCall(ClusterTrace trace) {
        this.trace = trace;
    }

    CompletionStage<HttpResponse> stream(AdminRequest request) {
        if (!isTrue(request, "s3") && !isTrue(request, "all")) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED, "Flare traces only S3 requests. Omit --call, or use `flare trace`");
        }
        double minMillis = DURATION_PART
                .matcher(request.parameter("threshold").orElse(""))
                .results()
                .mapToDouble(part -> Double.parseDouble(part.group(1)) * UNIT_MILLIS.getOrDefault(part.group(2), 0))
                .sum();
        TraceFilter filter = new TraceFilter("", "", "", Math.round(minMillis));
        int minStatus = isTrue(request, "err") ? 400 : 0;
        UUID reader = UUID.randomUUID();
        Source<ByteString, ?> lines = Source.tick(Duration.ZERO, POLL_INTERVAL, reader)
                // Check the caller before each poll, so that a revoked key or permission ends the stream.
                .mapAsync(1, id -> request.requireAdministrator().get().thenCompose(allowed -> trace.poll(id, filter)))
                .map(pages -> render(pages, minStatus));
        return trace.poll(reader, filter)
                .thenApply(started -> EndlessResponse.mark(HttpResponse.create())
                        .addHeader(RawHeader.create("X-Accel-Buffering", "no"))
                        .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_JSON, lines)));
    }

    private static boolean isTrue(AdminRequest request, String parameter) {
        return request.parameters(parameter).contains("true");
    }

    /** Always returns at least a space, because the server notices that a client has left only when it writes. */
    private static ByteString render(List<TracePage> pages, int minStatus) {
        return ByteString.fromString(pages.stream()
                .flatMap(page -> page.records().stream()
                        .filter(record -> record.path("status").asInt() >= minStatus)
                        .map(record -> translate(page.machine(), record) + "\n"))
                .collect(Collectors.joining("", " ", "")));
    }

    private static ObjectNode translate(String machine, JsonNode record) {
        String time = record.path("time").asText();
        long nanos = TimeUnit.MILLISECONDS.toNanos(record.path("millis").asLong());
        // The client prints the path as it is, so control characters must be encoded.
        String path = "/" + record.path("bucket").asText()
                + (record.has("key")
                        ? "/" + PercentCode.encodePath(record.path("key").asText())
                        : "");
        ObjectNode info = Json.mapper()
                .createObjectNode()
                .put("type", TYPE_S3)
                .put("nodename", machine)
                .put("funcname", "s3." + record.path("operation").asText())
                .put("time", time)
                .put("path", path)
                .put("dur", nanos);
        ObjectNode http = info.putObject("http");
        http.putObject("request")
                .put("time", time)
                .put("proto", "HTTP/1.1")
                .put("method", record.path("method").asText())
                .put("path", path)
                .put("client", record.path("remote").asText());
        http.putObject("response")
                .put("time", Instant.parse(time).plusNanos(nanos).toString())
                .put("statuscode", record.path("status").asInt());
        http.putObject("stats")
                .put("inputbytes", record.path("bytesIn").asLong())
                .put("outputbytes", record.path("bytesOut").asLong())
                .put("latency", nanos)
                .put(
                        "timetofirstbyte",
                        nanos
                                - TimeUnit.MILLISECONDS.toNanos(
                                        record.path("sendMillis").asLong()));
        return info;
    }
}
