package flare.cli.migrate;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.util.io.SecretFile;
import flare.util.io.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The file of {@code --keys}, with one {@code BUCKET/KEY} per line. Spaces at the end of a line belong to the key. */
final class KeysFile {

    private static final int MAX_MEBIBYTES = 8;

    private KeysFile() {}

    /** Returns the keys by bucket. */
    static Map<String, List<String>> read(Path file) {
        Map<String, List<String>> keys = new TreeMap<>();
        List<String> lines = text(file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String[] parts =
                    lines.get(i).stripLeading().replaceFirst("^s3://", "").split("/", 2);
            if (lines.get(i).isBlank()) {
                continue;
            }
            if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
                throw invalid("Line " + (i + 1) + " of " + file + " must have the form BUCKET/KEY.");
            }
            keys.computeIfAbsent(parts[0], bucket -> new ArrayList<>()).add(parts[1]);
        }
        return keys;
    }

    private static String text(Path file) {
        try (InputStream input = Files.newInputStream(file)) {
            byte[] bytes = input.readNBytes(MAX_MEBIBYTES << 20);
            if (input.read() >= 0) {
                throw invalid(file + " is larger than " + MAX_MEBIBYTES + " MiB. Split it, and import each part.");
            }
            return TextFile.decode(bytes);
        } catch (IOException e) {
            throw invalid(SecretFile.explain(file, e));
        } catch (IllegalArgumentException e) {
            throw invalid("Cannot read " + file + ": " + e.getMessage() + ".");
        }
    }

    private static CommandFailedException invalid(String message) {
        return new CommandFailedException(ExitCode.USAGE, message);
    }
}
