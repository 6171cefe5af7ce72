package flare.admin.declare;

import flare.admin.json.ApplyRequest;
import flare.config.InvalidSettingException;
import flare.model.BucketInfo.Document;
import flare.util.io.IoReason;
import flare.util.io.SecretFile;
import flare.util.io.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Reads one declaration and its inputs on this machine. It records what it has read, so that the inputs can be sent to
 * a server or checked for changes. Its methods throw {@link InvalidSettingException} for a mistake in the declaration.
 */
public final class LocalInputs implements Inputs {

    static final int MAX_BYTES = 1024 * 1024;

    private static final String STANDARD_INPUT = "standard input";

    private final Path directory;
    private final UnaryOperator<String> environment;
    private final Map<String, String> files = new HashMap<>();
    private final Map<String, String> variables = new HashMap<>();
    private final Map<Path, Optional<Document>> contents = new HashMap<>();
    private int totalBytes;

    /** @param directory the directory against which relative paths are resolved */
    LocalInputs(Path directory, UnaryOperator<String> environment) {
        this.directory = directory;
        this.environment = environment;
    }

    static LocalInputs nextTo(Path declaration) {
        return new LocalInputs(declaration.resolveSibling(""), System::getenv);
    }

    /** Checks a declaration file, and returns it together with its inputs. */
    public static ApplyRequest collect(Path declaration) {
        LocalInputs inputs = nextTo(declaration);
        return inputs.request(
                declaration.toString(),
                inputs.declarationText(declaration),
                DeclarationReader.defaultName(declaration));
    }

    /** Like {@link #collect(Path)}. Relative paths start at the working directory. */
    public static ApplyRequest collect(InputStream standardInput) {
        LocalInputs inputs = new LocalInputs(Path.of(""), System::getenv);
        try {
            return inputs.request(
                    STANDARD_INPUT, inputs.decode(STANDARD_INPUT, bytes(standardInput)), Optional.empty());
        } catch (IOException e) {
            throw new InvalidSettingException("Cannot read " + STANDARD_INPUT + ": " + IoReason.of(e));
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(String.valueOf(e.getMessage()));
        }
    }

    private ApplyRequest request(String name, String text, Optional<String> defaultName) {
        DeclarationReader.read(name, text, this, Optional.empty());
        return new ApplyRequest(name, text, files, variables, defaultName.orElse(null));
    }

    String declarationText(Path declaration) {
        try {
            return read(declaration);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String file(String path) {
        return files.computeIfAbsent(path, unread -> read(directory.resolve(path)));
    }

    @Override
    public Optional<String> variable(String name) {
        return Optional.ofNullable(variables.computeIfAbsent(name, environment));
    }

    /** Returns the bytes that were read from each file, or empty for a file that could not be read. */
    Map<Path, Optional<Document>> contentsAsRead() {
        return Map.copyOf(contents);
    }

    /** Reads the same files again. Contents are compared because a mounted secret can change and keep its time and size. */
    Map<Path, Optional<Document>> currentContents() {
        Map<Path, Optional<Document>> current = new HashMap<>();
        for (Path file : contents.keySet()) {
            try {
                current.put(file, Optional.of(new Document(bytes(file))));
            } catch (IOException unreadable) {
                // The reload that follows this change reports the reason.
                current.put(file, Optional.empty());
            }
        }
        return current;
    }

    private String read(Path file) {
        try {
            byte[] bytes = bytes(file);
            // A pipe can be read only once, so it is not checked for changes.
            if (Files.isRegularFile(file)) {
                contents.put(file, Optional.of(new Document(bytes)));
            }
            return decode(file.toString(), bytes);
        } catch (IOException e) {
            contents.put(file, Optional.empty());
            throw new IllegalArgumentException(SecretFile.explain(file, e), e);
        }
    }

    private String decode(String name, byte[] bytes) {
        totalBytes += bytes.length;
        if (totalBytes > MAX_BYTES) {
            throw new IllegalArgumentException("Cannot read " + name
                    + ": a declaration and the files that it names may have up to 1 MiB together.");
        }
        try {
            return TextFile.decode(bytes);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Cannot read " + name + ": " + e.getMessage() + ".", e);
        }
    }

    private static byte[] bytes(Path file) throws IOException {
        try (InputStream input = Files.newInputStream(file)) {
            return bytes(input);
        }
    }

    private static byte[] bytes(InputStream input) throws IOException {
        return input.readNBytes(MAX_BYTES + 1);
    }
}
