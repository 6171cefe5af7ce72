package flare.harness;

import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.cli.FlareCommand;
import flare.config.Settings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A server with one data node in this JVM, with the clients that an operator would use. */
final class EmbeddedServer implements AutoCloseable {

    /** The exit status of a command and its combined standard output and standard error. */
    record Result(int status, String output) {}

    final Flare flare;
    final ObjectClient objects;
    private final ObjectClient admin;

    EmbeddedServer(Path dataDir, String moreSettings) {
        flare = Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.data.nodes = 1
                %s
                """.formatted(dataDir, moreSettings)));
        objects = new ObjectClient(flare::objects);
        admin = new ObjectClient(flare::admin);
    }

    /** Sends a GET request to the admin port. */
    HttpResponse<String> admin(String path) throws IOException {
        return admin.send("GET", path, new byte[0]);
    }

    /** Returns the value of a metric without labels. A search for text could also match the metric's description. */
    double metric(String name) throws IOException {
        return admin("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    JsonNode json(String path) throws IOException {
        return Admin.send(HttpRequest.newBuilder(flare.admin().resolve(path)));
    }

    /** Runs {@code flare} with these arguments against this server. */
    Result command(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int status = FlareCommand.create()
                .setOut(writer)
                .setErr(writer)
                .execute(Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--admin", flare.admin().toString()))
                        .toArray(String[]::new));
        return new Result(status, output.toString());
    }

    @Override
    public void close() {
        flare.close();
    }
}
