package flare.cli.common;

import flare.config.AdminSettings;
import flare.http.token.TokenLocation;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the admin token that a server on this machine has stored in its data directory. */
final class LocalToken {

    /** The default data directories of a manually started server and of the systemd service. */
    private static final List<String> DEFAULT_DIRECTORIES = List.of("flare-data", "/var/lib/flare");

    private LocalToken() {}

    /** @param dataDir the value of {@code FLARE_DATA_DIR} */
    static Optional<String> find(@Nullable String dataDir) {
        return (dataDir == null || dataDir.isBlank() ? DEFAULT_DIRECTORIES : List.of(dataDir))
                .stream()
                        .map(directory -> Path.of(directory, AdminSettings.TOKEN_FILE))
                        .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
                        .findFirst()
                        .map(LocalToken::read);
    }

    /** Returns the token in the file that a server has named, if this user may read it and the server knows it. */
    static Optional<String> find(TokenLocation location, int port) {
        return Optional.of(location.file())
                .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
                .map(LocalToken::read)
                .filter(token -> location.confirms(token, port));
    }

    private static String read(Path file) {
        try {
            return SecretFile.read(file);
        } catch (IOException e) {
            throw new CommandFailedException(SecretFile.explain(file, e));
        }
    }
}
