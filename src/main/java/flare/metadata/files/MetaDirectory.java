package flare.metadata.files;

import flare.io.DurableFiles;
import flare.io.LockFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The directory of one peer's metadata, held by one process: who it belongs to ({@code identity}), Ratis' own directory
 * ({@code raft}) and the live state ({@code state}). The identity is written once the Raft directory is formatted and
 * before the peer votes; from then on an empty Raft directory means lost votes and lost log, and opening is refused.
 */
public final class MetaDirectory implements AutoCloseable {

    /** The peer and group a directory belongs to for good. */
    public record Identity(String peer, UUID group) {}

    /** A founder's own name is not allowed for one that joins, and founders may all be gone. */
    public static final String JOINING =
            "with flare.raft.join = true, a new flare.raft.peer, and flare.raft.peers that are there";

    public static final String IDENTITY = "identity";
    private static final String FORMAT = "flare-meta 1";

    private final Path root;
    private final LockFile lock;
    private volatile DirectorySync.Outcome renames = DirectorySync.Outcome.NO_PROGRAM;

    private MetaDirectory(Path root, LockFile lock) {
        this.root = root;
        this.lock = lock;
    }

    /** Creates what is missing. Throws {@link IOException} with a sentence if another process uses it. */
    public static MetaDirectory open(Path root) throws IOException {
        Path absolute = root.toAbsolutePath().normalize();
        Files.createDirectories(absolute.resolve("raft"));
        Files.createDirectories(absolute.resolve("state"));
        LockFile lock = LockFile.tryAcquire(absolute.resolve("lock"))
                .orElseThrow(() -> new IOException("the metadata directory " + absolute
                        + " is in use by another process: two of them would destroy it"));
        try {
            MetaDirectory directory = new MetaDirectory(absolute, lock);
            // Left behind where a process died in a check: links that hold on to tables.
            DurableFiles.deleteTree(directory.scratch());
            DurableFiles.deleteTree(directory.exported());
            directory.makeRenamesDurable();
            return directory;
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    /** For a checkpoint that is looked at and deleted. */
    public Path scratch() {
        return root.resolve("fsck");
    }

    /** For a checkpoint that is sent to an operator, and deleted. */
    public Path exported() {
        return root.resolve("export");
    }

    /** For what an import makes before it counts. */
    public Path importing() {
        return root.resolve("import");
    }

    private void refuseHalfImport() throws IOException {
        if (Files.exists(importing())) {
            throw new IOException("the metadata directory " + root + " holds an import that did not end: remove the"
                    + " directory, and run 'flare metadata import' again");
        }
    }

    /** Whether it belongs to no peer yet. */
    public boolean unidentified() {
        return !Files.exists(identityFile());
    }

    /** Of an import that failed. */
    public void forgetGroups() throws IOException {
        try (Stream<Path> groups = Files.list(raft())) {
            for (Path group : groups.toList()) {
                DurableFiles.deleteTree(group);
            }
        }
    }

    /** Throws {@link IOException} with a sentence if anything was ever kept here. */
    public void requireUnused() throws IOException {
        refuseHalfImport();
        try (Stream<Path> groups = Files.list(raft());
                Stream<Path> states = Files.list(state())) {
            boolean used = Files.exists(identityFile())
                    || Files.exists(foundingFile())
                    || joining()
                    || groups.findAny().isPresent()
                    || states.findAny().isPresent();
            if (used) {
                throw new IOException("the metadata directory " + root + " is not empty: metadata is imported into an"
                        + " empty one only. Move it away if what it has may go");
            }
        }
    }

    /** Whether its directories could be made to keep renames through a power loss. */
    public boolean renamesDurable() {
        return renames == DirectorySync.Outcome.SET;
    }

    public Path root() {
        return root;
    }

    public Path raft() {
        return root.resolve("raft");
    }

    public Path state() {
        return root.resolve("state");
    }

    /**
     * Who the directory belongs to; empty until it was used. Throws {@link IOException} with a sentence where it is not this
     * process's to use, or has lost what it voted on.
     *
     * @param name the peer's id in the settings; one that joined has it with a random end
     */
    public Optional<Identity> identity(String name) throws IOException {
        refuseHalfImport();
        Optional<Identity> found = readIdentity();
        if (found.isPresent()) {
            check(found.get(), name);
            // Whoever empties the directory but for the mark must not pass for one that never voted.
            unmarkFounding();
        }
        return found;
    }

    /** Whether the group has not yet been seen to have this peer. */
    public boolean joining() {
        return Files.exists(joiningFile());
    }

    public void setJoining(boolean joining) throws IOException {
        if (joining) {
            DurableFiles.replace(joiningFile(), new byte[0]);
        } else {
            Files.deleteIfExists(joiningFile());
        }
    }

    private Path joiningFile() {
        return root.resolve("joining");
    }

    /** Whether this founder was marked when none had the group yet. */
    public boolean founding(Identity identity) throws IOException {
        return Files.exists(foundingFile()) && Files.readString(foundingFile()).equals(render(identity));
    }

    public void markFounding(Identity identity) throws IOException {
        DurableFiles.replace(foundingFile(), render(identity).getBytes(StandardCharsets.UTF_8));
    }

    private void unmarkFounding() throws IOException {
        if (Files.deleteIfExists(foundingFile())) {
            DurableFiles.sync(root);
        }
    }

    private Path foundingFile() {
        return root.resolve("founding");
    }

    /** Does nothing when it is there already. */
    public void initialised(Identity identity) throws IOException {
        if (!Files.exists(identityFile())) {
            DurableFiles.sync(raft());
            DurableFiles.sync(root);
            // Ratis has made its directories since open(), and btrfs does not pass the attribute on to new ones.
            makeRenamesDurable();
            DurableFiles.replace(identityFile(), render(identity).getBytes(StandardCharsets.UTF_8));
        }
        unmarkFounding();
    }

    /** How a process whose peer was removed takes part again. */
    public static String joinAnew() {
        return "Start it " + JOINING + ": it follows under a new id, and 'flare raft add NEW' has that vote";
    }

    /** How a process whose metadata is lost takes part again, and the peer that it was, no more. */
    public static String comeBack(String peer) {
        return "Start it " + JOINING + ": it follows under a new id, and 'flare raft add NEW --replace " + peer
                + "' has that vote in the place of " + peer;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private void check(Identity identity, String name) throws IOException {
        if (!identity.peer().equals(name) && !identity.peer().matches(Pattern.quote(name) + "-[0-9a-f]{8}")) {
            throw new IOException("the metadata directory " + root + " belongs to peer " + identity.peer()
                    + ", but this process is peer " + name);
        }
        if (!Files.exists(current(identity).resolve("raft-meta"))) {
            throw new IOException("peer " + identity.peer() + " was initialised, but its Raft directory " + raft()
                    + " is empty: its votes and its log are lost, and starting it could lose committed data. Put the"
                    + " directory back. If it is gone, move " + root + " away. A single server then needs a backup"
                    + " ('flare metadata import'), and a peer of a cluster joins again. " + comeBack(identity.peer()));
        }
    }

    /** Describes what has happened to the identity file; empty if it still has this identity. */
    Optional<String> identityLoss(Identity identity) throws IOException {
        try {
            return Arrays.equals(
                            Files.readAllBytes(identityFile()), render(identity).getBytes(StandardCharsets.UTF_8))
                    ? Optional.empty()
                    : Optional.of(identityFile() + " was changed");
        } catch (NoSuchFileException e) {
            return Optional.of(identityFile() + " was deleted or moved");
        } catch (AccessDeniedException e) {
            return Optional.of(identityFile() + " is not readable");
        }
    }

    /**
     * Records how far the log had reached when files were lost, if a directory that a start would accept is left. Otherwise a lone
     * peer would start silently from an older state, and treat the chunks of newer objects as orphans.
     */
    public void recordExpectedIndex(long index) throws IOException {
        if (Files.exists(identityFile()) && !Files.exists(expectedIndexFile())) {
            DurableFiles.replace(expectedIndexFile(), (index + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Throws {@link IOException} if {@code last}, the end of the log, is before the index that {@link #recordExpectedIndex} stored. */
    public void requireExpectedIndex(long last) throws IOException {
        Path file = expectedIndexFile();
        if (!Files.exists(file)) {
            return;
        }
        String expected = Files.readString(file).strip();
        if (!expected.matches("-?\\d{1,18}") || last < Long.parseLong(expected)) {
            throw new IOException(
                    "The log in " + root + " ends at entry " + last + ", but it had reached entry " + expected
                            + " when its files were deleted or replaced under the running server. Put the original files back, or"
                            + " import a backup ('flare metadata import'). To accept the loss of the newer writes, delete "
                            + file);
        }
        forgetExpectedIndex();
    }

    public void forgetExpectedIndex() throws IOException {
        Files.deleteIfExists(expectedIndexFile());
    }

    private Path expectedIndexFile() {
        return root.resolve("expected-index");
    }

    /** How many vote, as far as Ratis' files say; empty where they don't, as before the first start. */
    public OptionalInt recordedVoters(Identity identity) throws IOException {
        return LogFiles.recordedVoters(current(identity));
    }

    /** Where Ratis keeps the group's log and vote. */
    Path current(Identity identity) {
        return raft().resolve(identity.group().toString()).resolve("current");
    }

    private Optional<Identity> readIdentity() throws IOException {
        if (!Files.exists(identityFile())) {
            return Optional.empty();
        }
        String text = Files.readString(identityFile());
        String[] lines = text.split("\n", -1);
        if (lines.length >= 3 && lines[1].startsWith("peer ") && lines[2].startsWith("group ")) {
            try {
                Identity identity = new Identity(lines[1].substring(5), UUID.fromString(lines[2].substring(6)));
                if (render(identity).equals(text)) {
                    return Optional.of(identity);
                }
            } catch (IllegalArgumentException e) {
                throw new IOException(identityFile() + " is damaged", e);
            }
        }
        throw new IOException(identityFile() + " is damaged, or of a newer version");
    }

    private static String render(Identity identity) {
        String body = FORMAT + "\npeer " + identity.peer() + "\ngroup " + identity.group() + "\n";
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return body + "crc32c " + Long.toHexString(crc.getValue()) + "\n";
    }

    private Path identityFile() {
        return root.resolve(IDENTITY);
    }

    /**
     * Ratis 3.3.0 renames its vote file without syncing the directory: after a power loss a peer could vote twice in a
     * term. The D attribute makes every change of names in the directory, and in those made below it, synchronous.
     */
    private void makeRenamesDurable() throws IOException {
        DirectorySync attribute = new DirectorySync("chattr");
        DirectorySync.Outcome outcome = attribute.set(raft());
        try (Stream<Path> groups = Files.list(raft())) {
            for (Path group : groups.filter(Files::isDirectory).toList()) {
                outcome = outcome.and(attribute.set(group)).and(attribute.set(group.resolve("current")));
            }
        }
        renames = outcome;
    }

    /** Returns the warning for a peer with other voters, if a power loss could undo its vote. */
    public Optional<String> voteWarning() {
        if (renamesDurable()) {
            return Optional.empty();
        }
        return Optional.of(
                raft() + " has no D attribute: after a power loss this peer may forget a vote, and two leaders"
                        + " may be elected in one term. "
                        + (renames == DirectorySync.Outcome.NO_PROGRAM
                                ? "Install chattr (package e2fsprogs) and restart."
                                : "The file system refuses the attribute: use ext4, or mount with dirsync or wsync."));
    }
}
