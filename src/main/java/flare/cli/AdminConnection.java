package flare.cli;

import flare.admin.json.AdminJson;
import flare.admin.json.Refusal;
import flare.admin.json.Status;
import flare.io.SecretFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Where the server's admin port is, and how to ask it; the options that all commands to a server share. */
final class AdminConnection {

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration QUESTION_LIMIT = Duration.ofSeconds(30);
    /** On a server that another one named. */
    private static final Duration OTHERS_LIMIT = Duration.ofSeconds(3);

    /** An order such as reclaim ends when its work does. */
    private static final Duration ORDER_LIMIT = Duration.ofHours(1);

    /** In an answer that has begun. A server that has nothing to say yet sends white space far more often. */
    private static final Duration SILENCE_LIMIT = Duration.ofMinutes(2);

    private static final int MAX_REFUSAL_BYTES = 64 * 1024;

    private static final Pattern LOOPBACK =
            Pattern.compile("http://(127\\.[0-9.]+|localhost|\\[::1])([:/]|$)", Pattern.CASE_INSENSITIVE);

    @Option(
            names = "--admin",
            paramLabel = "URL",
            defaultValue = "${env:FLARE_ADMIN:-http://127.0.0.1:${env:FLARE_ADMIN_PORT:-8001}}",
            description = "The server's admin port (default: FLARE_ADMIN, or port FLARE_ADMIN_PORT or 8001 here).")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String admin;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            defaultValue = "${env:FLARE_ADMIN_TOKEN}",
            description =
                    "Its token, if one is set there (default: FLARE_ADMIN_TOKEN, which other users of this machine"
                            + " can't see in the process list).")
    private @Nullable String token;

    @Option(names = "--json", description = "Print the server's JSON.")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    private Duration questionLimit = QUESTION_LIMIT;

    /**
     * To the leader, whose process alone does the cluster's background work, if the server asked names one that answers here;
     * else this connection. Refused where only the operator can say that the token may go there.
     */
    AdminConnection toLeader() {
        Status.Raft raft = ask("/admin/status", Status.class).raft();
        if (raft == null || raft.leading() || raft.leaderUrl() == null) {
            return this;
        }
        AdminConnection leader = to(raft.leaderUrl())
                .orElseThrow(() -> new CommandFailedException(
                        FlareCommand.REFUSED,
                        "this is the leader's to answer, and the token is not sent there unasked, over a connection that others"
                                + " may read: run this on its machine, or add --admin " + raft.leaderUrl()));
        return leader.answers() ? leader : this;
    }

    /**
     * To another server of the cluster, soon given up. Empty where the token, which went over a secured connection or did not
     * leave this machine, would go over a plain one.
     */
    Optional<AdminConnection> to(String url) {
        boolean isTokenSafe = isPrivate(admin) && token != null && !token.isEmpty();
        if (isTokenSafe && !isPrivate(url)) {
            return Optional.empty();
        }
        AdminConnection other = new AdminConnection();
        other.admin = url;
        other.token = token;
        other.json = json;
        other.command = command;
        other.questionLimit = OTHERS_LIMIT;
        return Optional.of(other);
    }

    private static boolean isPrivate(String url) {
        return url.toLowerCase(Locale.ROOT).startsWith("https:")
                || LOOPBACK.matcher(url).lookingAt();
    }

    private boolean answers() {
        try {
            return ask("/admin/status", Status.class).raft() != null;
        } catch (CommandFailedException e) {
            return false;
        }
    }

    /** How an answer looks to people. */
    interface Look<T> {
        void print(T answer, PrintWriter out);
    }

    /** Asks and shows the answer: as it looks to people, or as the server's JSON if that is wanted. */
    <T> T get(String path, Class<T> type, Look<T> look) {
        return show(send(path, HttpRequest.newBuilder().GET().timeout(questionLimit)), type, look);
    }

    /** Asks and shows nothing; the server's JSON as it came. */
    byte[] ask(String path) {
        return send(path, HttpRequest.newBuilder().GET().timeout(questionLimit));
    }

    /** Asks and shows nothing. */
    <T> T ask(String path, Class<T> type) {
        return ask(path, type, questionLimit);
    }

    /** The same of what the server has to work for. */
    <T> T ask(String path, Class<T> type, Duration limit) {
        return read(send(path, HttpRequest.newBuilder().GET().timeout(limit)), type);
    }

    /** Orders and shows the answer. */
    <T> T post(String path, Class<T> type, Look<T> look) {
        return show(post(path), type, look);
    }

    /** The same for work that may take long: its answer may be a refusal though the status, sent before, says success. */
    <T> T postAndWait(String path, Class<T> type, Look<T> look) {
        byte[] answer = post(path);
        String refusal = read(answer, Refusal.class).error();
        if (refusal != null) {
            throw new CommandFailedException(FlareCommand.REFUSED, refusal);
        }
        return show(answer, type, look);
    }

    private byte[] post(String path) {
        return send(path, HttpRequest.newBuilder().POST(BodyPublishers.noBody()).timeout(ORDER_LIMIT));
    }

    /** Orders with PUT or DELETE, or with a POST that brings JSON, and shows the answer. */
    <T> T order(String method, String path, Order body, Class<T> type, Look<T> look) {
        HttpRequest.Builder request = HttpRequest.newBuilder()
                .method(method, BodyPublishers.ofByteArray(body.bytes))
                .timeout(questionLimit);
        if (body.bytes.length > 0) {
            request.header("Content-Type", "application/json");
        }
        return show(send(path, request), type, look);
    }

    /** What an order brings along. */
    record Order(byte[] bytes) {

        static final Order NOTHING = new Order(new byte[0]);

        static Order json(Object value) {
            return new Order(AdminJson.bytes(value));
        }
    }

    /** Orders and says nothing of it unless it is refused. */
    void quietly(String method, String path) {
        send(
                path,
                HttpRequest.newBuilder().method(method, BodyPublishers.noBody()).timeout(questionLimit));
    }

    /** Says something to people: nothing where JSON is wanted. */
    void say(Consumer<PrintWriter> words) {
        if (!json) {
            PrintWriter out = command.commandLine().getOut();
            words.accept(out);
            out.flush();
        }
    }

    /** Says what the JSON of an answer has no place for, on standard error; nothing where text is shown. */
    void sayBesideJson(String words) {
        if (json) {
            PrintWriter err = command.commandLine().getErr();
            err.println("flare: " + words);
            err.flush();
        }
    }

    /** Asks for JSON and shows it as it is. */
    void document(String path) {
        PrintWriter out = command.commandLine().getOut();
        Text.json(out, send(path, HttpRequest.newBuilder().GET().timeout(questionLimit)));
        out.flush();
    }

    /** Shows an answer that was read already. */
    <T> T show(byte[] answer, Class<T> type, Look<T> look) {
        T read = read(answer, type);
        PrintWriter out = command.commandLine().getOut();
        if (json) {
            Text.json(out, answer);
        } else {
            look.print(read, out);
        }
        out.flush();
        return read;
    }

    /** Shows an answer with some fields as another server has them. */
    <T> T show(byte[] answer, Map<String, Object> fields, Class<T> type, Look<T> look) {
        try {
            return show(AdminJson.with(answer, fields), type, look);
        } catch (IOException e) {
            throw noAdminPort();
        }
    }

    /** Shows what was put together from several answers. */
    <T> void show(T value, Look<T> look) {
        PrintWriter out = command.commandLine().getOut();
        if (json) {
            Text.json(out, value);
        } else {
            look.print(value, out);
        }
        out.flush();
    }

    /** Asks for bytes that may be many. Reading them fails where the connection breaks or the server gives up. */
    InputStream stream(String method, String path) throws IOException {
        return open(
                path,
                HttpRequest.newBuilder().method(method, BodyPublishers.noBody()).timeout(ORDER_LIMIT));
    }

    boolean json() {
        return json;
    }

    private byte[] send(String path, HttpRequest.Builder request) {
        ShownProgress shown = new ShownProgress(
                        command.commandLine().getErr(), "waiting for the server", !json && ShownProgress.onTerminal())
                .ticking();
        try (shown;
                InputStream answer = open(path, request)) {
            return answer.readAllBytes();
        } catch (IOException e) {
            throw new CommandFailedException(
                    FlareCommand.UNREACHABLE, "the connection to " + admin + " broke in its answer: " + e.getMessage());
        }
    }

    private InputStream open(String path, HttpRequest.Builder request) throws IOException {
        HttpClient client = client();
        HttpResponse<InputStream> response = exchange(client, path, request);
        InputStream answer = new AnswerStream(response.body(), client, admin, SILENCE_LIMIT);
        if (response.statusCode() != 200) {
            try (answer) {
                throw new CommandFailedException(
                        FlareCommand.REFUSED, refusal(response.statusCode(), answer.readNBytes(MAX_REFUSAL_BYTES)));
            }
        }
        return answer;
    }

    private HttpClient client() {
        return HttpClient.newBuilder()
                .connectTimeout(questionLimit.compareTo(CONNECT_LIMIT) < 0 ? questionLimit : CONNECT_LIMIT)
                .build();
    }

    private HttpResponse<InputStream> exchange(HttpClient client, String path, HttpRequest.Builder request) {
        if (token != null && !token.isEmpty()) {
            authorize(request, token);
        }
        HttpRequest asked = request.uri(target(path)).build();
        try {
            return client.send(asked, BodyHandlers.ofInputStream());
        } catch (HttpConnectTimeoutException e) {
            throw unreached(e);
        } catch (HttpTimeoutException e) {
            throw new CommandFailedException(
                    FlareCommand.UNREACHABLE,
                    admin + " was reached and did not answer within "
                            + Text.span(asked.timeout().orElseThrow().toSeconds()) + ": its log may say why");
        } catch (IOException e) {
            throw unreached(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException(FlareCommand.UNREACHABLE, "interrupted while asking " + admin);
        }
    }

    private CommandFailedException unreached(IOException failure) {
        String why = failure.getMessage() == null ? "nothing answers there" : failure.getMessage();
        return new CommandFailedException(
                FlareCommand.UNREACHABLE,
                "no server reached at " + admin + " (" + why + "): start one with 'flare server', or name its admin"
                        + " port with --admin");
    }

    private static void authorize(HttpRequest.Builder request, String token) {
        try {
            request.header("Authorization", "Bearer " + SecretFile.clean(token));
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    FlareCommand.WRONG_USAGE, "the token holds a character that no header may hold");
        }
    }

    private URI target(String path) {
        try {
            URI base = URI.create(admin.endsWith("/") ? admin.substring(0, admin.length() - 1) : admin);
            boolean http = "http".equalsIgnoreCase(base.getScheme()) || "https".equalsIgnoreCase(base.getScheme());
            if (!http || base.getHost() == null) {
                throw new IllegalArgumentException("it is no web address of a host");
            }
            return URI.create(base + path);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    FlareCommand.WRONG_USAGE,
                    "--admin " + admin + " is not allowed: a URL such as http://127.0.0.1:8001 is");
        }
    }

    private String refusal(int status, byte[] body) {
        try {
            return AdminJson.read(body, Refusal.class).error();
        } catch (IOException e) {
            return "status " + status + " from " + admin + ", which is no admin port of Flare";
        }
    }

    /** Throws for an answer that is not the JSON expected. */
    <T> T read(byte[] answer, Class<T> type) {
        try {
            return AdminJson.read(answer, type);
        } catch (IOException e) {
            throw noAdminPort();
        }
    }

    private CommandFailedException noAdminPort() {
        return new CommandFailedException(
                FlareCommand.REFUSED, "what answers at " + admin + " is no admin port of Flare");
    }
}
