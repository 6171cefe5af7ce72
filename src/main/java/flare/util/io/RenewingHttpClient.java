package flare.util.io;

import flare.model.FlareException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that is recreated after it has failed. The JDK's client stops permanently after an error in its
 * selector thread, such as a failed thread start.
 */
public final class RenewingHttpClient {

    private static final Duration BODY_TIMEOUT = Duration.ofMillis(500);

    /** Part of the JDK's error for a 204 response that announces a body. The JDK does not report the status otherwise. */
    private static final String MALFORMED_204 = "with 204 response";

    private final Supplier<HttpClient> factory;
    private @Nullable HttpClient client;
    private boolean closed;

    /** Builds the client at the first request, because building starts a thread and may load the trust store. */
    public RenewingHttpClient(HttpClient.Builder builder) {
        this(builder::build);
    }

    RenewingHttpClient(Supplier<HttpClient> factory) {
        this.factory = factory;
    }

    /**
     * Returns a builder for a client that connects only to the server of this URL and follows no redirects. For plain
     * HTTP, the client does not load the security providers and trusted certificates, which would delay a command.
     */
    public static HttpClient.Builder builderFor(String url) {
        HttpClient.Builder builder = HttpClient.newBuilder();
        return url.startsWith("http://") ? builder.sslContext(new NoTls()).sslParameters(new SSLParameters()) : builder;
    }

    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, BodyHandler<T> handler) {
        return currentClient().sendAsync(request, handler);
    }

    /**
     * Returns the status of the response, even if its body is malformed or never ends. Waits briefly for the body, so
     * that the connection can be reused. Canceling the result closes the connection.
     */
    public CompletableFuture<Integer> sendForStatus(HttpRequest request) {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> exchange = sendAsync(request, head -> {
            status.complete(head.statusCode());
            return HttpResponse.BodySubscribers.discarding();
        });
        var _ = exchange.whenComplete((response, failure) -> {
            if (failure != null && FlareException.rootMessage(failure).contains(MALFORMED_204)) {
                status.complete(204);
            } else if (failure != null) {
                status.completeExceptionally(failure);
            }
        });
        CompletableFuture<Integer> result = status.thenCompose(code -> exchange.handle((response, failure) -> code)
                .completeOnTimeout(code, BODY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        var _ = result.whenComplete((code, failure) -> {
            if (!exchange.isDone()) {
                exchange.cancel(true);
            }
        });
        return result;
    }

    /** Begins an orderly shutdown and returns at once. Requests in flight are allowed to finish. */
    public synchronized void close() {
        closed = true;
        if (client != null) {
            client.shutdown();
        }
    }

    private synchronized HttpClient currentClient() {
        if (client == null || (client.isTerminated() && !closed)) {
            client = factory.get();
        }
        return client;
    }

    /** A placeholder without an implementation. Any attempt to use it for a connection fails. */
    private static final class NoTls extends SSLContext {

        NoTls() {
            super(null, null, "none");
        }
    }
}
