package flare.harness;

import static org.awaitility.Awaitility.await;

import flare.auth.sigv4.Signer;
import flare.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Flare process that can be started, killed, suspended and restarted with the same ports and directory. */
final class ServerProcess implements AutoCloseable {

    /** Detects a start that hangs. On a busy host, a start beside other servers can take over two minutes. */
    private static final Duration READY_LIMIT = Duration.ofMinutes(4);

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final String name;
    private final Path directory;
    private final Map<String, String> settings = new LinkedHashMap<>();
    /** The processes live for only seconds, so the optimizing JIT compiler would cost more than it saves. */
    private final List<String> jvmOptions = new ArrayList<>(List.of(
            "-Xmx256m",
            "-ea:flare.util.memory.BufferPool",
            "-XX:MetaspaceSize=128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1"));

    private final Map<String, String> environment = new LinkedHashMap<>();
    private final List<String> arguments = new ArrayList<>();
    private List<String> launcher = List.of();
    private List<Path> disks;
    private Ports ports;
    private String host = "127.0.0.1";
    /** The class path of a different build, if one is used. */
    private Optional<String> classPath = Optional.empty();

    /** The {@code bin/flare} of a package, if one is used. */
    private Optional<Path> script = Optional.empty();

    private Path log;
    private volatile @Nullable Process process;

    /**
     * Creates the process without starting it.
     *
     * @param directory the data directory; the log file is written next to it
     */
    ServerProcess(String name, Path directory) {
        this.name = name;
        this.directory = directory;
        this.disks = List.of(directory);
        this.log = directory.resolveSibling(directory.getFileName() + ".log");
        this.ports = Ports.free();
        set("flare.data-dir", directory.toString());
        setPorts();
    }

    /** Reserves enough ports for a data node and for Raft peers on each disk. */
    ServerProcess withPortsForDisks(int disks) {
        int raftPorts = 4 * disks;
        int first = FreePorts.run(2 + raftPorts + disks);
        ports = new Ports(first, first + 1, first + 2, first + 2 + raftPorts);
        setPorts();
        return this;
    }

    /** Lists disks on the command line. They are next to the data directory. */
    ServerProcess withDisks(int count) {
        disks = IntStream.rangeClosed(1, count)
                .mapToObj(number -> directory.resolveSibling(name + "-disk" + number))
                .toList();
        return arguments(disks.stream().map(Path::toString).toList());
    }

    /** Returns the listed disks, or the data directory if there are none. */
    List<Path> disks() {
        return disks;
    }

    ServerProcess inNetworkNamespace(String namespace) {
        // "ip netns exec" would also copy the mounts, and so keep the disks of other tests mounted.
        launcher = List.of("nsenter", "--net=/run/netns/" + namespace);
        return this;
    }

    /** Makes the process listen on another loopback address, so that several processes can use the same ports. */
    ServerProcess at(String address, Ports shared) {
        host = address;
        ports = shared;
        setPorts();
        return set("flare.bind", address);
    }

    /** Adds arguments after {@code flare server}. */
    ServerProcess arguments(List<String> more) {
        arguments.addAll(more);
        return this;
    }

    /** Removes all arguments, so that the next start can use another command line. */
    ServerProcess withoutArguments() {
        arguments.clear();
        return this;
    }

    private void setPorts() {
        set("flare.http.port", ports.http());
        set("flare.admin.port", ports.admin());
        set("flare.raft.port", ports.raft());
        set("flare.data.port", ports.data());
    }

    ServerProcess set(String key, Object value) {
        settings.put(key, value.toString());
        return this;
    }

    ServerProcess jvm(String... options) {
        jvmOptions.addAll(List.of(options));
        return this;
    }

    /** Runs a different build from the next start on. */
    ServerProcess classPath(String classPath) {
        this.classPath = Optional.of(classPath).filter(path -> !path.equals(System.getProperty("java.class.path")));
        return this;
    }

    /** Starts through a package's {@code bin/flare}, which chooses the JVM options. System properties are kept. */
    ServerProcess packaged(Path script) {
        this.script = Optional.of(script);
        jvmOptions.removeIf(option -> !option.startsWith("-D"));
        return this;
    }

    ServerProcess environment(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Adds a library to LD_PRELOAD. */
    ServerProcess preload(Path library) {
        environment.merge("LD_PRELOAD", library.toString(), (earlier, added) -> earlier + ":" + added);
        return this;
    }

    void unsetEnvironment(String name) {
        environment.remove(name);
    }

    ServerProcess unset(String key) {
        settings.remove(key);
        return this;
    }

    ServerProcess start() {
        return start(List.of("server"));
    }

    /** Runs any subcommand with the settings, the variables and the arguments of the server. */
    ServerProcess start(List<String> subcommand) {
        if (isAlive()) {
            throw new IllegalStateException(name + " is running");
        }
        List<String> command = new ArrayList<>(launcher);
        command.add(script.orElse(Path.of(System.getProperty("java.home"), "bin", "java"))
                .toString());
        command.addAll(jvmOptions);
        settings.forEach((key, value) -> command.add("-D" + key + "=" + value));
        if (script.isEmpty()) {
            command.addAll(mainClassArguments());
        }
        command.addAll(subcommand);
        command.addAll(arguments);
        try {
            Files.createDirectories(directory);
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().putAll(environment);
            process = builder.start();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> mainClassArguments() {
        List<String> words = new ArrayList<>(List.of("-Djava.util.concurrent.ForkJoinPool.common.parallelism=2"));
        if (classPath.isEmpty()) {
            words.addAll(SharedClasses.ofThisBuild().jvmOptions());
        }
        words.addAll(List.of(
                "-cp", classPath.orElseGet(() -> SharedClasses.ofThisBuild().classPath()), "flare.Flare"));
        return words;
    }

    ServerProcess awaitReady() {
        return await("ready");
    }

    boolean isReady() {
        return answers("ready");
    }

    ServerProcess awaitLive() {
        return await("live");
    }

    private ServerProcess await(String health) {
        long deadline = System.nanoTime() + READY_LIMIT.toNanos();
        while (!answers(health)) {
            if (!isAlive() || System.nanoTime() > deadline) {
                throw new IllegalStateException(name + " is not " + health + "; its log ends with:\n" + logTail());
            }
            Sleep.millis(50);
        }
        return this;
    }

    private boolean answers(String health) {
        try {
            HttpRequest request = HttpRequest.newBuilder(admin("/health/" + health))
                    .timeout(Duration.ofSeconds(2))
                    .build();
            return HTTP.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sends SIGKILL and waits for the process to exit. */
    void kill() {
        if (process != null) {
            process.destroyForcibly();
            awaitExit(Duration.ofSeconds(20));
        }
    }

    /** Sends SIGTERM and returns the exit status. */
    int stop() {
        if (process == null) {
            throw new IllegalStateException(name + " was not started");
        }
        process.destroy();
        return awaitExit(Duration.ofSeconds(60));
    }

    int awaitExit(Duration limit) {
        if (process == null) {
            throw new IllegalStateException(name + " was not started");
        }
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(name + " did not exit within " + limit);
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Suspends the process with SIGSTOP. Its sockets stay open. */
    void suspend() throws IOException {
        signal("STOP");
    }

    void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid()))
                .inheritIO()
                .start();
        try {
            if (kill.waitFor() != 0) {
                throw new IOException("kill -" + name + " of " + this.name + " failed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    long pid() {
        if (process == null) {
            throw new IllegalStateException(name + " was not started");
        }
        return process.pid();
    }

    /** Returns the peak resident memory in bytes, as reported by Linux. */
    long peakResidentBytes() {
        return statusValue("VmHWM:") * 1024;
    }

    long residentBytes() {
        return statusValue("VmRSS:") * 1024;
    }

    /** Returns the number of threads, including those of the JVM and of native libraries. */
    long threads() {
        return statusValue("Threads:");
    }

    private long statusValue(String label) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid() + "/status")).stream()
                    .filter(line -> line.startsWith(label))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines of the memory map for RocksDB's library. The JVM crashes if it cannot read a page of that file. */
    List<String> libraryMappings() throws IOException {
        return mappings("librocksdb");
    }

    /** Returns the lines of the memory map that contain the text. */
    List<String> mappings(String text) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid() + "/maps")).stream()
                .filter(mapping -> mapping.contains(text))
                .toList();
    }

    /** Returns the number of open files and sockets. */
    int descriptors() {
        try (Stream<Path> files = Files.list(Path.of("/proc/" + pid() + "/fd"))) {
            return (int) files.count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String name() {
        return name;
    }

    Path directory() {
        return directory;
    }

    Ports ports() {
        return ports;
    }

    URI object(String path) {
        return URI.create("http://" + host + ":" + ports.http() + path);
    }

    URI admin(String path) {
        return URI.create("http://" + host + ":" + ports.admin() + path);
    }

    /** Starts a request to the admin API, with the token that the server has stored, if any. */
    HttpRequest.Builder adminRequest(String path) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(admin(path));
        Path token = directory.resolve("admin-token");
        return Files.exists(token)
                ? request.header(
                        "Authorization", "Bearer " + Files.readString(token).strip())
                : request;
    }

    /** Returns a signer for the root credentials in the environment, if there are any. */
    Optional<Signer> rootSigner() {
        return Optional.ofNullable(environment.get("FLARE_ROOT_SECRET_KEY"))
                .flatMap(secret -> Optional.ofNullable(environment.get("FLARE_ROOT_ACCESS_KEY"))
                        .map(key -> GoldenServer.signer(key, secret)));
    }

    /** Returns the log output of all runs of this process. */
    String log() throws IOException {
        return Files.readString(log);
    }

    ServerProcess logTo(Path file) {
        log = file;
        return this;
    }

    String logTail() {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
        } catch (IOException e) {
            return "(" + e + ")";
        }
    }

    @Override
    public void close() {
        kill();
    }

    /** Consecutive ports. Additional data nodes in the process use the ports after the last one. */
    record Ports(int http, int admin, int raft, int data) {

        private static final int RUN = 8;

        static Ports free() {
            int first = FreePorts.run(RUN);
            return new Ports(first, first + 1, first + 2, first + 3);
        }
    }
}
