package flare.config;

import flare.config.value.NotAllowedException;
import flare.config.value.Secret;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings for encryption at rest.
 *
 * @param keyFile the file with the key that unwraps the master keys (default: {@code encryption-key} in the data
 *     directory)
 * @param newBuckets true if new buckets encrypt objects by default
 * @param staticKey a key as {@code NAME:BASE64} that takes the place of the key file
 * @param automatic true to use SSE-KMS if neither the request nor the bucket asks for encryption
 */
public record EncryptionSettings(
        Optional<Path> keyFile,
        boolean newBuckets,
        @Secret Optional<String> staticKey,
        @Secret Optional<Path> staticKeyFile,
        boolean automatic,
        VaultSettings vault) {

    public static final String FILE = "encryption-key";
    public static final String SHARE_FILE = FILE + ".share";
    public static final String MARKER_FILE = FILE + ".location";

    public EncryptionSettings {
        if (staticKeyFile
                .filter(path -> path.toString().matches("(?s).*:[A-Za-z0-9+/]{40,43}=.*"))
                .isPresent()) {
            throw new NotAllowedException("static-key-file", "the path of a file, not the key itself");
        }
        if (staticKey.isPresent() && staticKeyFile.isPresent()) {
            throw new NotAllowedException("static-key-file", "only one of static-key and static-key-file");
        }
    }

    public Path keyFileIn(Path dataDir) {
        return keyFile.orElseGet(() -> dataDir.resolve(FILE));
    }

    /**
     * Returns the marker file that records the location of a key file outside the data directory. If the key file is
     * missing at startup, the marker distinguishes an unmounted disk from a process that never had the key.
     */
    public Optional<Path> markerIn(Path dataDir) {
        return keyFile.map(elsewhere -> dataDir.resolve(MARKER_FILE));
    }

    /** Omits the static key. */
    @Override
    public String toString() {
        return "EncryptionSettings[keyFile=" + keyFile + ", newBuckets=" + newBuckets + ", staticKeyFile="
                + staticKeyFile + ", automatic=" + automatic + "]";
    }
}
