package flare.object;

import flare.object.crypto.KeyExport;
import java.nio.file.Path;
import java.util.List;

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

    /** Omits the keys. */
    @Override
    public String toString() {
        return "ExportedKeys" + fingerprints;
    }
}
