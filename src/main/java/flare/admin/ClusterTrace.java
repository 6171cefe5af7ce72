package flare.admin;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.json.TracePage;
import flare.http.token.ClusterSecret;
import flare.model.PercentCode;
import flare.telemetry.audit.RequestTrace;
import flare.telemetry.audit.TraceFilter;
import flare.util.Json;
import flare.util.Stages;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Polls the {@link RequestTrace} of every API process that has a live session. */
public record ClusterTrace(RequestTrace local, OtherProcesses others, ClusterSecret secret) {
    public static final String PATH = "/admin/trace";
    public static final String PEER_PATH = PATH + "/peer";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** {@link ClusterSecret#wrap} accepts only multiples of this length. */
    private static final int BLOCK_BYTES = 8;

    /** A page for another process. It is encrypted, because the admin port may use plain HTTP. */
    public record EncryptedPage(String base64) {}

    public CompletionStage<List<TracePage>> poll(UUID id, TraceFilter filter) {
        RequestTrace.Page own = local.poll(id, filter);
        return others.list()
                .thenCompose(urls -> pollOthers(own, urls, PEER_PATH + query(id, filter)))
                .exceptionally(failure -> List.of(toJson("local", own), missing("other machines", failure)));
    }

    public EncryptedPage pollForPeer(UUID id, TraceFilter filter) {
        byte[] json = Json.bytes(local.poll(id, filter));
        byte[] padded = Arrays.copyOf(json, (json.length / BLOCK_BYTES + 1) * BLOCK_BYTES);
        Arrays.fill(padded, json.length, padded.length, (byte) ' ');
        return new EncryptedPage(Base64.getEncoder().encodeToString(secret.wrap(padded)));
    }

    private CompletionStage<List<TracePage>> pollOthers(RequestTrace.Page own, Map<UUID, URI> urls, String target) {
        URI self = urls.remove(others.self());
        List<CompletableFuture<TracePage>> pages = new ArrayList<>();
        pages.add(CompletableFuture.completedFuture(toJson(self == null ? "local" : self.getAuthority(), own)));
        urls.forEach((process, url) -> pages.add(others.post(process, url, target, TIMEOUT)
                .thenApply(json -> toJson(url.getAuthority(), decrypt(json)))
                .exceptionally(failure -> missing(url.getAuthority(), failure))));
        return Stages.all(pages);
    }

    /** Returns the query that names a reader and its filter. */
    public static String query(UUID id, TraceFilter filter) {
        return "?reader=" + id + "&bucket=" + PercentCode.encodeQuery(filter.bucket()) + "&user="
                + PercentCode.encodeQuery(filter.user()) + "&status=" + filter.status() + "&min-millis="
                + filter.minMillis();
    }

    private RequestTrace.Page decrypt(byte[] json) {
        byte[] plain = secret.unwrap(Base64.getDecoder()
                        .decode(parse(json, EncryptedPage.class).base64()))
                .orElseThrow(() -> new IllegalStateException("it has a different cluster secret"));
        return parse(plain, RequestTrace.Page.class);
    }

    private static TracePage toJson(String machine, RequestTrace.Page page) {
        List<JsonNode> records = page.records().stream()
                .map(record -> parse(record.getBytes(StandardCharsets.US_ASCII), JsonNode.class))
                .toList();
        return new TracePage(machine, records, page.dropped(), page.started(), null);
    }

    private static TracePage missing(String machine, Throwable failure) {
        return new TracePage(machine, List.of(), 0, false, PeerReports.describe(failure));
    }

    private static <T> T parse(byte[] json, Class<T> type) {
        return PeerCalls.parse(json, type, "a trace");
    }
}
