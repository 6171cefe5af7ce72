package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.config.Settings;
import flare.node.process.ShutdownStack;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BannerTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"hdd | ssd (default): 2 disks, hdd: 1 disk", "ssd | hdd (default): 2 disks, ssd: 1 disk"})
    void countsTheDisksOfEachClass(String declared, String expected, @TempDir Path directory) {
        Settings settings = Settings.load("""
                flare { data-dir = "%1$s/data", http.port = 0, admin.port = 0, raft.port = 0, data.port = 0 }
                flare { disks = "%1$s/disk{1...3}", %2$s-disks = "%1$s/disk3" }
                """.formatted(directory, declared));
        StringWriter banner = new StringWriter();

        try (Node node = Node.start(settings, new ShutdownStack(), _ -> {})) {
            Banner.print(new PrintWriter(banner), settings, node, Duration.ZERO);
        }

        assertThat(banner.toString())
                .contains("Classes     " + expected)
                .containsPattern("Coding .*\\(default class\\)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s3 { region = eu-west-1, root-access-key = root, root-secret-key = swordfish }"})
    void theExampleWorksAsPrinted(String credentials, @TempDir Path directory)
            throws IOException, InterruptedException {
        Settings settings = Settings.load("""
                flare { data-dir = "%s/data", http.port = 0, admin.port = 0, raft.port = 0, data.port = 0, data.nodes = 1 }
                flare { %s }
                """.formatted(directory, credentials));
        Files.writeString(directory.resolve("file.zip"), "some bytes");

        try (Flare flare = Flare.start(settings)) {
            String example = Banner.example(settings.s3(), flare.objects());
            List<String> commands = example.lines().skip(1).toList();
            // Answers curl's password prompt.
            String script = String.join("\n", commands).replace("--user root ", "--user root:swordfish ");
            Process shell = new ProcessBuilder("sh", "-ec", script)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(shell.waitFor()).as(output).isZero();
            assertThat(directory.resolve("out.zip")).hasContent("some bytes");
            assertThat(example).doesNotContain("swordfish");
        }
    }
}
