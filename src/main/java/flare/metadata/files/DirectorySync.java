package flare.metadata.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the D (synchronous directory updates) attribute, which makes renames in a directory durable. It is needed for
 * code that renames files without syncing the directory.
 */
final class DirectorySync {

    private static final Logger LOG = LoggerFactory.getLogger(DirectorySync.class);
    private static final long LIMIT_SECONDS = 5;

    private final String program;

    DirectorySync(String program) {
        this.program = program;
    }

    /** Returns true if the attribute was set. A directory that does not exist counts as a success. */
    boolean set(Path directory) {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try {
            Process process = new ProcessBuilder(program, "+D", directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return false;
            }
            return process.exitValue() == 0;
        } catch (IOException e) {
            LOG.debug("Cannot run {}", program, e);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
