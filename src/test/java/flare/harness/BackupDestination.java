package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.sync.backup.files.Location;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import flare.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A directory or a bucket for whole-store backups, with its key. The bucket is at MinIO if {@code backup.minio} names its binary. */
final class BackupDestination implements AutoCloseable {

    private static final String MINIO = System.getProperty("backup.minio", "");
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String ACCESS_KEY = "root";

    private final String address;
    private final Path work;
    private final Runnable stop;
    private final Repository repository;

    private BackupDestination(String address, Path work, Runnable stop) throws IOException {
        this.address = address;
        this.work = work;
        this.stop = stop;
        this.repository = new Location(address, ACCESS_KEY, GoldenServer.ROOT_SECRET, null).open();
        run(List.of("backup", "key", privateKey()));
    }

    static BackupDestination directory(Path work) throws IOException {
        return new BackupDestination(
                Files.createDirectories(work.resolve("backups")).toString(), work, () -> {});
    }

    static BackupDestination bucket(Path work) throws IOException {
        Files.createDirectories(work);
        if (MINIO.isEmpty()) {
            ServerProcess flare = SignedStore.configure(new ServerProcess("destination", work.resolve("flare")));
            return createBucket(flare.start().object("/"), work, flare::kill);
        }
        String host = "127.0.0.1:" + FreePorts.run(1);
        ProcessBuilder builder = new ProcessBuilder(MINIO, "server", "--address", host, "minio")
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(work.resolve("minio.log").toFile());
        builder.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        GoldenServer.ROOT_SECRET,
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_UPDATE",
                        "off"));
        Process minio = builder.start();
        return createBucket(
                URI.create("http://" + host + "/"),
                work,
                () -> minio.destroyForcibly().onExit().join());
    }

    private static BackupDestination createBucket(URI endpoint, Path work, Runnable stop) throws IOException {
        try {
            GoldenServer client = new GoldenServer(endpoint);
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> client.put("/backups", ""));
            return new BackupDestination(endpoint + "backups/site", work, stop);
        } catch (IOException | RuntimeException | AssertionError e) {
            stop.run();
            throw e;
        }
    }

    /** Lets the process reach a bucket. */
    static ServerProcess withCredentials(ServerProcess process) {
        return process.environment("FLARE_BACKUP_ACCESS_KEY", ACCESS_KEY)
                .environment("FLARE_BACKUP_SECRET_KEY", GoldenServer.ROOT_SECRET);
    }

    /** Asks the server for a backup, and does not wait for it. */
    void request(ServerProcess server, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("backup", "run", address, "--key", privateKey() + ".pub"));
        command.addAll(List.of("--no-wait", "--admin", server.admin("").toString()));
        command.addAll(List.of(options));
        run(command);
    }

    String verify() throws IOException {
        return run(List.of("backup", "verify", address, "--key", privateKey()));
    }

    List<String> restoreCommand(long number) {
        return List.of("backup", "restore", address, "--key", privateKey(), "--backup", Long.toString(number));
    }

    private String run(List<String> command) throws IOException {
        try (ServerProcess process = withCredentials(new ServerProcess("command", work.resolve("command")))) {
            process.logTo(Files.createTempFile(work, "command", ".log"));
            assertThat(process.start(command).awaitExit(LIMIT))
                    .as(() -> command + ": " + process.logTail())
                    .isZero();
            return process.log();
        }
    }

    private String privateKey() {
        return work.resolve("backup.key").toString();
    }

    List<Long> backups() throws IOException {
        return repository.backups().stream().map(Name::number).toList();
    }

    /** Adds partial files like those of killed runs, so that the next pruning lasts long enough for a kill. */
    List<String> addLeftovers() throws IOException {
        boolean isBucket = Location.isUrl(address);
        List<String> files = Stream.generate(() -> "index/" + Name.random(1) + ".tmp")
                .limit(isBucket ? 300 : 20_000)
                .sorted()
                .toList();
        for (String file : files) {
            if (isBucket) {
                repository.destination().put(file, ByteBuffer.allocate(1));
            } else {
                Files.createFile(Path.of(address, file));
            }
        }
        return files;
    }

    /** Returns the number of these files that exist. */
    int count(List<String> files) throws IOException {
        int count = 0;
        for (String file : files) {
            Optional<InputStream> content = repository.destination().open(file);
            if (content.isPresent()) {
                content.get().close();
                count++;
            }
        }
        return count;
    }

    @Override
    public String toString() {
        return address;
    }

    @Override
    public void close() {
        stop.run();
    }
}
