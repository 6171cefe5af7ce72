package flare.admin.doctor;

import flare.object.EncryptionKeys;
import flare.object.EncryptionKeys.State;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Whether this process has the key that encrypted objects need, and whether it lies apart from them. */
public final class EncryptionKeyCheck implements Check {

    private static final String NAME = "encryption key";

    private final EncryptionKeys keys;

    public EncryptionKeyCheck(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> look() {
        return keys.state().thenApply(EncryptionKeyCheck::of);
    }

    /** Returns no finding if no object was ever encrypted, unless the key file could not be used for the first one. */
    public static List<Finding> of(State state) {
        if (state.keys().isEmpty()) {
            return state.fileProblem().stream()
                    .map(
                            problem -> Finding.warn(
                                    NAME,
                                    state.file(),
                                    "no object can be encrypted: " + problem,
                                    "mount the key's disk or repair the file. To start with a new key, create an empty file there"))
                    .toList();
        }
        List<Finding> findings = new ArrayList<>();
        String cause = state.fileProblem().map(problem -> " (" + problem + ")").orElse("");
        if (!state.memoryOnly().isEmpty()) {
            findings.add(Finding.fail(
                    NAME,
                    state.file(),
                    "the key " + String.join(", ", state.memoryOnly()) + " is only in memory, not in the key file"
                            + cause
                            + ". Do not restart this process: it would lose the key. Encrypted writes are suspended",
                    "mount the key's disk, put the file back, or run 'flare encryption restore-key' to write it from"
                            + " memory"));
        }
        List<String> lost = state.missing().stream()
                .filter(key -> !state.memoryOnly().contains(key))
                .toList();
        if (!lost.isEmpty()) {
            findings.add(Finding.fail(
                    NAME,
                    state.file(),
                    "the key " + String.join(", ", lost) + " is missing" + cause
                            + ": this process can't read or write encrypted objects, and no other gave it",
                    "copy the file encryption-key of an API process that has it, or your safe copy, to "
                            + state.file()));
        }
        if (state.besideChunks()) {
            findings.add(Finding.warn(
                    NAME,
                    state.file(),
                    "the key lies on a disk with encrypted chunks: whoever takes the disk can read them",
                    "move the file to another disk, and name it in flare.encryption.key-file (docs/encryption.md)"));
        }
        return findings.isEmpty()
                ? List.of(Finding.ok(
                        NAME, state.file(), "opens all master keys. Without any copy of it encrypted objects are lost"))
                : findings;
    }
}
