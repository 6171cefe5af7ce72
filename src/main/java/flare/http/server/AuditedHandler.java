package flare.http.server;

import flare.config.HttpSettings;
import flare.http.AuditAttribute;
import flare.http.ClientAddressResolver;
import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.model.Origin;
import flare.telemetry.audit.AuditApi;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import flare.telemetry.audit.AuditLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.io.Inet;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Writes exactly one audit line for each request to a port, when its response ends. It wraps the port's whole handler,
 * so a new route is audited without any code of its own.
 */
public final class AuditedHandler implements Function<HttpRequest, CompletionStage<HttpResponse>> {

    /** Pekko never runs a response body if the connection closes first, so the line cannot wait for it forever. */
    private static final Duration BODY_START_TIMEOUT = Duration.ofSeconds(10);

    private static final Pattern SCHEME_AND_AUTHORITY = Pattern.compile("^[^/]*://[^/]*");

    /** Carries the log to Pekko's handler of parse errors, which receives only the server settings. */
    private record LogOption(AuditLog log, AuditApi api) implements Inet.SocketOption {}

    private final AuditLog log;
    private final AuditApi api;
    private final ClientAddressResolver addresses;
    private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;

    private AuditedHandler(
            AuditLog log,
            AuditApi api,
            HttpSettings settings,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        this.log = log;
        this.api = api;
        this.addresses = new ClientAddressResolver(settings);
        this.handler = handler;
    }

    /** Returns the handler itself if the audit log is off. */
    public static Function<HttpRequest, CompletionStage<HttpResponse>> wrap(
            AuditLog log,
            AuditApi api,
            HttpSettings settings,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        return log.isOn() ? new AuditedHandler(log, api, settings, handler) : handler;
    }

    /** Returns settings with which {@link #beginUnreadable} can find the log. */
    public static ServerSettings install(ServerSettings settings, AuditLog log, AuditApi api) {
        if (!log.isOn()) {
            return settings;
        }
        List<Inet.SocketOption> options = new ArrayList<>();
        settings.getSocketOptions().forEach(options::add);
        options.add(new LogOption(log, api));
        return settings.withSocketOptions(options);
    }

    /** Returns the entry for a request that the HTTP parser has rejected. The caller must finish it. */
    public static AuditEntry beginUnreadable(ServerSettings settings, int status) {
        for (Inet.SocketOption option : settings.getSocketOptions()) {
            if (option instanceof LogOption carrier) {
                return carrier.log().begin(carrier.api()).set(AuditField.STATUS, status);
            }
        }
        return AuditEntry.NONE;
    }

    @Override
    public CompletionStage<HttpResponse> apply(HttpRequest request) {
        Headers headers = Headers.of(request.getHeaders());
        Origin peer = new Origin(
                request.getAttribute(AttributeKeys.remoteAddress)
                        .flatMap(RemoteAddress::getAddress)
                        .orElse(null),
                false);
        AuditEntry entry = log.begin(api)
                .set(
                        AuditField.REMOTE,
                        addresses.of(peer, request.protocol(), headers).toString())
                .set(AuditField.HOST, headers.first(GuardHeaders.HOST).orElse(""))
                .set(AuditField.USER_AGENT, headers.first("user-agent").orElse(""));
        return serve(entry, request, headers.first(GuardHeaders.RAW_TARGET).orElse(""), handler);
    }

    /** Runs the handler with the entry attached to the request, and finishes the entry when the response ends. */
    public static CompletionStage<HttpResponse> serve(
            AuditEntry entry,
            HttpRequest request,
            String target,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        long startedNanos = System.nanoTime();
        Runnable finish = () -> entry.set(AuditField.MILLIS, (System.nanoTime() - startedNanos) / 1_000_000)
                .finish();
        String[] parts = target.split("\\?", 2);
        entry.set(AuditField.METHOD, request.method().value())
                .set(AuditField.PATH, SCHEME_AND_AUTHORITY.matcher(parts[0]).replaceFirst(""))
                .set(AuditField.QUERY, parts.length == 2 ? parts[1] : "");
        return CompletableFuture.completedFuture(AuditAttribute.attach(request, entry))
                .thenCompose(handler)
                .thenApply(response -> finishAtEnd(entry, request, response, finish))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        entry.set(AuditField.STATUS, 500).setAborted();
                        finish.run();
                    }
                });
    }

    private static HttpResponse finishAtEnd(
            AuditEntry entry, HttpRequest request, HttpResponse response, Runnable finish) {
        entry.set(AuditField.STATUS, response.status().intValue());
        HttpEntity body = response.entity();
        if (hasClientLeft(request)) {
            entry.set(AuditField.BYTES_OUT, 0).setAborted();
        } else if (request.method().equals(HttpMethods.HEAD)
                || !response.status().allowsEntity()) {
            entry.set(AuditField.BYTES_OUT, 0);
        } else if (body instanceof HttpEntity.Chunked) {
            return response.withEntity(HttpEntities.createChunked(body.getContentType(), watch(body, entry, finish)));
        } else if (body instanceof HttpEntity.Default sized) {
            return response.withEntity(
                    HttpEntities.create(body.getContentType(), sized.getContentLength(), watch(body, entry, finish)));
        } else {
            body.getContentLengthOption().ifPresent(length -> entry.set(AuditField.BYTES_OUT, length));
        }
        finish.run();
        return response;
    }

    private static boolean hasClientLeft(HttpRequest request) {
        return request.getAttribute(HttpServer.CLIENT_LEFT)
                .filter(BooleanSupplier::getAsBoolean)
                .isPresent();
    }

    private static Source<ByteString, ?> watch(HttpEntity body, AuditEntry entry, Runnable finish) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        var _ = started.completeOnTimeout(false, BODY_START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(inTime -> {
                    if (!inTime) {
                        finish.run();
                    }
                });
        return body.getDataBytes()
                .via(new ResponseCompletion(sent -> {
                    if (sent < body.getContentLengthOption().orElse(0)) {
                        entry.setAborted();
                    }
                    entry.set(AuditField.BYTES_OUT, sent);
                    finish.run();
                }))
                .mapMaterializedValue(value -> started.complete(true));
    }
}
