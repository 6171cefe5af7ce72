package flare.cli.common;

import flare.admin.json.ErrorBody;
import flare.util.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options shared by all commands that talk to a server, with methods that call it and print the responses. */
public final class AdminConnection {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /** The timeout for operations such as reclaim, which respond only when their work is done. */
    private static final Duration OPERATION_TIMEOUT = Duration.ofHours(1);

    private static final Pattern LOOPBACK =
            Pattern.compile("https?://(127\\.[0-9.]+|localhost|\\[::1])([:/]|$)", Pattern.CASE_INSENSITIVE);

    @Option(
            names = "--admin",
            paramLabel = "URL",
            defaultValue = "${env:FLARE_ADMIN:-http://127.0.0.1:${env:FLARE_ADMIN_PORT:-8001}}",
            description =
                    "URL of the admin API (default: FLARE_ADMIN, or 127.0.0.1 with FLARE_ADMIN_PORT or port 8001).")
    private String admin;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            defaultValue = "${env:FLARE_ADMIN_TOKEN}",
            description =
                    "Admin token, if the server requires one (default: FLARE_ADMIN_TOKEN, or for a local "
                            + "server the file admin-token in its data directory). Prefer the variable, because other users can see options in the process list.")
    private @Nullable String token;

    @Option(names = "--json", description = "Print the output as JSON.")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private String notFoundHint = "";
    private @Nullable AdminClient client;

    /** Sets a sentence that is added to the error message if the server responds with 404. */
    public void setNotFoundHint(String hint) {
        notFoundHint = hint;
        client = null;
    }

    private Optional<String> findToken() {
        return usesLocalToken()
                ? LocalToken.find(System.getenv("FLARE_DATA_DIR"))
                : Optional.ofNullable(token).filter(given -> !given.isEmpty());
    }

    /** The token of the local server is never sent to an address that the user has given for another machine. */
    private boolean usesLocalToken() {
        return (token == null || token.isEmpty()) && LOOPBACK.matcher(admin).lookingAt();
    }

    /** Returns true if the URL uses TLS or loopback, so that secrets may be sent to it. */
    public static boolean isPrivate(String url) {
        return url.toLowerCase(Locale.ROOT).startsWith("https:")
                || LOOPBACK.matcher(url).lookingAt();
    }

    public interface Printer<T> {
        void print(T body, PrintWriter out);
    }

    /** Sends a GET request and prints the response as text or JSON. */
    public <T> T get(String path, Class<T> type, Printer<T> printer) {
        return show(fetch(path), type, printer);
    }

    /** Sends a GET request and returns the raw JSON without printing it. */
    public byte[] fetch(String path) {
        return send(path, HttpRequest.newBuilder().GET().timeout(REQUEST_TIMEOUT));
    }

    /** Sends a GET request and returns the parsed response without printing it. */
    public <T> T fetch(String path, Class<T> type) {
        return fetch(path, type, REQUEST_TIMEOUT);
    }

    public <T> T fetch(String path, Class<T> type, Duration timeout) {
        return read(send(path, HttpRequest.newBuilder().GET().timeout(timeout)), type);
    }

    /** Returns a function that fetches paths without a progress line. */
    public <T> Function<String, T> poller(Class<T> type) {
        return path -> read(receive(path, HttpRequest.newBuilder().GET().timeout(REQUEST_TIMEOUT)), type);
    }

    /** Sends a POST request without a progress line, and returns the parsed response without printing it. */
    public <T> T postQuietly(String path, Class<T> type) {
        return read(receive(path, withBody("POST", Body.EMPTY).timeout(REQUEST_TIMEOUT)), type);
    }

    public <T> T post(String path, Class<T> type, Printer<T> printer) {
        return show(send(path, withBody("POST", Body.EMPTY).timeout(OPERATION_TIMEOUT)), type, printer);
    }

    /**
     * Sends a POST request for a slow operation and prints the result. The server sends status 200 before the operation
     * has finished, so this method also checks the body for an error.
     */
    public <T> T postAndWait(String path, Class<T> type, Printer<T> printer) {
        return postAndWait(path, Body.EMPTY, type, printer);
    }

    public <T> T postAndWait(String path, Body request, Class<T> type, Printer<T> printer) {
        return show(postAndWait(path, request), type, printer);
    }

    /** Sends a POST request for a slow operation, and returns the raw JSON without printing it. */
    public byte[] postAndWait(String path, Body request) {
        return sendAndWait("POST", path, request);
    }

    /** Works like {@link #postAndWait(String, Body)} for any method. */
    public byte[] sendAndWait(String method, String path, Body request) {
        byte[] body = send(path, withBody(method, request).timeout(OPERATION_TIMEOUT));
        String error = read(body, ErrorBody.class).error();
        if (error != null) {
            throw new CommandFailedException(error);
        }
        return body;
    }

    /** Sends a request with any method and an optional JSON body, and prints the response. */
    public <T> T request(String method, String path, Body body, Class<T> type, Printer<T> printer) {
        return show(send(path, withBody(method, body).timeout(REQUEST_TIMEOUT)), type, printer);
    }

    /** Reads a setting, puts it back with a change, and prints the response. Concurrent changes by others are kept. */
    public <T> T update(
            String readPath, String writePath, Class<T> type, Function<T, Body> change, Printer<T> printer) {
        byte[] response = receive(() -> client().update(
                        readPath,
                        HttpRequest.newBuilder().GET().timeout(REQUEST_TIMEOUT),
                        writePath,
                        current -> withBody("PUT", change.apply(read(current, type)))
                                .timeout(REQUEST_TIMEOUT)));
        return show(response, type, printer);
    }

    private static HttpRequest.Builder withBody(String method, Body body) {
        HttpRequest.Builder request = HttpRequest.newBuilder().method(method, BodyPublishers.ofByteArray(body.bytes));
        return body.bytes.length > 0 ? request.header("Content-Type", "application/json") : request;
    }

    public record Body(byte[] bytes) {

        public static final Body EMPTY = new Body(new byte[0]);

        public static Body json(Object value) {
            return new Body(Json.bytes(value));
        }
    }

    /** Sends a request and prints nothing unless it fails. */
    public void sendQuietly(String method, String path) {
        send(path, withBody(method, Body.EMPTY).timeout(REQUEST_TIMEOUT));
    }

    public void printText(Consumer<PrintWriter> text) {
        if (!json) {
            text.accept(out());
        }
    }

    public void printToErrorIfJson(String text) {
        if (json) {
            err().println("flare: " + text);
        }
    }

    public void printDocument(String path) {
        Text.json(out(), fetch(path));
    }

    /** Prints a response that has already been received. */
    public <T> T show(byte[] body, Class<T> type, Printer<T> printer) {
        T read = read(body, type);
        if (json) {
            Text.json(out(), body);
        } else {
            printer.print(read, out());
        }
        return read;
    }

    /** Prints a value that was assembled from several responses. */
    public <T> void show(T value, Printer<T> printer) {
        if (json) {
            Text.json(out(), value);
        } else {
            printer.print(value, out());
        }
    }

    /** Streams a large response. Reading fails if the connection breaks or the server aborts. */
    public InputStream stream(String method, String path) throws IOException {
        return client().open(path, withBody(method, Body.EMPTY).timeout(OPERATION_TIMEOUT));
    }

    public String url() {
        return admin;
    }

    public boolean json() {
        return json;
    }

    /** Returns the command's output, which is flushed after each line. */
    public PrintWriter out() {
        return command.commandLine().getOut();
    }

    public PrintWriter err() {
        return command.commandLine().getErr();
    }

    /** Returns a progress line, which is shown only on a terminal and without {@code --json}. */
    public ProgressLine progressLine(String label) {
        return new ProgressLine(err(), label, !json && ProgressLine.onTerminal());
    }

    private byte[] send(String path, HttpRequest.Builder request) {
        ProgressLine shown = progressLine("Waiting for the server").ticking();
        try (shown) {
            return receive(path, request);
        }
    }

    private byte[] receive(String path, HttpRequest.Builder request) {
        return receive(() -> client().open(path, request));
    }

    private interface Exchange {
        InputStream open() throws IOException;
    }

    private byte[] receive(Exchange exchange) {
        try (InputStream body = exchange.open()) {
            return body.readAllBytes();
        } catch (IOException e) {
            throw new CommandFailedException(
                    ExitCode.UNREACHABLE,
                    "The connection to " + admin + " broke during the response: " + e.getMessage());
        }
    }

    /** Parses a response. Throws {@link CommandFailedException} if it is not the expected JSON. */
    public <T> T read(byte[] body, Class<T> type) {
        try {
            return Json.read(body, type);
        } catch (IOException e) {
            throw client().notAdminApi();
        }
    }

    /** Returns the shared client. A client per request would accumulate threads and connections while a command polls. */
    private AdminClient client() {
        if (client == null) {
            client = new AdminClient(admin, this::findToken, notFoundHint, usesLocalToken());
        }
        return client;
    }
}
