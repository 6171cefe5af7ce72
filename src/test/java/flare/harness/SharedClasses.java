package flare.harness;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A class data sharing archive (JEP 350) of a started server. It cuts the startup time of later servers by a third,
 * which matters because the tests start many.
 */
final class SharedClasses {

    private static final int START_SECONDS = 60;
    private static final int DUMP_SECONDS = 60;

    private final Path directory;
    private final String classPath;

    private SharedClasses() throws IOException {
        this.directory = Files.createTempDirectory("flare-classes");
        Runtime.getRuntime().addShutdownHook(new Thread(this::delete));
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            // The archive can only contain classes from jar files.
            entries.add(Files.isDirectory(Path.of(entry)) ? jar(Path.of(entry), entries.size()) : entry);
        }
        this.classPath = String.join(File.pathSeparator, entries);
        archive();
    }

    private static final class Holder {
        static final SharedClasses OF_THIS_BUILD = make();

        private static SharedClasses make() {
            try {
                return new SharedClasses();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    static SharedClasses ofThisBuild() {
        return Holder.OF_THIS_BUILD;
    }

    String classPath() {
        return classPath;
    }

    /** Returns the JVM options. If the archive cannot be used, classes are loaded normally. */
    List<String> jvmOptions() {
        return List.of("-XX:SharedArchiveFile=" + file(), "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    private Path file() {
        return directory.resolve("classes.jsa");
    }

    private String jar(Path classes, int number) throws IOException {
        Path jar = directory.resolve(number + ".jar");
        try (OutputStream file = Files.newOutputStream(jar);
                ZipOutputStream zip = new ZipOutputStream(file);
                Stream<Path> found = Files.walk(classes)) {
            zip.setLevel(0);
            for (Path one : found.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(classes.relativize(one).toString()));
                Files.copy(one, zip);
            }
        }
        return jar.toString();
    }

    private void archive() throws IOException {
        Path log = directory.resolve("log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:ArchiveClassesAtExit=" + file(), "-Xmx256m", "-XX:TieredStopAtLevel=1"));
        for (String port : List.of("http", "admin", "raft", "data")) {
            command.add("-Dflare." + port + ".port=0");
        }
        command.add("-Dflare.data-dir=" + directory.resolve("data"));
        command.addAll(List.of("-cp", classPath, "flare.Flare", "server"));
        Process server = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            for (int i = 0; i < 10 * START_SECONDS && server.isAlive(); i++) {
                if (Files.readString(log).contains("started in")) {
                    break;
                }
                Sleep.millis(100);
            }
            server.destroy();
            if (!server.waitFor(DUMP_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("the server did not end; its log: " + Files.readString(log));
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            server.destroyForcibly();
        }
    }

    private void delete() {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path one : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(one);
            }
        } catch (IOException e) {
            System.err.println(directory + " is left behind: " + e);
        }
    }
}
