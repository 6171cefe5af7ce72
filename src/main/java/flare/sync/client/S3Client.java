package flare.sync.client;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import flare.model.replica.Replica;
import flare.model.text.Durations;
import flare.util.io.RenewingHttpClient;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/**
 * Sends signed requests to one S3 endpoint. It is thread-safe. It never follows redirects, but uses the region that
 * the server asks for. A response is a success only if it is the {@link ExpectedResponse}. All failures are thrown as
 * {@link RemoteException}.
 */
public final class S3Client {

    private static final String DEFAULT_REGION = "us-east-1";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** The limit on a successful GET response that is read into memory, such as a listing. */
    private static final int MAX_DOCUMENT_BYTES = 32 * 1024 * 1024;

    /** The limit on all other responses. It is low because many threads may read one at the same time. */
    private static final int MAX_RESULT_BYTES = 1024 * 1024;

    private static final int MAX_MESSAGE_LENGTH = 500;

    public record Credentials(AccessKeyId accessKey, SecretKey secretKey, Optional<SessionToken> token) {

        public Credentials(AccessKeyId accessKey, SecretKey secretKey) {
            this(accessKey, secretKey, Optional.empty());
        }

        public boolean hasSameKeysAs(Credentials other) {
            return accessKey.equals(other.accessKey) && secretKey.isSameAs(other.secretKey);
        }

        private Signer signer(String region) {
            Signer signer = new Signer(accessKey, secretKey, region);
            return token.map(value -> value.addTo(signer)).orElse(signer);
        }
    }

    /**
     * @param credentials empty to send unsigned requests
     * @param trust the trusted certificates, or empty for those of the JVM
     * @param virtualHosts true to name the bucket in the host instead of the path
     */
    public record Connection(
            Endpoint endpoint,
            Optional<Credentials> credentials,
            Optional<SSLContext> trust,
            boolean virtualHosts,
            Proxies proxies) {

        public Connection {
            if (virtualHosts && !endpoint.allowsVirtualHosts()) {
                throw new IllegalArgumentException(
                        "Virtual hosts need a URL with a host name, but the URL is " + endpoint);
            }
        }

        /** Uses path-style addressing and ignores the proxy environment variables. */
        public Connection(Endpoint endpoint, Optional<Credentials> credentials, Optional<SSLContext> trust) {
            this(endpoint, credentials, trust, false, new Proxies(Map.of()));
        }
    }

    /** A successful response whose body has not been read yet. The caller must close the body. */
    public record Download(int status, HttpHeaders headers, ByteStream body) {}

    private final Connection connection;
    private final RetryPolicy retries;
    private final Clock clock;
    private final RenewingHttpClient http;
    private final String server;
    private final Routes routes;

    public S3Client(Connection connection, RetryPolicy retries, Clock clock) {
        this(connection, DEFAULT_REGION, retries, clock);
    }

    /** @param region the region to sign for, until the server asks for another one */
    public S3Client(Connection connection, String region, RetryPolicy retries, Clock clock) {
        this.routes = new Routes(connection.endpoint(), region, connection.virtualHosts());
        this.connection = connection;
        this.retries = retries;
        this.clock = clock;
        this.server = connection.endpoint().toString();
        HttpClient.Builder builder = RenewingHttpClient.builderFor(server)
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(connection.proxies())
                .connectTimeout(CONNECT_TIMEOUT);
        connection.trust().ifPresent(builder::sslContext);
        if (connection.endpoint().scheme().equals("http")) {
            // Without TLS, the client's tasks only pass buffers on. A thread pool would cost more than the tasks.
            builder.executor(Runnable::run);
        }
        this.http = new RenewingHttpClient(builder);
    }

    public Endpoint endpoint() {
        return connection.endpoint();
    }

    /** Returns the region that requests for the bucket are signed for. */
    public String region(String bucket) {
        return routes.choose(RemoteRequest.bucket("GET", bucket)).region();
    }

    public Optional<Credentials> credentials() {
        return connection.credentials();
    }

    public RetryPolicy retries() {
        return retries;
    }

    /** Sends a request, and repeats it after transient failures. Throws unless the response is a success. */
    public RemoteResponse send(RemoteRequest request) {
        return retries.call(() -> requireSuccess(sendOnce(request)));
    }

    /** Like {@link #send}, but returns an error response unless the error is transient. */
    public RemoteResponse query(RemoteRequest request) {
        return retries.call(() -> {
            RemoteResponse response = sendOnce(request);
            return response.isSuccess() || !failure(response).isTransient() ? response : requireSuccess(response);
        });
    }

    /** Like {@link #query}, but also returns a web page, for an address that may lead to a console or a proxy. */
    public RemoteResponse probe(RemoteRequest request) {
        RemoteResponse response = retries.call(() -> sendOnce(request));
        return isRetryable(response) ? query(request) : response;
    }

    /** Returns true for a transient error, but not for a web page with a 2xx status. */
    public boolean isRetryable(RemoteResponse response) {
        return !response.isSuccess()
                && failure(response).isTransient()
                && (response.status() / 100 != 2 || response.rootName().equals("Error"));
    }

    /** Sends a request without retries, and returns the response regardless of its status. */
    public RemoteResponse sendOnce(RemoteRequest request) {
        Routes.Route route = routes.choose(request);
        RemoteResponse response = read(request, exchange(request, route));
        return routes.learn(request, route, response)
                ? read(request, exchange(request, routes.choose(request)))
                : response;
    }

    /** Requests an object, or a file from MinIO's admin API, without retries, and streams its data. */
    public Download download(RemoteRequest request) {
        HttpResponse<ByteStream> response = exchange(request, routes.choose(request));
        boolean isExpected = request.path().startsWith(RemoteRequest.MINIO_ADMIN_PATH)
                || ExpectedResponse.describesObject(response.headers());
        if (response.statusCode() / 100 != 2 || !isExpected) {
            throw failure(read(request, response));
        }
        return new Download(response.statusCode(), response.headers(), response.body());
    }

    /**
     * Streams a request body without retries. If the stream throws, the server receives an incomplete request, and this
     * method throws the same exception.
     *
     * @param length the exact, positive number of bytes in the stream
     */
    public RemoteResponse upload(RemoteRequest request, Payload payload, ByteStream content, long length) {
        RequestBody body = new RequestBody(length, server, retries.stallTimeout());
        CompletableFuture<HttpResponse<ByteStream>> response = start(sign(request, routes.choose(request), payload)
                .method(request.method(), body)
                .build());
        var _ = response.whenComplete((result, failure) -> body.cancel());
        try {
            body.send(content);
            return requireSuccess(read(request, await(response)));
        } catch (RuntimeException e) {
            body.abort(e);
            abandon(response);
            throw e;
        }
    }

    public RemoteResponse requireSuccess(RemoteResponse response) {
        if (!response.isSuccess()) {
            throw failure(response);
        }
        return response;
    }

    /** Converts an error response. The response to a HEAD request has no body, and therefore no error code. */
    public RemoteException failure(RemoteResponse response) {
        String code = response.findErrorField("Code").orElse("");
        String message = response.findErrorField("Message").orElse("");
        String detail = switch (response.status() / 100) {
            case 2 -> code.isEmpty() ? " without the expected S3 response" : "";
            case 3 -> describeRedirect(response);
            default -> "";
        };
        String description = (response.status() + " " + code).strip()
                + detail
                + (code.isEmpty() ? describeProxy() : "")
                + (message.isEmpty() ? "" : ": " + message);
        return RemoteException.response(
                server,
                response.status(),
                code,
                description.substring(0, Math.min(description.length(), MAX_MESSAGE_LENGTH)));
    }

    private static String describeRedirect(RemoteResponse response) {
        return Routes.findRegion(response)
                        .map(region -> " for the region " + region)
                        .orElse("")
                + response.findErrorField("Endpoint")
                        .map(host -> " to the endpoint " + host)
                        .orElse("");
    }

    private String describeProxy() {
        return connection.proxies().describe(URI.create(server));
    }

    /**
     * R2 and Google Cloud Storage decompress a gzip object unless the request accepts that encoding. Only the repeated
     * request accepts it, because proxies would otherwise compress other objects. The header is unsigned, because both
     * stores rewrite it before they check the signature.
     */
    private HttpResponse<ByteStream> exchange(RemoteRequest request, Routes.Route route) {
        HttpRequest.Builder signed = sign(request, route, Payload.of(request.body()))
                .method(
                        request.method(),
                        request.body().length == 0
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofByteArray(request.body()))
                .timeout(retries.stallTimeout());
        HttpResponse<ByteStream> response = exchange(signed.build());
        if (!isDecompressed(response.headers()) || ExpectedResponse.of(request) != ExpectedResponse.OBJECT) {
            return response;
        }
        response.body().close();
        return exchange(signed.header("accept-encoding", "gzip").build());
    }

    private static boolean isDecompressed(HttpHeaders headers) {
        return headers.firstValue("etag").orElse("").startsWith("W/")
                || (headers.allValues("x-goog-stored-content-encoding").contains("gzip")
                        && headers.firstValue("content-encoding").isEmpty());
    }

    private HttpResponse<ByteStream> exchange(HttpRequest signed) {
        CompletableFuture<HttpResponse<ByteStream>> response = start(signed);
        try {
            return await(response);
        } catch (RuntimeException e) {
            abandon(response);
            throw e;
        }
    }

    /** Releases the connection of a request, even if its response has just arrived. */
    private static void abandon(CompletableFuture<HttpResponse<ByteStream>> response) {
        response.cancel(true);
        var _ = response.thenAccept(late -> Optional.ofNullable(late.body()).ifPresent(ByteStream::close));
    }

    /**
     * Starts the request unless the thread is interrupted. The caller waits with its own timeout, because the JDK's
     * timeouts run on the selector thread, which can fail.
     */
    private CompletableFuture<HttpResponse<ByteStream>> start(HttpRequest request) {
        if (Thread.currentThread().isInterrupted()) {
            throw RetryPolicy.cancelled();
        }
        return http.sendAsync(request, head -> new ResponseBody(server, retries.stallTimeout(), System::nanoTime));
    }

    private HttpRequest.Builder sign(RemoteRequest request, Routes.Route route, Payload payload) {
        Map<String, List<String>> headers = new HashMap<>();
        request.headers().forEach((name, value) -> headers.put(name, List.of(value)));
        headers.put("host", List.of(route.authority()));
        headers.put("x-amz-content-sha256", List.of(payload.text()));
        WireRequest unsigned = new WireRequest(request.method(), route.path(), request.query(), headers);
        WireRequest signed = connection
                .credentials()
                .map(keys -> keys.signer(route.region()).sign(unsigned, payload, clock.instant()))
                .orElse(unsigned);
        String target = route.path() + (request.query().isEmpty() ? "" : "?" + request.query());
        HttpRequest.Builder builder =
                connection.proxies().newRequest(URI.create(endpoint().scheme() + "://" + route.authority() + target));
        builder.header("user-agent", Replica.USER_AGENT);
        signed.headers().forEach((name, values) -> {
            if (!name.equals("host")) {
                builder.setHeader(name, values.get(0));
            }
        });
        return builder;
    }

    private HttpResponse<ByteStream> await(CompletableFuture<HttpResponse<ByteStream>> response) {
        try {
            HttpResponse<ByteStream> result =
                    response.get(retries.stallTimeout().toNanos(), TimeUnit.NANOSECONDS);
            // The JDK returns no body if a proxy rejects the credentials for a tunnel.
            if (result.body() == null) {
                throw RemoteException.connection(
                        server,
                        "Cannot connect to " + server + describeProxy() + ": the proxy returned " + result.statusCode()
                                + ". Check the proxy's user and password",
                        null);
            }
            return result;
        } catch (ExecutionException e) {
            throw connectionFailure(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw stalled(server, retries.stallTimeout());
        } catch (InterruptedException e) {
            throw RetryPolicy.cancelled();
        }
    }

    private RemoteResponse read(RemoteRequest request, HttpResponse<ByteStream> response) {
        boolean isDocument = request.method().equals("GET") && response.statusCode() / 100 == 2;
        int maxBytes = isDocument ? MAX_DOCUMENT_BYTES : MAX_RESULT_BYTES;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ByteStream body = response.body()) {
            for (ByteBuffer buffer = body.next(); buffer != null; buffer = body.next()) {
                if (bytes.size() + buffer.remaining() > maxBytes) {
                    throw new RemoteException(
                            response.statusCode(),
                            "",
                            server + " returned a document of more than " + maxBytes + " bytes");
                }
                byte[] piece = new byte[buffer.remaining()];
                buffer.get(piece);
                bytes.writeBytes(piece);
            }
        }
        RemoteResponse result = new RemoteResponse(response.statusCode(), response.headers(), bytes.toByteArray());
        boolean isSuccess = result.isSuccess() && ExpectedResponse.of(request).isMetBy(request, result);
        return new RemoteResponse(result.status(), result.headers(), result.body(), isSuccess);
    }

    private RemoteException connectionFailure(Throwable failure) {
        if (failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException) {
            return RemoteException.connection(server, "Cannot connect to " + server + describeProxy(), failure);
        }
        if (failure instanceof HttpTimeoutException) {
            return stalled(server, retries.stallTimeout());
        }
        return RemoteException.connection(
                server, "The connection to " + server + describeProxy() + " failed: " + failure.getMessage(), failure);
    }

    static RemoteException stalled(String server, Duration timeout) {
        return RemoteException.connection(
                server, "The connection to " + server + " made no progress for " + Durations.format(timeout), null);
    }
}
