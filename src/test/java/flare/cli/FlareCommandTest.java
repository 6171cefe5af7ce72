package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ResponseStream;
import flare.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Tests usage errors, help, version, and the messages for failing or unreachable servers. */
@Tag("slow")
class FlareCommandTest extends FlareCommandFixture {

    @Test
    void printsServerErrorOnOneLine() {
        status = 409;
        response = "{\"error\":\"node 3 still holds 12 copies\"}";

        assertThat(run("node", "remove", "3")).isEqualTo(1);
        assertThat(err.toString()).isEqualToNormalizingNewlines("flare: node 3 still holds 12 copies\n");
    }

    @Test
    void explainsWhatToDoWhenServerIsUnreachable() {
        int free = FreePorts.one();

        int exit = FlareCommand.create()
                .setErr(new PrintWriter(err, true))
                .execute("status", "--admin", "http://127.0.0.1:" + free);

        assertThat(exit).isEqualTo(3);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .startsWith("flare: Cannot reach a server at http://127.0.0.1:" + free)
                .endsWith("Start one with 'flare server', or give its admin URL with --admin.");
    }

    @Test
    void abortsStalledResponse() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        server.createContext("/still", exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write('a');
            exchange.getResponseBody().flush();
            try {
                end.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        });
        URI still = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/still");
        HttpClient client = HttpClient.newHttpClient();
        InputStream body = client.send(HttpRequest.newBuilder(still).build(), BodyHandlers.ofInputStream())
                .body();
        try (InputStream stream = new ResponseStream(body, client, "the server", Duration.ofSeconds(1))) {
            assertThat(stream.read()).isEqualTo('a');
            assertThatThrownBy(stream::readAllBytes)
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageStartingWith("the server started to respond but has sent nothing for 1 s");
        } finally {
            end.countDown();
        }
    }

    @Test
    void reportsWhyBackupCannotBeRead() {
        assertThat(runWithoutAdmin("metadata", "import", "/nonesuch", "--dir", "/nonesuch-either"))
                .isEqualTo(1);
        assertThat(err.toString()).contains("Nothing was imported: /nonesuch");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>", "", "null", "[1]"})
    void detectsServerThatIsNotFlare(String page) {
        response = page;

        assertThat(run("status")).isEqualTo(1);
        assertThat(err.toString()).contains("is not a Flare admin API");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "stats",
                "status --jsn",
                "node",
                "node drain",
                "node drain x",
                "node drain 0",
                "raft",
                "raft add",
                "scrub",
                "repair",
                "metadata",
                "metadata export",
                "cluster",
                "cluster kill"
            })
    void rejectsInvalidUsage(String line) {
        String[] words = line.isEmpty() ? new String[0] : line.split(" ");

        int exit = FlareCommand.create().setErr(new PrintWriter(err, true)).execute(words);

        assertThat(exit).isEqualTo(2);
        assertThat(err.toString()).startsWith("flare: ").contains("Try 'flare").doesNotContain("Usage");
    }

    @Test
    void listsSubcommandsWhenNoneIsGiven() {
        assertThat(runWithoutAdmin("bucket")).isEqualTo(2);
        assertThat(err.toString()).contains("Missing subcommand: expected one of fork, list, quota, set, show.");
    }

    @Test
    void suggestsSimilarCommand() {
        FlareCommand.create().setErr(new PrintWriter(err, true)).execute("statsu");

        assertThat(err.toString()).contains("Did you mean").contains("status");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "ftp://localhost", "http:", "http://a b"})
    void rejectsInvalidAdminUrl(String url) {
        int exit = FlareCommand.create().setErr(new PrintWriter(err, true)).execute("status", "--admin", url);

        assertThat(exit).isEqualTo(2);
        assertThat(err.toString()).contains("expected a URL such as http://127.0.0.1:8001");
    }

    @Test
    void listsAdditionalSubcommandsInHelp() {
        @Command(name = "server", description = "Starts a server.")
        class Server implements Runnable {
            private boolean started;

            @Override
            public void run() {
                started = true;
            }
        }
        Server command = new Server();
        CommandLine line = FlareCommand.create(command).setOut(new PrintWriter(out, true));

        assertThat(line.execute("server")).isZero();
        assertThat(command.started).isTrue();
        assertThat(line.execute("help")).isZero();
        assertThat(out.toString()).contains("Starts a server.").contains("flare node drain 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "user", "user key", "user key add", "bucket set"})
    void showsTheHelpOfANestedCommand(String command) {
        assertThat(runWithoutAdmin(("help " + command).split(" ", -1))).isZero();
        assertThat(out.toString()).startsWith("Usage: flare " + command + " [-");
    }

    @Test
    void rejectsHelpForUnknownSubcommand() {
        assertThat(runWithoutAdmin("help", "user", "kye")).isEqualTo(2);
        assertThat(err.toString()).contains("Unknown subcommand 'kye'", "Try 'flare user --help'");
    }

    @Test
    void printsItsVersion() {
        assertThat(runWithoutAdmin("version")).isZero();
        assertThat(out.toString()).startsWith("flare 0.1.0, Java ");
        assertThat(runWithoutAdmin("node", "drain", "--version")).isZero();
        assertThat(out.toString()).endsWith(String.format("flare 0.1.0%n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"user", "users"})
    void buildsOnlyTheRequestedCommand(String name) {
        CommandLine line = FlareCommand.create().setOut(new PrintWriter(out, true));

        assertThat(line.execute(name, "--help")).isZero();
        assertThat(line.getSubcommands()).containsOnlyKeys("user", "users");
        assertThat(line.execute("help", "doctor")).isZero();
        assertThat(out.toString()).contains("Usage: flare user", "Usage: flare doctor");
    }
}
