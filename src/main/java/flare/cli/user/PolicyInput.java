package flare.cli.user;

import flare.util.io.IoReason;
import flare.util.io.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Reads policy files, and prints the server's warnings about them. */
final class PolicyInput {

    /** The read limit. It is well above the server's limit, which applies to the text in UTF-8. */
    private static final int MAX_FILE_BYTES = 256 * 1024;

    private PolicyInput() {}

    /** @param file a path, or {@code -} for standard input */
    static String read(CommandSpec spec, String option, String file) {
        String source = option + " " + file;
        try {
            byte[] bytes = file.equals("-") ? System.in.readNBytes(MAX_FILE_BYTES + 1) : readFile(Path.of(file));
            if (bytes.length > MAX_FILE_BYTES) {
                throw new ParameterException(spec.commandLine(), source + " is too large for a policy.");
            }
            String text = TextFile.decode(bytes);
            if (text.isBlank()) {
                throw new ParameterException(spec.commandLine(), source + " is empty.");
            }
            return text;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), source + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "Cannot read " + source + ": " + IoReason.of(e));
        }
    }

    private static byte[] readFile(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_FILE_BYTES + 1);
        }
    }

    static void warn(CommandSpec spec, String subject, List<String> warnings) {
        PrintWriter err = spec.commandLine().getErr();
        warnings.forEach(warning -> err.println("flare: warning: " + subject + ": " + warning));
    }
}
