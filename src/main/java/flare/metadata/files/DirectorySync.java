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

    /** The possible results of setting the attribute, from best to worst. */
    enum Outcome {
        SET,
        NOT_SUPPORTED,
        NO_PROGRAM;

        Outcome and(Outcome other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(DirectorySync.class);
    private static final long LIMIT_SECONDS = 5;

    private final String program;

    DirectorySync(String program) {
        this.program = program;
    }

    /** Sets the attribute. A directory that does not exist counts as a success. */
    Outcome set(Path directory) {
        if (!Files.isDirectory(directory)) {
            return Outcome.SET;
        }
        try {
            Process process = new ProcessBuilder(program, "+D", directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return Outcome.NOT_SUPPORTED;
            }
            return process.exitValue() == 0 ? Outcome.SET : Outcome.NOT_SUPPORTED;
        } catch (IOException e) {
            LOG.debug("Cannot run {}", program, e);
            return Outcome.NO_PROGRAM;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Outcome.NOT_SUPPORTED;
        }
    }
}
