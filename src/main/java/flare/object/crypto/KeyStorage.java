package flare.object.crypto;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Durable storage for the file keys, which decrypt the cluster's master keys. Implementations are thread-safe. */
public interface KeyStorage {

    /**
     * The result of the last attempt to read the keys.
     *
     * @param stored fingerprints of the keys that a restart would find
     * @param problem the reason why no key can be read, or empty if keys are readable or were never created
     * @param copies the key files on the disks in {@code flare.disks}
     * @param copyProblems a reason for each healthy disk whose copy is incomplete or cannot be read
     * @param shares the shares on the disks in {@code flare.disks}
     */
    record Contents(
            Set<String> stored, Optional<String> problem, List<Path> copies, List<String> copyProblems, Shares shares) {

        Contents(Set<String> stored, Optional<String> problem) {
            this(stored, problem, List.of(), List.of(), Shares.NONE);
        }
    }

    /**
     * The key shares of this process.
     *
     * @param losses for each key, the lowest number of disk failures that leaves too few shares
     * @param wholeKey the file in the data directory, if it contains the keys
     * @param onOneVolume true if one of the disks' volumes also holds a second share or the whole key
     */
    record Shares(List<Path> files, Map<String, Integer> losses, Optional<Path> wholeKey, boolean onOneVolume) {

        static final Shares NONE = new Shares(List.of(), Map.of(), Optional.empty(), false);
    }

    /** Sets the rule for the next checks, without waiting for a disk. */
    default void setProtection(KeyProtection protection) {}

    /** Returns the file that an operator should back up or restore. */
    Path path();

    /** Returns the result of the last read or write, without waiting for a disk. */
    Contents contents();

    /** Like {@link #contents}, but first notices the loss of a file if that is cheap. */
    default Contents confirmedContents() {
        return contents();
    }

    /**
     * Rereads the keys.
     *
     * @param required fingerprints of the keys that decrypt the master keys; the last one decrypts the newest
     */
    Contents check(List<String> required);

    /** Returns a key. Rereads the storage if the key is not in memory, because an operator may have added it. */
    Optional<SecretKey256> find(String fingerprint);

    /** Returns the key that wraps new master keys. If there is none, creates one and stores it durably. */
    SecretKey256 latest() throws IOException;

    /** Adds a key from another process. It stays in memory even if it cannot be stored. */
    void add(SecretKey256 key) throws IOException;

    /**
     * Stores a key together with the keys that are in use, and creates missing files. Call this only on an operator's
     * command.
     *
     * @param last the key to write last, which will be used to encrypt new master keys
     */
    void restore(SecretKey256 last) throws IOException;
}
