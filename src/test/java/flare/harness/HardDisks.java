package flare.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.condition.OS;

/** Mounts a tmpfs on each disk of a server, and slows them down with {@code hard-disks.c}. Needs root and a C compiler. */
final class HardDisks implements AutoCloseable {

    private static final String SOURCE = "src/test/resources/flare/harness/hard-disks.c";

    final ServerProcess server;
    private final List<Path> mounted = new ArrayList<>();

    HardDisks(Path directory, int count) throws IOException {
        this(directory, count, 4096);
    }

    HardDisks(Path directory, int count, int mebibytes) throws IOException {
        assumeTrue(OS.LINUX.isCurrentOs() && "root".equals(System.getProperty("user.name")), "needs root on Linux");
        server = new ServerProcess("server", directory.resolve("server"))
                .withPortsForDisks(count)
                .withDisks(count)
                .jvm("-Xmx1g", "-XX:TieredStopAtLevel=4", "-da:flare.util.memory.BufferPool");
        for (Path disk : server.disks()) {
            Programs.run(
                    "mount",
                    "-t",
                    "tmpfs",
                    "-o",
                    "size=" + mebibytes + "m",
                    "none",
                    Files.createDirectories(disk).toString());
            mounted.add(disk);
        }
    }

    /** Takes effect at the server's next start. */
    void slowDown(long bytesPerSecond) throws IOException {
        slowDown(mounted, bytesPerSecond);
    }

    void slowDown(List<Path> disks, long bytesPerSecond) throws IOException {
        String library = server.directory().resolveSibling("hard-disks.so").toString();
        Programs.run(
                "cc",
                "-std=gnu23",
                "-O2",
                "-Wall",
                "-Wextra",
                "-Werror",
                "-shared",
                "-fPIC",
                "-o",
                library,
                SOURCE,
                "-ldl");
        List<String> devices = new ArrayList<>();
        for (Path disk : disks) {
            devices.add(Files.getAttribute(disk, "unix:dev").toString());
        }
        server.environment("LD_PRELOAD", library)
                .environment("HARD_DISKS", String.join(" ", devices))
                .environment("HARD_DISK_RATE", Long.toString(bytesPerSecond));
    }

    void unmount(Path disk) throws IOException {
        Programs.run("umount", "--lazy", disk.toString());
        mounted.remove(disk);
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Path disk : List.copyOf(mounted)) {
            unmount(disk);
        }
    }
}
