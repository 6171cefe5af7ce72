package flare.object;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where this process has the key that opens all others.
 *
 * @param marker records that the key file has existed; empty if the key file is in the data directory
 * @param chunks directories of data nodes in this process
 * @param others who may have it if this process's file lacks it
 */
public record EncryptionSource(Path keyFile, Optional<Path> marker, List<Path> chunks, EncryptionKeys.Others others) {
    public EncryptionSource {
        chunks = List.copyOf(chunks);
    }

    public EncryptionSource(Path keyFile, List<Path> chunks, EncryptionKeys.Others others) {
        this(keyFile, Optional.empty(), chunks, others);
    }
}
