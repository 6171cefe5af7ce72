package flare.http.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reloads a group of files after they change. It waits until the files are unchanged between two consecutive polls,
 * because a file may be partly written, and a certificate and its key are not replaced at the same moment.
 */
public final class FileReloader {

    private final List<Path> files;
    private List<List<?>> loaded;
    private List<List<?>> lastSeen;
    private volatile Optional<String> problem = Optional.empty();

    /** Create the reloader before the first load, so that a change during that load is not missed. */
    public FileReloader(List<Path> files) {
        this.files = List.copyOf(files);
        this.loaded = attributes();
        this.lastSeen = loaded;
    }

    /**
     * Checks the files once, and reloads them if necessary.
     *
     * @param reload loads the files, and returns the error if that fails
     * @param report receives each error that differs from the previous one
     */
    public synchronized void poll(Supplier<Optional<String>> reload, Consumer<String> report) {
        List<List<?>> now = attributes();
        boolean stable = now.equals(lastSeen);
        lastSeen = now;
        // Retry a failed load even without a change, because chmod or a corrected clock may have fixed it.
        if (stable && (problem.isPresent() || !now.equals(loaded))) {
            loaded = now;
            Optional<String> previous = problem;
            problem = reload.get();
            if (!problem.equals(previous)) {
                problem.ifPresent(report);
            }
        }
    }

    /** Returns the error of the last reload, if it failed. */
    public Optional<String> problem() {
        return problem;
    }

    private List<List<?>> attributes() {
        return files.stream().map(FileReloader::attributes).toList();
    }

    private static List<?> attributes(Path file) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            return List.of(found.lastModifiedTime(), found.size(), Optional.ofNullable(found.fileKey()));
        } catch (IOException missing) {
            return List.of();
        }
    }
}
