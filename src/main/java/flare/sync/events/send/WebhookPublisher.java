package flare.sync.events.send;

import flare.model.FlareException;
import flare.sync.client.Proxies;
import flare.sync.targets.TargetOption;
import flare.sync.targets.TargetOptions;
import flare.sync.targets.TargetUrl;
import flare.util.io.RenewingHttpClient;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Posts each event in its own request. A 2xx status acknowledges the event. Redirects are never followed. */
final class WebhookPublisher implements Publisher {

    private static final Duration MAX_CONNECT_TIME = Duration.ofSeconds(10);

    private final TargetUrl url;
    private final Proxies proxies;
    private final Optional<String> authorization;
    private final RenewingHttpClient client;

    WebhookPublisher(TargetOptions options, Duration timeout, Proxies configured) {
        url = options.url();
        proxies = mayUseProxy(url) ? configured : new Proxies(Map.of());
        authorization = buildAuthorization(options);
        HttpClient.Builder builder = RenewingHttpClient.builderFor(url.origin())
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .proxy(proxies)
                .connectTimeout(Collections.min(List.of(timeout, MAX_CONNECT_TIME)));
        options.trust().ifPresent(builder::sslContext);
        client = new RenewingHttpClient(builder);
    }

    /** A name with an underscore is resolved locally, so NO_PROXY could not exclude it. */
    static boolean mayUseProxy(TargetUrl url) {
        return !url.authority().contains("_");
    }

    /**
     * Returns the Authorization header. As in MinIO, a token with a scheme, such as "Splunk TOKEN", is sent unchanged.
     */
    private static Optional<String> buildAuthorization(TargetOptions options) {
        if (options.has(TargetOption.USER)) {
            String pair = options.get(TargetOption.USER) + ":" + options.get(TargetOption.PASSWORD);
            return Optional.of("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
        }
        return options.find(TargetOption.AUTH_TOKEN).map(token -> token.contains(" ") ? token : "Bearer " + token);
    }

    @Override
    public void publish(List<PendingSend> sends) {
        try {
            URI uri = URI.create(url.scheme() + "://" + Hosts.toUriAuthority(url.server()) + url.path());
            sends.forEach(send -> post(uri, send));
        } catch (UnknownHostException e) {
            sends.forEach(send -> send.fail(e));
        }
    }

    private void post(URI uri, PendingSend send) {
        HttpRequest.Builder request = proxies.newRequest(uri)
                .header("Content-Type", "application/json")
                .header("User-Agent", "Flare")
                .header(EventMessage.ID_HEADER, send.message().id())
                .POST(HttpRequest.BodyPublishers.ofByteArray(send.message().body()));
        authorization.ifPresent(value -> request.header("Authorization", value));
        exchange(request.build(), send, true);
    }

    /**
     * Sends the request, and repeats it once if the connection breaks. The receiver may have closed a pooled connection
     * just as it was reused, and the JDK does not repeat a POST.
     */
    private void exchange(HttpRequest request, PendingSend send, boolean mayRepeat) {
        CompletableFuture<Integer> status = client.sendForStatus(request);
        send.onTimeout(() -> status.cancel(true));
        var _ = status.whenComplete((code, failure) -> {
            if (failure == null) {
                complete(send, code);
            } else if (mayRepeat
                    && !send.result().isDone()
                    && !(FlareException.unwrap(failure) instanceof ConnectException)) {
                exchange(request, send, false);
            } else {
                send.fail(failure);
            }
        });
    }

    private static void complete(PendingSend send, int status) {
        if (status / 100 == 2) {
            send.acknowledge();
        } else {
            send.fail(new SendException("the webhook responded with status " + status
                    + (status / 100 == 3 ? ". Redirects are not followed, so configure the final URL" : "")));
        }
    }

    @Override
    public boolean isUsable() {
        return true;
    }

    @Override
    public void close() {
        client.close();
    }
}
