package flare.http.token;

import flare.util.Hashes;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Tells a local command in which file the server has stored its admin token. The digest keeps another program from
 * making the command send it the content of some other file, or the token of a server on another port.
 */
public record TokenLocation(Path file, String digest) {

    /** The header of a response with status 401. */
    public static final String HEADER = "X-Flare-Token-File";

    public static TokenLocation of(Path file, String token, int port) {
        return new TokenLocation(file, digest(token, port));
    }

    public static Optional<TokenLocation> parse(String header) {
        String[] words = header.split(" ", -1);
        try {
            return words.length == 2 && words[0].startsWith("file:")
                    ? Optional.of(new TokenLocation(Path.of(URI.create(words[0])), words[1]))
                    : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    public String header() {
        return file.toUri().toASCIIString() + " " + digest;
    }

    /** Returns true if the server on this port already knows the token. */
    public boolean confirms(String token, int port) {
        return digest.equals(digest(token, port));
    }

    private static String digest(String token, int port) {
        return Hashes.sha256Hex(port + " " + token);
    }
}
