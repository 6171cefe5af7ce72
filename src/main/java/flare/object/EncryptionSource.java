package flare.object;

import flare.config.VaultSettings;
import flare.util.io.DiskSet;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The locations from which this process gets the key that unwraps the master keys.
 *
 * @param marker a file that records the key file's creation, so that Flare can detect a lost key file; empty if the key
 *     file is in the data directory
 * @param chunks this process's chunk directories, used to detect that the key file is on the same disk as the data
 * @param disks the disks in {@code flare.disks}. They hold the key file, or only the marker if the key file is
 *     configured to be elsewhere.
 * @param peers the processes to ask if the key file lacks a key
 * @param automatic true to encrypt every new object
 */
public record EncryptionSource(
        Path keyFile,
        Optional<Path> marker,
        List<Path> chunks,
        Optional<DiskSet> disks,
        EncryptionKeys.Peers peers,
        Optional<StaticKeys> staticKeys,
        Optional<Vault> vault,
        boolean automatic) {

    /** @param blocking runs the calls to Vault */
    public record Vault(VaultSettings settings, Executor blocking) {}

    public EncryptionSource {
        chunks = List.copyOf(chunks);
    }

    public EncryptionDefaults defaults() {
        return new EncryptionDefaults(
                staticKeys.map(StaticKeys::name).orElse(EncryptionDefaults.STANDARD.keyName()), automatic);
    }
}
