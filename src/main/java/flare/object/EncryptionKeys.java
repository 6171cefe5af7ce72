package flare.object;

import flare.model.MasterKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The cluster's keys for encrypted objects, as an operator sees them. Stages fail with {@link flare.model.FlareException}. */
public interface EncryptionKeys {

    /**
     * @param keys the last one is for new objects
     * @param missing fingerprints of keys that should be in this process's file and are not
     * @param memoryOnly the missing keys that this process still has in memory: it reads their objects until it restarts
     * @param file where this process has its file
     * @param fileProblem the reason why the file cannot be read
     * @param besideChunks whether that is on a disk with chunks
     */
    record State(
            List<MasterKey> keys,
            List<String> missing,
            List<String> memoryOnly,
            String file,
            Optional<String> fileProblem,
            boolean besideChunks) {
        public State {
            keys = List.copyOf(keys);
            missing = List.copyOf(missing);
            memoryOnly = List.copyOf(memoryOnly);
        }
    }

    /** As far as this process knows by now, without asking anybody. */
    State known();

    /** Reads the key file, and asks other processes for the keys that this process lacks. */
    CompletionStage<State> state();

    /** Reads the key file if it is in use. SSE-S3 writes are refused while it lacks their key. Blocks; call it periodically. */
    void checkFile();

    /** Writes the keys that are only in memory back to the key file. Throws {@link flare.model.FlareException} if that fails. */
    State restoreFile();

    /**
     * From now on new objects are encrypted under another master key. Those that are there stay as they are, and readable.
     *
     * @param newFileKey whether a new key in the files is to open all master keys: somebody may have read the old one, or it is lost
     */
    CompletionStage<State> rotate(boolean newFileKey);

    /** A key out of this process's file, for another process of the cluster that lacks it. */
    Optional<byte[]> fileKey(String fingerprint);

    /** The other processes of the cluster. Stages never fail for want of an answer. */
    interface Others {

        Others NONE = fingerprint -> CompletableFuture.completedStage(Optional.empty());

        /** A key that this process's file lacks; empty where nobody has it, or answers. */
        CompletionStage<Optional<byte[]>> ask(String fingerprint);

        /** That there is a key they lack; completes once those that answer have it. */
        default CompletionStage<Void> tell() {
            return CompletableFuture.completedStage(null);
        }
    }
}
