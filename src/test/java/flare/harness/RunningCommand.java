package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.cli.FlareCommand;
import flare.util.DaemonThreads;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A {@code flare} command that runs against a server in the background. */
final class RunningCommand {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final StringWriter output = new StringWriter();
    private final CompletableFuture<Integer> exitCode;

    RunningCommand(ServerProcess server, String commandLine) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(commandLine.split(" ", -1)));
        arguments.addAll(List.of("--admin", server.admin("").toString()));
        Path token = server.directory().resolve("admin-token");
        if (Files.exists(token)) {
            arguments.addAll(List.of("--token", Files.readString(token).strip()));
        }
        PrintWriter writer = new PrintWriter(output, true);
        exitCode = CompletableFuture.supplyAsync(
                () -> FlareCommand.create().setOut(writer).setErr(writer).execute(arguments.toArray(String[]::new)),
                task -> DaemonThreads.start("command", task));
    }

    /** Runs a command that must succeed, and returns its output. */
    static String run(ServerProcess server, String commandLine) throws IOException {
        return new RunningCommand(server, commandLine).awaitExit(0);
    }

    RunningCommand awaitOutput(String text) {
        await().atMost(LIMIT)
                .failFast(() -> exitCode.isDone() && !output.toString().contains(text))
                .untilAsserted(() -> assertThat(output.toString()).contains(text));
        return this;
    }

    String awaitExit(int expected) {
        int actual = exitCode.completeOnTimeout(-1, LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertThat(actual).as("%s", output).isEqualTo(expected);
        return output.toString();
    }
}
