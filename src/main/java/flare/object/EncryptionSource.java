package flare.object;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The locations from which this process gets the key that unwraps the master keys.
 *
 * @param marker a file that shows that the key file was created, which lets Flare detect a lost key file; empty if the
 *     key file is in the data directory
 * @param chunks the directories of the data nodes in this process
 * @param peers the processes to ask if the key file lacks a key
 */
public record EncryptionSource(Path keyFile, Optional<Path> marker, List<Path> chunks, EncryptionKeys.Peers peers) {
    public EncryptionSource {
        chunks = List.copyOf(chunks);
    }
}
