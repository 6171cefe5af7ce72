package flare.object;

import flare.object.crypto.KeyExport;
import flare.object.crypto.KeyFile;
import flare.object.crypto.SecretKey256;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/**
 * The file keys that were found in a server's directories.
 *
 * @param keyFile the content of a key file with all of them
 * @param incomplete the fingerprints of the keys of which too few shares were found
 * @param missingFiles the key files elsewhere that the server has used, but in which no key was found
 * @param problems a message for each directory or file that could not be read
 */
public record ExportedKeys(
        String keyFile,
        List<String> fingerprints,
        List<String> incomplete,
        List<Path> missingFiles,
        List<String> problems) {

    /** Reads key files and shares without changing them. */
    public static ExportedKeys read(List<Path> directories) {
        KeyExport found = KeyExport.of(directories);
        return new ExportedKeys(
                found.keyFile(), found.fingerprints(), found.incomplete(), found.missingFiles(), found.problems());
    }

    /** Adds keys to a key file, which it creates if necessary. The last key then encrypts new master keys. */
    public static void addTo(Path file, List<byte[]> keys) throws IOException {
        KeyFile storage = new KeyFile(file, Optional.empty(), Optional.empty(), new SecureRandom());
        for (byte[] key : keys) {
            storage.restore(SecretKey256.of(key));
        }
    }

    /** Omits the keys. */
    @Override
    public String toString() {
        return "ExportedKeys" + fingerprints;
    }
}
