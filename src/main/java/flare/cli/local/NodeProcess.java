package flare.cli.local;

import flare.cli.common.CommandFailedException;
import flare.util.Interrupts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The process of one node, located by its pid file. Because pids are reused, a pid is trusted only if the process's
 * command line names the node's configuration file.
 */
final class NodeProcess {

    /** The PF_EXITING process flag from Linux's sched.h. */
    private static final long EXITING = 4;

    private static final Duration POLL = Duration.ofMillis(50);
    /** The longest time that a new process may take to exec the JVM. */
    private static final Duration YOUNG = Duration.ofSeconds(5);

    private static final String OWN_VARIABLES = "FLARE_";
    private static final String COLLECTOR = "-XX:\\+Use\\w+GC";

    /** The same options as in the launcher, which explains them. */
    static final List<String> DEFAULT_COLLECTOR = List.of(
            "-XX:+UseG1GC",
            "-XX:G1HeapRegionSize=4m",
            "-XX:GCTimeRatio=2",
            "-XX:+ExplicitGCInvokesConcurrent",
            "-XX:-G1UseAdaptiveIHOP",
            "-XX:InitiatingHeapOccupancyPercent=60",
            "-Xms32m");

    /** The launcher's options for class data sharing, huge pages and native libraries. They depend on the installation. */
    private static final List<String> INHERITED_PREFIXES = List.of(
            "-XX:SharedArchiveFile=",
            "-XX:AOTCache=",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=",
            "-XX:+UseTransparentHugePages",
            "-XX:GCLockerRetryAllocationCount=",
            "-Xlog:cds",
            "-Xlog:aot",
            "-Djava.library.path=",
            "--enable-native-access=",
            "--sun-misc-unsafe-memory-access=");
    /** The prefix of the JVM option that names the configuration file. This option identifies a node's process. */
    private static final String MARK = "-Dconfig.file=";

    private final ClusterPlan plan;
    private final ClusterDirectory directory;
    private final LocalNode node;

    NodeProcess(ClusterPlan plan, ClusterDirectory directory, LocalNode node) {
        this.plan = plan;
        this.directory = directory;
        this.node = node;
    }

    Optional<ProcessHandle> running() {
        return recordedPid().flatMap(ProcessHandle::of).filter(this::isOurs);
    }

    /** Starts the process in a new session, so that it survives the end of this command and a Ctrl-C. */
    void start() {
        ProcessBuilder builder = new ProcessBuilder(command())
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")))
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(directory.log(node).toFile()));
        // FLARE_ variables would override the node's configuration file, and MINIO_ variables would add to it.
        builder.environment().keySet().removeIf(name -> name.startsWith(OWN_VARIABLES) || name.startsWith("MINIO_"));
        try {
            Files.writeString(directory.pid(node), builder.start().pid() + "\n");
        } catch (IOException e) {
            throw new CommandFailedException("Cannot start " + node + ": " + e.getMessage(), e);
        }
    }

    /** Returns true if the process exited in time. */
    boolean kill(Duration limit) {
        running().ifPresent(ProcessHandle::destroyForcibly);
        return awaitExit(limit);
    }

    void requestStop() {
        running().ifPresent(ProcessHandle::destroy);
    }

    /** Returns true if the process exited in time. Its pid file, locks and ports have then been released. */
    boolean awaitExit(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        // An exiting process loses its command line before it releases its locks and ports, so running() would report
        // the exit too early.
        Optional<ProcessHandle> process =
                recordedPid().flatMap(ProcessHandle::of).filter(recorded -> isOurs(recorded) || isExiting(recorded));
        while (process.filter(left -> !hasExited(left)).isPresent()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            pause();
        }
        try {
            Files.deleteIfExists(directory.pid(node));
        } catch (IOException e) {
            throw ClusterDirectory.unusable(directory.pid(node), e);
        }
        return true;
    }

    static void pause() {
        Interrupts.sleep(POLL, e -> new CommandFailedException("Interrupted", e));
    }

    List<String> command() {
        List<String> command = new ArrayList<>();
        if (plan.network().separatesNodes()) {
            command.addAll(List.of("ip", "netns", "exec", plan.network().namespace(node)));
        }
        if (onPath("setsid")) {
            command.add("setsid");
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add(MARK + directory.config(node));
        command.add("-Xmx" + plan.heapMebibytes() + "m");
        if (plan.jvmOptions().stream().noneMatch(option -> option.matches(COLLECTOR))) {
            command.addAll(DEFAULT_COLLECTOR);
        }
        command.addAll(List.of(
                "-XX:MetaspaceSize=128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism="
                        + Math.max(2, Runtime.getRuntime().availableProcessors())));
        command.addAll(inherited(ManagementFactory.getRuntimeMXBean().getInputArguments()));
        command.addAll(plan.jvmOptions());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "flare.Flare", "server"));
        return command;
    }

    /** Returns the options of this JVM that the nodes need too, because they use the same runtime and class path. */
    static List<String> inherited(List<String> options) {
        return options.stream()
                .filter(option -> INHERITED_PREFIXES.stream().anyMatch(option::startsWith))
                .toList();
    }

    private static boolean onPath(String program) {
        String path = System.getenv("PATH");
        return path != null
                && Arrays.stream(path.split(":")).anyMatch(entry -> Files.isExecutable(Path.of(entry, program)));
    }

    private Optional<Long> recordedPid() {
        try {
            return Optional.of(
                    Long.parseLong(Files.readString(directory.pid(node)).strip()));
        } catch (NoSuchFileException | NumberFormatException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw ClusterDirectory.unusable(directory.pid(node), e);
        }
    }

    /**
     * Returns true if the process has exited. A zombie (state Z) that is not a child of this process counts as exited,
     * because its parent may never reap it. The zombie must have no other threads left, as they could still hold files
     * open.
     */
    private static boolean hasExited(ProcessHandle process) {
        if (!process.isAlive()) {
            return true;
        }
        boolean reapedByUs = process.parent().equals(Optional.of(ProcessHandle.current()));
        try {
            String[] fields = stat(process);
            return !reapedByUs && fields[0].equals("Z") && Integer.parseInt(fields[17]) <= 1;
        } catch (IOException e) {
            return !process.isAlive();
        }
    }

    /** Returns true if PF_EXITING is set. The command line is not used, as it is also empty for kernel threads. */
    private static boolean isExiting(ProcessHandle process) {
        try {
            return (Long.parseLong(stat(process)[6]) & EXITING) != 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the fields of /proc/PID/stat, starting with the state. Index 6 is the flags, 17 the thread count. */
    private static String[] stat(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        // The command name, which is in parentheses, may contain spaces.
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }

    /**
     * Returns true if the process is this node's. A process that has just started is checked repeatedly, because its
     * command line is empty or inconsistent during exec, which can be slow on a busy machine.
     */
    private boolean isOurs(ProcessHandle process) {
        boolean ours = hasMark(process);
        long deadline = System.nanoTime() + YOUNG.toNanos();
        while (!ours && System.nanoTime() < deadline && process.isAlive() && !isExiting(process) && isYoung(process)) {
            pause();
            ours = hasMark(process);
        }
        return ours;
    }

    private static boolean isYoung(ProcessHandle process) {
        return process.info()
                .startInstant()
                .filter(start -> start.plus(YOUNG).isAfter(Instant.now()))
                .isPresent();
    }

    /** Returns true if the command line names this node's configuration file. A zombie has no command line. */
    private boolean hasMark(ProcessHandle process) {
        Path arguments = Path.of("/proc", Long.toString(process.pid()), "cmdline");
        try {
            return Stream.of(new String(Files.readAllBytes(arguments), StandardCharsets.UTF_8).split("\0"))
                    .anyMatch(this::isMark);
        } catch (IOException e) {
            // No /proc on this system, or the process is gone.
            return process.isAlive()
                    && process.info()
                            .arguments()
                            .map(Stream::of)
                            .orElse(Stream.empty())
                            .anyMatch(this::isMark);
        }
    }

    /** Returns true if the argument names this node's configuration file, possibly through a symbolic link. */
    private boolean isMark(String argument) {
        try {
            return argument.startsWith(MARK)
                    && Files.isSameFile(Path.of(argument.substring(MARK.length())), directory.config(node));
        } catch (IOException e) {
            return false;
        }
    }
}
