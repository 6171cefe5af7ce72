package flare.harness;

import flare.util.Lazy;
import flare.util.io.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A class data sharing archive (JEP 350) of a server that has handled requests. It shortens the many starts in the tests. All test
 * processes share it until a class changes, because creating it takes as long as several starts.
 */
final class SharedClasses {

    private static final Path DIRECTORY = Path.of("target", "shared-classes").toAbsolutePath();
    private static final Path ARCHIVE = DIRECTORY.resolve("classes.jsa");
    private static final Duration DUMP_LIMIT = Duration.ofMinutes(5);
    private static final Lazy<SharedClasses> OF_THIS_BUILD = new Lazy<>(SharedClasses::new);

    /** The jar for each directory on the class path, because the archive can only contain classes from jars. */
    private final Map<Path, Path> jars = new LinkedHashMap<>();

    private final String classPath;

    private SharedClasses() {
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.isEmpty()) {
                // Surefire ends the class path with a separator. That entry would be the whole checkout, including
                // these jars.
                continue;
            }
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                jars.put(path, DIRECTORY.resolve(entries.size() + ".jar"));
            }
            entries.add(jars.getOrDefault(path, path).toString());
        }
        this.classPath = String.join(File.pathSeparator, entries);
        try (FileChannel lock = FileChannel.open(
                DIRECTORY.resolveSibling("shared-classes.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            createIfOutdated();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static SharedClasses ofThisBuild() {
        return OF_THIS_BUILD.get();
    }

    String classPath() {
        return classPath;
    }

    /** Returns the JVM options. If the archive cannot be used, classes are loaded normally. */
    List<String> jvmOptions() {
        return List.of("-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    private void createIfOutdated() throws IOException {
        Path marker = DIRECTORY.resolve("complete-" + fingerprint());
        if (Files.exists(marker)) {
            return;
        }
        DurableFiles.deleteTree(DIRECTORY);
        Files.createDirectories(DIRECTORY);
        for (Map.Entry<Path, Path> jar : jars.entrySet()) {
            writeJar(jar.getKey(), Files.newOutputStream(jar.getValue()));
        }
        train();
        Files.createFile(marker);
    }

    private long fingerprint() throws IOException {
        CRC32C checksum = new CRC32C();
        checksum.update((Runtime.version() + classPath).getBytes(StandardCharsets.UTF_8));
        for (Path classes : jars.keySet()) {
            for (Path file : DurableFiles.files(classes)) {
                checksum.update(file.toString().getBytes(StandardCharsets.UTF_8));
                checksum.update(Files.readAllBytes(file));
            }
        }
        return checksum.getValue();
    }

    private static void writeJar(Path classes, OutputStream jar) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(jar))) {
            zip.setLevel(0);
            for (Path file : DurableFiles.files(classes)) {
                zip.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
    }

    /** Uses several disks and TLS, so that the archive also has the classes that a cluster needs. */
    private void train() throws IOException {
        Path store = Files.createTempDirectory("flare-classes");
        try (ServerProcess server = new ServerProcess("training", store.resolve("state"))) {
            server.withPortsForDisks(3)
                    .withDisks(3)
                    .set("flare.nodes-tls.auto", true)
                    .environment("FLARE_CLUSTER_SECRET", UUID.randomUUID().toString())
                    .classPath(classPath)
                    .jvm("-XX:ArchiveClassesAtExit=" + ARCHIVE)
                    .start()
                    .awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            for (int size : List.of(16 << 10, 2 << 20)) {
                client.put("key", new byte[size]);
                client.get("key");
            }
            Admin.status(server);
            ProcessHandle.of(server.pid()).ifPresent(ProcessHandle::destroy);
            server.awaitExit(DUMP_LIMIT);
        } finally {
            DurableFiles.deleteTree(store);
        }
    }
}
