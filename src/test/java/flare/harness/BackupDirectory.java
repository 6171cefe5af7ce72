package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.FlareCommand;
import flare.util.Json;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A directory with whole-store backups, with its key and the commands that need no server. */
record BackupDirectory(Path directory, Path key) {

    static BackupDirectory create(Path parent) throws IOException {
        BackupDirectory created =
                new BackupDirectory(Files.createDirectories(parent.resolve("backups")), parent.resolve("key"));
        command(0, "backup", "key", created.key.toString());
        return created;
    }

    static String command(int status, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int actual = FlareCommand.create().setOut(writer).setErr(writer).execute(arguments);
        assertThat(actual).as(output.toString()).isEqualTo(status);
        return output.toString();
    }

    String verify(int status) {
        return command(status, "backup", "verify", directory.toString(), "--key", key.toString());
    }

    JsonNode list() throws IOException {
        return Json.mapper().readTree(command(0, "backup", "list", directory.toString(), "--json"));
    }

    long bytes() throws IOException {
        return DurableFiles.files(directory).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    /** Restores into one directory in a new process, and returns its output. */
    String restore(int status, Path dataDir, Map<String, String> settings, String... options) throws Exception {
        SharedClasses classes = SharedClasses.ofThisBuild();
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m"));
        words.addAll(classes.jvmOptions());
        List.of("http", "admin", "raft", "data").forEach(port -> words.add("-Dflare." + port + ".port=0"));
        settings.forEach((name, value) -> words.add("-D" + name + "=" + value));
        words.addAll(List.of("-cp", classes.classPath(), "flare.Flare", "backup", "restore"));
        words.addAll(List.of(directory.toString(), dataDir.toString(), "--key", key.toString()));
        words.addAll(List.of(options));
        Path log = dataDir.resolveSibling("restore.log");
        Process process = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as(Files.readString(log))
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isEqualTo(status);
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }
}
