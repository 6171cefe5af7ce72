package flare.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import com.typesafe.config.ConfigFactory;
import flare.config.Settings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

class ServerCommandTest {

    /** The command replaces the logging configuration of the JVM, which later tests rely on. */
    @AfterAll
    static void restoreLogging() throws JoranException {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        context.getLogger("flare.access").setAdditive(true);
        new ContextInitializer(context).autoConfig();
    }

    @AfterEach
    void forgetConfigFile() {
        System.clearProperty("config.file");
        ConfigFactory.invalidateCaches();
    }

    @Test
    void oneDirectoryIsTheDataDirectoryAndSeveralAreDisks() {
        assertThat(ServerCommand.overrides(List.of())).isEmpty();
        assertThat(ServerCommand.overrides(List.of("/my data/"))).isEqualTo("flare.data-dir = \"/my data\"");
        assertThat(ServerCommand.overrides(List.of("/d{1...2}"))).isEqualTo("flare.disks = [\"/d1\", \"/d2\"]");
    }

    @Test
    void oneDirectoryIsADiskOfAClusterMember() {
        ClusterOptions options =
                CommandLine.populateCommand(new ClusterOptions(), "--peers", "a", "--peers=b,c", "--advertise", "b");
        List<String> directories = List.of("/d1");

        Settings settings = Settings.load(options.addTo(ServerCommand.overrides(directories), directories)
                + "\nflare { bind = localhost, cluster-secret-file = secret }");

        ServerCommand.rejectConflictWithDisks(directories, settings);
        assertThat(settings.node().peers()).containsExactly("a", "b", "c");
        assertThat(settings.node().disks()).containsExactly(Path.of("/d1"));
        assertThat(settings.node().dataDir()).isNotEqualTo(Path.of("/d1"));
    }

    @Test
    void oneDirectoryConflictsWithConfiguredDisks() {
        Settings withDisks = Settings.load(ServerCommand.overrides(List.of("/d{1...2}")));
        ServerCommand.rejectConflictWithDisks(List.of(), withDisks);
        ServerCommand.rejectConflictWithDisks(List.of("/d{1...2}"), withDisks);
        ServerCommand.rejectConflictWithDisks(List.of("/srv"), Settings.load(""));

        assertThatThrownBy(() -> ServerCommand.rejectConflictWithDisks(List.of("/srv"), withDisks))
                .hasMessageContainingAll("/srv", "FLARE_DISKS", "/d1");
    }

    @Test
    void doesNotStartWithCredentialsOutsideTheFlareBlock(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("flare.conf");
        // The data directory is unusable, so that a server which misses the credentials fails instead of running.
        Files.writeString(file, """
                flare { data-dir = "%s/data", http.port = 0, admin.port = 0, raft.port = 0, data.port = 0 }
                s3.root-access-key = "admin"
                s3.root-secret-key = "change-this-secret"
                """.formatted(file));
        System.setProperty("config.file", file.toString());
        StringWriter err = new StringWriter();

        int status = new CommandLine(new ServerCommand())
                .setErr(new PrintWriter(err, true))
                .execute();

        assertThat(status).as("%s", err).isEqualTo(78);
        assertThat(err.toString())
                .contains(file + ": 2: s3.root-access-key is outside", file + ": 3: s3.root-secret-key is outside")
                .doesNotContain("change-this-secret");
    }

    /** After a power cut the file's disk may be mounted later, so the supervisor has to try again. */
    @Test
    void aMissingSecretFileEndsTheStartWithStatus1AndTheRemedy(@TempDir Path directory) throws IOException {
        Path secret = directory.resolve("absent");
        StringWriter err = new StringWriter();

        assertThat(startWithSecretFile(secret, err)).as("%s", err).isEqualTo(1);
        assertThat(err.toString()).contains("Cannot read " + secret, "correct the path");
    }

    @Test
    void anInvalidSecretFileEndsTheStartWithStatus78AndTheRemedy(@TempDir Path directory) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "short");
        StringWriter err = new StringWriter();

        assertThat(startWithSecretFile(secret, err)).as("%s", err).isEqualTo(78);
        assertThat(err.toString()).contains("Correct " + secret);
    }

    private static int startWithSecretFile(Path secret, StringWriter err) throws IOException {
        Path file = Files.writeString(
                secret.resolveSibling("flare.conf"), """
                flare { data-dir = "%s", cluster-secret-file = "%s" }
                """.formatted(secret.resolveSibling("data"), secret));
        System.setProperty("config.file", file.toString());
        return new CommandLine(new ServerCommand())
                .setErr(new PrintWriter(err, true))
                .execute();
    }
}
