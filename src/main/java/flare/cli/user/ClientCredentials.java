package flare.cli.user;

import flare.model.user.AccessKeyText;
import flare.util.io.IoReason;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options for importing existing credentials, so that clients do not have to be reconfigured. */
final class ClientCredentials {

    private static final int MAX_BYTES = 4096;
    private static final String STDIN = "-";

    @Option(
            names = "--access-key",
            paramLabel = "KEY",
            description = "Use this access key instead of generating credentials. Requires a secret key.")
    private @Nullable String accessKey;

    @Option(
            names = "--secret-key-file",
            paramLabel = "FILE",
            description = "Read the secret key from FILE. If FILE is '-', read it from standard input.")
    private @Nullable String secretFile;

    @Option(
            names = "--secret-key",
            paramLabel = "SECRET",
            description = "The secret key. Other users of this machine can see it in the process list.")
    private @Nullable String secret;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Nullable
    String accessKey() {
        return accessKey;
    }

    @Nullable
    String secretKey() {
        if (secret != null && secretFile != null) {
            throw usageError("--secret-key and --secret-key-file cannot be used together.");
        }
        boolean given = secret != null || secretFile != null;
        if (given != (accessKey != null)) {
            throw usageError(
                    given
                            ? "A secret key requires --access-key."
                            : "--access-key " + AccessKeyText.redact(String.valueOf(accessKey))
                                    + " requires a secret key. Add --secret-key-file FILE (- for standard input).");
        }
        return secretFile == null ? secret : read(secretFile);
    }

    boolean readsStandardInput() {
        return STDIN.equals(secretFile);
    }

    private String read(String file) {
        try {
            String text = file.equals(STDIN) ? SecretFile.read(System.in) : SecretFile.read(Path.of(file));
            if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
                throw usageError("--secret-key-file " + file + " is too long for a secret key: more than " + MAX_BYTES
                        + " bytes.");
            }
            return text;
        } catch (IOException e) {
            throw usageError("Cannot read --secret-key-file " + file + ": " + IoReason.of(e));
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
