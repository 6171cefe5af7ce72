package flare.object.crypto;

import flare.util.io.DiskCopies;
import flare.util.io.DiskSet.Disk;
import flare.util.io.IoReason;
import flare.util.io.SecretFile;
import flare.util.io.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key file in the data directory of a server with {@code flare.disks}. The server must run without that directory,
 * so failures are only logged. The file may hold the keys of another store, and no key is ever removed. Not thread-safe.
 */
final class DataDirectoryKey {

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryKey.class);

    private final DiskCopies copies;
    private final Path file;
    private Optional<Map<String, SecretKey256>> keys = Optional.empty();
    private Optional<String> problem = Optional.empty();
    private String volume = "";

    DataDirectoryKey(DiskCopies copies, Path file) {
        this.copies = copies;
        this.file = file.toAbsolutePath().normalize();
    }

    Path path() {
        return file;
    }

    /** Returns the keys as they were last read, by fingerprint. */
    Map<String, SecretKey256> keys() {
        if (keys.isEmpty()) {
            keys = Optional.of(Map.of());
            try {
                read();
            } catch (IOException e) {
                report(e);
            }
        }
        return keys.orElseThrow();
    }

    /** Makes the next call read the file again, because an operator may have restored it. */
    void forget() {
        keys = Optional.empty();
    }

    /** Returns true if the file holds a key and shares a volume with one of the disks. */
    boolean isOnVolumeOf(List<Disk> disks) {
        return !keys().isEmpty() && countOnSameVolume(disks) > 0;
    }

    /** Adds the keys that the file lacks, unless that would reveal them to whoever takes one of the disks. */
    void add(Collection<SecretKey256> wanted) {
        try {
            Map<String, SecretKey256> before = read();
            if (wanted.stream().allMatch(key -> before.containsKey(key.fingerprint())) || isOnListedDisk()) {
                return;
            }
            Map<String, SecretKey256> after = new LinkedHashMap<>(before);
            for (SecretKey256 key : wanted) {
                after.remove(key.fingerprint());
                after.put(key.fingerprint(), key);
            }
            copies.writeOther(file, KeyText.format(after.values()));
            keys = Optional.of(after);
            problem = Optional.empty();
        } catch (IOException e) {
            report(e);
        }
    }

    /** A volume with several of the directories has enough shares for the key anyway. */
    private boolean isOnListedDisk() throws IOException {
        Path real = copies.onOther(file, () -> file.resolveSibling(".").toRealPath());
        return countOnSameVolume(copies.disks().healthy()) == 1
                || copies.disks().directories().stream()
                        .map(disk -> disk.toAbsolutePath().normalize())
                        .anyMatch(disk -> file.startsWith(disk) || real.startsWith(disk));
    }

    private long countOnSameVolume(List<Disk> disks) {
        return disks.stream()
                .filter(disk -> !volume.isEmpty() && disk.volume().equals(volume))
                .count();
    }

    private Map<String, SecretKey256> read() throws IOException {
        KeyText text = copies.readOther(file)
                .map(content -> KeyText.parse(SecretFile.decodeLeniently(content.bytes()), file))
                .orElse(KeyText.EMPTY);
        keys = Optional.of(text.keys());
        volume = copies.onOther(file, () -> Volume.of(file.resolveSibling(".")));
        if (text.damage().isPresent()) {
            throw new IOException(text.damage().get());
        }
        return text.keys();
    }

    private void report(IOException failure) {
        Optional<String> reason = Optional.of(IoReason.of(failure));
        if (!reason.equals(problem)) {
            LOG.warn("Cannot use the encryption key file in the data directory: {}", reason.get());
        }
        problem = reason;
    }
}
