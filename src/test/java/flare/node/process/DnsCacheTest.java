package flare.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each case in a new JVM, because a JVM reads the cache times only once. */
class DnsCacheTest {

    @TempDir
    Path directory;

    @Test
    void findsALateNameSoonerThanTheJdkWould() throws Exception {
        assertThat(run("-Dunrelated=1")).isEqualTo("JDK 5, gRPC 5, found 10.0.0.2");
    }

    @Test
    void keepsTheTimesThatTheOperatorHasSet() throws Exception {
        Path security = Files.writeString(
                directory.resolve("java.security"), "networkaddress.cache.ttl=60\nnetworkaddress.cache.negative.ttl=0");

        assertThat(run("-Djava.security.properties=" + security)).isEqualTo("JDK 60, gRPC 60, found 10.0.0.2");
    }

    private String run(String option) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                        option,
                        "-cp",
                        System.getProperty("java.class.path"),
                        LateName.class.getName())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return output;
    }

    /** Looks up a name that appears only after the first lookup has failed. */
    static final class LateName {
        private static final Duration LESS_THAN_THE_JDK_DEFAULT = Duration.ofSeconds(8);

        private LateName() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            DnsCache.shorten();
            Path hosts = Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), "");
            long deadline = System.nanoTime() + LESS_THAN_THE_JDK_DEFAULT.toNanos();
            String address = "nothing";
            while (address.equals("nothing") && System.nanoTime() < deadline) {
                try {
                    address = InetAddress.getAllByName("peer.test")[0].getHostAddress();
                } catch (UnknownHostException e) {
                    Files.writeString(hosts, "10.0.0.2 peer.test\n");
                    Thread.sleep(50);
                }
            }
            System.out.print("JDK " + Security.getProperty("networkaddress.cache.ttl") + ", gRPC "
                    + System.getProperty("networkaddress.cache.ttl") + ", found " + address);
        }
    }
}
