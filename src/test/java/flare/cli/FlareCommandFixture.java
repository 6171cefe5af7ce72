package flare.cli;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Runs the command line against a fake admin API that returns canned responses and records the requests. */
abstract class FlareCommandFixture {

    /** A node that is full and being drained. */
    static final String NODE = """
            {"id":3,"uuid":"u","url":"http://127.0.0.1:9002","zone":"","weight":1.0,"state":"draining","usable":false,\
            "reason":"full","copies":12,"bytes":3145728,"freeBytes":10,"totalBytes":100,"addedLater":true}""";

    /** The status response of a leader. */
    final List<String> requests = new ArrayList<>();

    final StringWriter out = new StringWriter();
    final StringWriter err = new StringWriter();

    HttpServer server;
    int status = 200;
    String response = "";
    /** Responses that are each sent once, before the default response is used. */
    final Queue<String> responses = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            String next = responses.poll();
            byte[] body = (next == null ? response : next).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    int run(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        line.add("--admin");
        line.add("http://127.0.0.1:" + server.getAddress().getPort());
        return runWithoutAdmin(line.toArray(String[]::new));
    }

    int runWithoutAdmin(String... words) {
        return FlareCommand.create()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words);
    }
}
