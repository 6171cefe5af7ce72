package flare.util.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** Each test starts a JVM, because the library can be loaded only once. */
class RocksLibraryTest {

    @TempDir
    Path temporary;

    @TempDir
    Path libraryPath;

    @Test
    void skipsAnUnusableDirectoryAndLeavesNoFile() throws Exception {
        assertThat(loadFrom(temporary.resolve("missing"), temporary)).endsWith("loaded");
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void extractsNothingOutsideAPrivateDirectory() throws Exception {
        assertThat(loadFrom(temporary.resolve("missing"))).contains("IOException", "missing");
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void needsNoDirectoryForAnInstalledLibrary() throws Exception {
        try (InputStream library =
                Environment.class.getResourceAsStream("/" + Environment.getJniLibraryFileName("rocksdb"))) {
            Files.copy(library, libraryPath.resolve(System.mapLibraryName(Environment.getJniLibraryName("rocksdb"))));
        }

        assertThat(loadFrom()).endsWith("loaded");
        assertThat(temporary).isEmptyDirectory();
    }

    private String loadFrom(Path... parents) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-Djava.library.path=" + libraryPath,
                "-cp",
                System.getProperty("java.class.path"),
                Loader.class.getName()));
        Stream.of(parents).map(Path::toString).forEach(command::add);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output.strip();
    }

    static final class Loader {
        public static void main(String[] parents) throws IOException {
            RocksLibrary.preload(Stream.of(parents).map(Path::of).toList());
            RocksDB.loadLibrary();
            System.out.println("loaded");
            // Like a kill, this skips the deletion of temporary files at exit.
            Runtime.getRuntime().halt(0);
        }
    }
}
