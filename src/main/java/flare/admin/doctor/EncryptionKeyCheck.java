package flare.admin.doctor;

import flare.object.EncryptionKeys;
import flare.object.EncryptionKeys.State;
import flare.object.EncryptionKeys.Vault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks that this process has the encryption key file, and that the file is not on a disk with encrypted data. */
public final class EncryptionKeyCheck {

    static final String NAME = "encryption key";

    private EncryptionKeyCheck() {}

    public static Check create(EncryptionKeys keys) {
        return Check.of(NAME, () -> keys.state().thenApply(EncryptionKeyCheck::of));
    }

    /**
     * Returns the findings for the state of the keys. Before any key exists, only checks that the key file is usable.
     */
    public static List<Finding> of(State state) {
        Optional<Vault> vault = state.vault();
        Optional<Finding> locked = VaultCheck.findLocked(state);
        if (locked.isPresent()) {
            return List.of(locked.get());
        }
        if (vault.filter(Vault::inUse).isPresent() && state.missing().isEmpty()) {
            return VaultCheck.ofStoreInVault(state, vault.get());
        }
        List<Finding> findings = new ArrayList<>(ofLocalKey(state));
        vault.filter(configured -> !configured.inUse())
                .map(VaultCheck::ofKeyOutside)
                .ifPresent(findings::add);
        return findings;
    }

    private static List<Finding> ofLocalKey(State state) {
        if (state.keys().isEmpty()) {
            return state.fileProblem().stream()
                    .filter(problem -> state.staticKey().isEmpty())
                    .map(problem -> Finding.warn(
                            NAME,
                            state.file(),
                            "objects cannot be encrypted: " + problem,
                            "Mount the key's disk or repair the file. To start with a new key, "
                                    + "create an empty file at this path"))
                    .toList();
        }
        List<Finding> findings = new ArrayList<>();
        if (!state.memoryOnly().isEmpty()) {
            findings.add(Finding.fail(
                    NAME,
                    state.file(),
                    "the key " + String.join(", ", state.memoryOnly()) + " is only in memory, not in the key file"
                            + cause(state)
                            + ". Do not restart this process: it would lose the key. Encrypted writes are suspended",
                    "Mount the key's disk, put the file back, or run 'flare encryption restore-key' to "
                            + "write it from memory"));
        }
        findMissingKey(state).ifPresent(findings::add);
        if (state.staticKey().isPresent()) {
            return findings.isEmpty()
                    ? List.of(ofStaticKey(state, state.staticKey().get()))
                    : findings;
        }
        findings.addAll(ofCopies(state));
        if (state.onDataDisk()) {
            findings.add(Finding.warn(
                    NAME,
                    state.file(),
                    "the key is on the same disk as encrypted chunks, so anyone who takes the disk can decrypt them",
                    wayOffTheDisks(state) + " (docs/encryption.md)"));
        }
        return findings.isEmpty()
                ? List.of(Finding.ok(
                        NAME,
                        state.file(),
                        state.shares().files().isEmpty()
                                ? "the file can decrypt all master keys. Keep a backup: encrypted objects are lost "
                                        + "without this file"
                                : "each disk holds only a share of the key. Keep a backup from 'flare encryption "
                                        + "export-key': encrypted objects are lost without the key"))
                : findings;
    }

    /** Returns a finding if this process lacks an encryption key. */
    public static Optional<Finding> findMissingKey(State state) {
        return VaultCheck.findLocked(state).or(() -> findMissingLocalKey(state));
    }

    private static Optional<Finding> findMissingLocalKey(State state) {
        List<String> lost = state.missing().stream()
                .filter(key -> !state.memoryOnly().contains(key))
                .toList();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.fail(
                NAME,
                state.file(),
                "the key " + String.join(", ", lost) + " is missing" + cause(state)
                        + " and no other process supplied it, so this process cannot read or write encrypted objects",
                state.staticKey()
                                .map(key -> "The static key has the fingerprint " + key + ". ")
                                .orElse("")
                        + "In a cluster, start the other machines, from which this one fetches the key. "
                        + "If the missing key is a static key, restart with it in FLARE_STATIC_KEY or"
                        + " MINIO_KMS_SECRET_KEY. Otherwise, it is in a key file. "
                        + "Copy the file encryption-key from your backup, or from 'flare encryption export-key' on a machine that has it, to "
                        + state.file()));
    }

    private static String cause(State state) {
        return state.fileProblem().map(problem -> " (" + problem + ")").orElse("");
    }

    private static String wayOffTheDisks(State state) {
        String elsewhere = "write the key to a disk without data with 'flare encryption export-key', set"
                + " flare.encryption.key-file to its path, restart, and delete the key files from every data disk";
        if (state.copies().contains(state.file())) {
            return "Flare replaces the key with shares once the store is at feature level 13 and has enough healthy"
                    + " disks. Otherwise, " + elsewhere;
        }
        return state.shares().files().isEmpty()
                ? "Move the file to another disk and set flare.encryption.key-file to its path"
                : "Give each listed directory and flare.data-dir a file system of its own, or " + elsewhere;
    }

    private static Finding ofStaticKey(State state, String fingerprint) {
        String subject = "static key " + fingerprint;
        if (state.keys().stream().anyMatch(key -> !key.fileKey().equals(fingerprint))) {
            return Finding.warn(
                    NAME,
                    subject,
                    "the master keys still depend on an earlier key",
                    "Set the static key on every API node, then run 'flare encryption rotate-key --new-file-key'");
        }
        if (!state.copies().isEmpty()) {
            return Finding.warn(
                    NAME,
                    subject,
                    "unused key files remain: " + String.join(", ", state.copies()),
                    "Keep one copy elsewhere for earlier metadata backups. Then stop the server and delete the files");
        }
        return Finding.ok(
                NAME,
                subject,
                "the key can decrypt all master keys. Keep a backup: encrypted objects are lost without it");
    }

    private static List<Finding> ofCopies(State state) {
        List<Finding> findings = new ArrayList<>();
        state.copyProblems()
                .forEach(problem -> findings.add(Finding.warn(
                        NAME,
                        state.file(),
                        "a disk lacks a usable copy of the key file: " + problem,
                        "Make the file and its directory accessible to the server, or move the file away. "
                                + "Flare then writes a new copy")));
        // Never advise deleting a file that may hold the last copy of a key.
        if (!state.copies().isEmpty() && !state.copies().contains(state.file())) {
            findings.add(Finding.warn(
                    NAME,
                    state.file(),
                    "unused key files remain on the data disks, so anyone who takes a disk may be able to decrypt "
                            + "its chunks: " + String.join(", ", state.copies()),
                    state.missing().isEmpty()
                            ? "Back up " + state.file() + ", and then delete these files"
                            : "Keep these files for now, because they may contain the missing key"));
        }
        return findings;
    }
}
