package flare.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs the host's programs. */
public final class Programs {

    private Programs() {}

    /** Returns the program's output. Throws {@link IOException} if it fails. */
    public static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", command) + ": " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        return output;
    }
}
