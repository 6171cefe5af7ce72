package flare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher and the scripts in dist/, run in a temporary directory with fakes of Java and of the system's tools. */
@EnabledOnOs(OS.LINUX)
class PackagingTest {

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "openjdk version \"25.0.1\" 2025-10-21 | flare.Flare status",
                "openjdk version \"17.0.9\" 2023-10-17 | is Java 17. Install Java 25",
                "java version \"1.8.0_402\" | is Java 8. Install Java 25",
                "Picked up JAVA_TOOL_OPTIONS: -Xss1m;openjdk version \"26\" 2026-03-17 | flare.Flare status",
                "NOTE: Picked up JDK_JAVA_OPTIONS: -Xss1m;java version \"24\" 2025-03-18 | is Java 24.",
                "Picked up _JAVA_OPTIONS: -Dx=version \"99\";openjdk version \"21.0.2\" 2024-01-16 | is Java 21.",
            })
    void theLauncherRefusesAnOldJava(String lines, String expected) throws Exception {
        Path version = write("version", lines.replace(';', '\n') + "\n");
        write("runtime/bin/java", "#!/bin/sh\n[ $1 = -version ] && cat '" + version + "' >&2 || echo \"$@\"\n");

        assertThat(statusOrError()).contains(expected);
    }

    @Test
    void theLauncherReadsTheJavaVersionWithoutStartingJava() throws Exception {
        write("runtime/release", "IMPLEMENTOR=\"25\"\nJAVA_VERSION=\"17.0.3\"\n");
        write("runtime/bin/java", "#!/bin/sh\n");

        assertThat(statusOrError()).contains("is Java 17.");
    }

    /** The JVM refuses to start with two collectors, or with an AOT cache and another option for class data sharing. */
    @ParameterizedTest
    @CsvSource({
        "FLARE_JAVA_OPTS=-Xss1m -XX:+UseZGC, -XX:+UseG1GC",
        "JAVA_TOOL_OPTIONS=-XX:+UseSerialGC, -XX:+UseG1GC",
        "FLARE_JAVA_OPTS=@options, -XX:+UseG1GC",
        "FLARE_JAVA_OPTS=-Xmx8g, -XX:ErgoHeapSizeLimit",
        "FLARE_JAVA_OPTS=-XX:InitialRAMPercentage=50, -Xms",
        "FLARE_JAVA_OPTS=-Xshare:off, -XX:AOTCache",
        "JDK_JAVA_OPTIONS=-XX:SharedArchiveFile=mine.jsa, -XX:AOTCache",
    })
    void theLauncherOmitsDefaultsThatConflictWithTheOptionsOfTheUser(String variable, String omitted) throws Exception {
        write("flare.aot", "");

        assertThat(javaArguments("FLARE_JAVA_OPTS=")).contains(omitted);
        assertThat(javaArguments(variable)).doesNotContain(omitted);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "4, true", "8, false"})
    void theLauncherLimitsInliningOnlyWithFewCpus(int cpus, boolean limited) throws Exception {
        write("tools/getconf", "#!/bin/sh\necho " + cpus + "\n");

        assertThat(javaArguments("FLARE_JAVA_OPTS=").contains("-XX:MaxInlineLevel="))
                .isEqualTo(limited);
    }

    @ParameterizedTest
    @CsvSource({
        "always [madvise] never, 2097152, true",
        "[always] madvise never, 2097152, true",
        "always madvise [never], 2097152, false",
        "always [madvise] never, 536870912, false"
    })
    void theLauncherUsesHugePagesOfTwoMebibytes(String mode, long pageBytes, boolean used) throws Exception {
        write("pages/enabled", mode + "\n");
        write("pages/hpage_pmd_size", pageBytes + "\n");
        write("runtime/bin/java", "#!/bin/sh\necho \"$@\"\n");
        write("bin/flare", Files.readString(Path.of("flare")).replace("/sys/kernel/mm/transparent_hugepage", "pages"));

        assertThat(run("bin/flare", "server").contains("-XX:+UseTransparentHugePages"))
                .isEqualTo(used);
        assertThat(run("bin/flare", "server", "-XX:+UseLargePages")).doesNotContain("TransparentHugePages");
    }

    @ParameterizedTest
    @CsvSource({"status, true", "version, true", "server, false", "cluster, false", "import, false", "fsck, false"})
    void onlyShortCommandsPreferAQuickStartToPeakSpeed(String command, boolean isShort) throws Exception {
        write("flare.aot", "");
        write("commands.aot", "");
        write("runtime/release", "JAVA_VERSION=\"25.0.3\"\n");
        write("runtime/bin/java", "#!/bin/sh\necho \"$@\"\n");

        String arguments = run(
                "bash", write("bin/flare", Files.readString(Path.of("flare"))).toString(), command);

        assertThat(arguments).contains(isShort ? "/commands.aot" : "/flare.aot");
        assertThat(arguments.contains("-XX:TieredStopAtLevel=1")).isEqualTo(isShort);
    }

    /** A chart cannot read files outside its directory, so it has copies. */
    @Test
    void theHelmChartHasTheCurrentAlertsAndVersion() throws IOException {
        String version = Files.readString(Path.of("pom.xml"))
                .split("\n  <version>", 2)[1]
                .split("<", 2)[0];

        assertThat(Path.of("dist/helm/flare/files/alerts.yml"))
                .hasSameTextualContentAs(Path.of("dist/monitoring/alerts.yml"));
        assertThat(Path.of("dist/helm/flare/Chart.yaml")).content().contains("appVersion: \"" + version + "\"");
    }

    @Test
    void theLauncherRemovesServiceLinksOfKubernetes() throws Exception {
        write("runtime/release", "JAVA_VERSION=\"25.0.3\"\n");
        write("runtime/bin/java", "#!/bin/sh\necho \"admin=$FLARE_ADMIN_PORT s3=$FLARE_PORT\"\n");
        Path launcher = write("bin/flare", Files.readString(Path.of("flare")));

        String variables = run(
                "env", "FLARE_ADMIN_PORT=tcp://10.96.0.7:8001", "FLARE_PORT=80", "bash", launcher.toString(), "status");

        assertThat(variables).isEqualTo("admin= s3=80\n");
    }

    @Test
    void theOptionsOfTheUserComeAfterTheDefaults() throws Exception {
        assertThat(javaArguments("FLARE_JAVA_OPTS=-XX:GCTimeRatio=19"))
                .containsSubsequence("-XX:GCTimeRatio=", "-XX:GCTimeRatio=19 -cp");
    }

    @ParameterizedTest
    @CsvSource({"etc/flare/flare.conf", "etc/default/flare"})
    void theDebianPackageStartsTheServiceAlthoughAConffileWasRemoved(String remaining) throws Exception {
        Path conffile = write(remaining, "");
        write("usr/share/debconf/confmodule", "db_stop() { :; }\n");
        Files.createDirectories(root.resolve("var/lib/flare"));
        Files.createDirectories(root.resolve("run/systemd/system"));
        for (String tool : List.of("getent", "chgrp", "systemctl", "deb-systemd-helper", "deb-systemd-invoke")) {
            write("tools/" + tool, "#!/bin/sh\necho " + tool + " \"$@\" >&2\n");
        }
        String script = Files.readString(Path.of("dist/deb/postinst")).replaceAll(" (/(etc|usr|var|run)/)", " .$1");

        String calls = run("sh", write("postinst", script).toString(), "configure");

        assertThat(calls).contains("deb-systemd-invoke start flare.service");
        assertThat(Files.getPosixFilePermissions(conffile)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }

    @Test
    void theImageHasTheProgramsThatTheServerRuns() throws Exception {
        for (String file : List.of("runtime/release", "lib/native/x", "bin/flare", "conf/x", "licenses/x")) {
            write("flare/" + file, "");
        }
        write("flare/LICENSE", "");
        write("flare/flare.jar", "");

        run("bash", Path.of("dist/image").toAbsolutePath().toString(), root + "/flare", "1", root + "/image.tar");

        assertThat(run("sh", "-c", "tar -xOf image.tar system.tar | tar -t"))
                .contains("bin/chattr\n", "/libe2p.so", "bin/stat\n");
    }

    @Test
    void theComposeClusterTrustsOnlyItsProxy() throws IOException {
        List<String> fixedAddresses = Pattern.compile("ipv4_address: ([0-9.]+)")
                .matcher(Files.readString(Path.of("dist/compose/three-nodes.yml")))
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(ConfigFactory.parseFile(new File("dist/compose/three-nodes.conf"))
                        .getStringList("flare.http.trusted-proxies"))
                .hasSize(1)
                .isEqualTo(fixedAddresses);
    }

    @ParameterizedTest
    @CsvSource({"Xmx1g, needs a leading hyphen: -Xmx1g", "-Xss1m -Xmx512, -Xmx512 needs a unit"})
    void theLauncherExplainsCommonMistakesInJvmOptions(String options, String message) {
        assertThatThrownBy(() -> javaArguments("FLARE_JAVA_OPTS=" + options))
                .hasMessageContaining(message)
                .hasMessageContaining("FLARE_JAVA_OPTS");
    }

    /** systemd kills a process for a system call that its filter does not list. */
    @Test
    void theUnitAllowsMincoreAndSaysSo() throws Exception {
        assertThat(Files.readAllLines(Path.of("dist/flare.service")))
                .contains("SystemCallFilter=@system-service mincore", "Environment=FLARE_ALLOW_MINCORE=true");
    }

    /** Runs the launcher of a package with the environment variable, and returns the arguments that Java receives. */
    private String javaArguments(String variable) throws IOException, InterruptedException {
        write("runtime/bin/java", "#!/bin/sh\necho \"$@\"\n");
        Path launcher = write("bin/flare", Files.readString(Path.of("flare")));
        return run("env", "FLARE_JAVA_OPTS=", variable, "bash", launcher.toString(), "server");
    }

    private String statusOrError() throws IOException, InterruptedException {
        write("bin/flare", Files.readString(Path.of("flare")));
        return run("bash", "-c", "bin/flare status || true");
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private String run(String... command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
        builder.environment().put("PATH", root.resolve("tools") + ":" + System.getenv("PATH"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
