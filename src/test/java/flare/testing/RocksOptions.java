package flare.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Reads the options that RocksDB has recorded for a database. */
public final class RocksOptions {

    private RocksOptions() {}

    /** Returns lines of the form {@code name=value}. */
    public static List<String> of(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            Path newest = files.filter(file -> file.getFileName().toString().startsWith("OPTIONS-"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            return Files.readAllLines(newest).stream().map(String::strip).toList();
        }
    }
}
