package flare.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings for encryption at rest.
 *
 * @param keyFile the file with the key that unwraps the master keys (default: {@code encryption-key} in the data
 *     directory)
 * @param newBuckets true if new buckets encrypt objects by default
 */
public record EncryptionSettings(Optional<Path> keyFile, boolean newBuckets) {

    public static final String FILE = "encryption-key";

    public Path keyFileIn(Path dataDir) {
        return keyFile.orElseGet(() -> dataDir.resolve(FILE));
    }

    /**
     * Returns the marker file that records the location of a key file outside the data directory. If the key file is
     * missing at startup, the marker distinguishes an unmounted disk from a process that never had the key.
     */
    public Optional<Path> markerIn(Path dataDir) {
        return keyFile.map(elsewhere -> dataDir.resolve(FILE + ".location"));
    }
}
