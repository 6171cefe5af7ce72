package flare.object;

import flare.model.encryption.MasterKey;
import flare.model.encryption.NamedKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Administration of the cluster's encryption keys. Stages fail with {@link flare.model.FlareException}. */
public interface EncryptionKeys {

    /**
     * The state of the keys in this process.
     *
     * @param keys the master keys; the last one of each name encrypts new objects
     * @param missing fingerprints of keys that are required but absent from this process's key file
     * @param memoryOnly the missing keys that are still in memory, and therefore usable until a restart
     * @param file the path of the key file
     * @param fileProblem the reason why the file cannot be read
     * @param onDataDisk true if the file is on the same disk as chunks
     * @param copies the key files on the disks in {@code flare.disks}. If they do not include {@code file}, they are
     *     unused files from the time before the key was moved.
     * @param copyProblems a reason for each healthy disk whose copy is incomplete or cannot be read
     * @param staticKey the fingerprint of the static key. With such a key, {@code copies} lists every key file.
     * @param shares the shares of the keys on the disks in {@code flare.disks}
     * @param vault present if Vault is configured or needed. While it is in use, {@code copies} lists every key file.
     */
    record State(
            List<MasterKey> keys,
            List<String> missing,
            List<String> memoryOnly,
            String file,
            Optional<String> fileProblem,
            boolean onDataDisk,
            List<String> copies,
            List<String> copyProblems,
            Optional<String> staticKey,
            Shares shares,
            Optional<Vault> vault) {
        public State {
            keys = List.copyOf(keys);
            missing = List.copyOf(missing);
            memoryOnly = List.copyOf(memoryOnly);
            copies = List.copyOf(copies);
            copyProblems = List.copyOf(copyProblems);
        }
    }

    /** @param losses for each key, the lowest number of disk failures that leaves too few shares */
    record Shares(List<String> files, Map<String, Integer> losses) {
        public static final Shares NONE = new Shares(List.of(), Map.of());
    }

    /**
     * @param key a description of the transit key
     * @param inUse true if the current file key is in Vault, or the first one will be
     * @param problem the reason why the last call to Vault failed
     */
    record Vault(String key, boolean inUse, Optional<String> problem) {}

    /** Returns the cached state, without reading the file or contacting other processes. */
    State known();

    /** Reads the key file, asks other processes for missing keys, and returns the resulting state. */
    CompletionStage<State> state();

    /**
     * Rereads the key file if the cluster has master keys. While a required key is missing from the file, SSE-S3 writes
     * fail. This method blocks, and should be called periodically.
     */
    void checkFile();

    /**
     * Finds out whether shares may take the place of the whole key on the disks. The next {@link #checkFile} applies the
     * result. This method should be called periodically.
     */
    CompletionStage<?> reviewProtection();

    /**
     * Asks Vault for its keys again if that is due, and forgets those that it refuses. Also creates the first key of a
     * store that has Vault settings. This method should be called periodically, and never concurrently.
     */
    CompletionStage<?> reviewVault();

    /** Fails unless this process can decrypt a new file key with Vault. Returns the fingerprints in its key files. */
    CompletionStage<Set<String>> acceptVaultKey(String fingerprint, String ciphertext);

    /**
     * Rewraps all master keys with a new file key, in one metadata command. After a move to Vault, each process deletes
     * its key files.
     *
     * @param toVault false for a key file or the static key
     */
    CompletionStage<State> move(boolean toVault);

    /** Writes the keys that are only in memory back to the key file, or throws {@link flare.model.FlareException}. */
    State restoreFile();

    /**
     * Creates a new master key for new objects. Existing objects are unchanged and stay readable.
     *
     * @param newFileKey true to also create a new file key and rewrap all master keys with it. Use this if the old file
     *     key was leaked or lost. A key in Vault is replaced there. Otherwise, a static key becomes the new file key.
     */
    CompletionStage<State> rotate(boolean newFileKey);

    /** Returns the keys for SSE-KMS, ordered by name. */
    CompletionStage<List<NamedKey>> listNamed();

    /** Changes a named key and returns its new state. Fails with KMS_KEY_EXISTS or NO_SUCH_KMS_KEY. */
    CompletionStage<NamedKey> changeNamed(String name, NamedKey.Action action);

    /** Adds the given version of a named key, counted from 1. Fails with KMS_KEY_EXISTS if another caller has added it. */
    CompletionStage<?> addNamedVersion(String name, long version);

    /** Returns a key from this process's key file, so that it can be sent to a process that lacks the key. */
    Optional<byte[]> fileKey(String fingerprint);

    /** The other processes of the cluster. The methods complete normally even if a process is unreachable. */
    interface Peers {

        /** Fetches a key that this process lacks. Returns empty if no reachable process has it. */
        CompletionStage<Optional<byte[]>> fetch(String fingerprint);

        /** Fails with CONFLICT if the static key of a reachable process has another fingerprint, or only one side has a key. */
        CompletionStage<Void> requireSameStaticKey(Optional<String> fingerprint);

        /**
         * Fails with CONFLICT unless each running process confirms that it can decrypt a new file key with Vault. Returns the
         * fingerprints in their key files.
         */
        CompletionStage<Set<String>> requireVaultAccess(String fingerprint, String ciphertext);

        /**
         * Returns, for each other process, the number of disk failures that destroy its shares of each key. The map of
         * an unreachable process is empty.
         */
        CompletionStage<List<Map<String, Integer>>> shareLosses();

        /** Notifies the other processes of a new key. Completes when all reachable ones have fetched it. */
        CompletionStage<Void> announceNewKey();
    }
}
