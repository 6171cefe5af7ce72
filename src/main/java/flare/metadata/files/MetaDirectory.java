package flare.metadata.files;

import flare.util.io.DurableFiles;
import flare.util.io.LockFile;
import flare.util.io.SpaceReserve;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A peer's metadata directory, locked by one process. It contains the peer's {@code identity}, the Ratis directory
 * ({@code raft}) and the live {@code state}. The identity is written after the Ratis directory is formatted and before
 * the peer votes. If the identity exists but the Ratis directory is empty, the log was lost and startup fails.
 */
public final class MetaDirectory implements AutoCloseable {

    /** The peer and the group that a directory permanently belongs to. */
    public record Identity(String peer, UUID group) {}

    /**
     * A founder's agreement to create a group.
     *
     * @param token the founder's contribution to the group id; empty if an older version wrote the marker
     */
    public record Marker(Identity identity, Optional<UUID> token) {

        private String render() {
            return MetaDirectory.render(identity)
                    + token.map(id -> "token " + id + "\n").orElse("");
        }
    }

    /**
     * The part of an error message that lists the settings for joining a group. A new peer name is needed because an
     * initial peer's name cannot be reused. Running peers must be listed because the initial peers may all be gone.
     */
    public static final String JOIN_SETTINGS =
            "with flare.raft.join = true, a new name in flare.raft.peer, and flare.raft.peers listing live peers";

    public static final String IDENTITY = "identity";
    static final String JOINING = "joining";
    public static final String LOCK = "lock";
    private static final String EXPECTED_INDEX = "expected-index";
    private static final String FORMAT = "flare-meta 1";
    private static final String ID = "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})";
    private static final Pattern MARKER = Pattern.compile(".*\n.*\ngroup " + ID + "\n.*\n(?:token " + ID + "\n)?");

    private final Path root;
    private final LockFile lock;
    private volatile boolean renamesDurable;
    private volatile boolean identityRead;

    private MetaDirectory(Path root, LockFile lock) {
        this.root = root;
        this.lock = lock;
    }

    /** Creates the directory if necessary and locks it. Throws {@link IOException} if it is in use. */
    public static MetaDirectory open(Path root) throws IOException {
        return openOnDisk(
                DurableFiles.createPrivateDirectory(root.toAbsolutePath().normalize()));
    }

    /** Like {@link #open}, but fails if the parent directory is missing, which means that its disk is not mounted. */
    public static MetaDirectory openOnDisk(Path root) throws IOException {
        Path absolute = root.toAbsolutePath().normalize();
        // The metadata contains the secret keys of all users.
        DurableFiles.ensurePrivateDirectory(absolute);
        DurableFiles.ensureDirectory(absolute.resolve("raft"));
        DurableFiles.ensureDirectory(absolute.resolve("state"));
        LockFile lock = LockFile.tryAcquire(absolute.resolve(LOCK))
                .orElseThrow(() -> new IOException("The metadata directory " + absolute
                        + " is in use by another process. Stop that process, or use a different flare.data-dir."));
        try {
            MetaDirectory directory = new MetaDirectory(absolute, lock);
            // Delete checkpoints left by a crashed check or export. Their hard links keep obsolete files on disk.
            DurableFiles.deleteTree(directory.scratch());
            DurableFiles.deleteTree(directory.exported());
            DurableFiles.deleteTree(directory.backingUp());
            directory.makeRenamesDurable();
            return directory;
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    /** Returns the path for the temporary checkpoint of a full scan. */
    public Path scratch() {
        return root.resolve("fsck");
    }

    /** Returns the path for the temporary checkpoint of an export. */
    public Path exported() {
        return root.resolve("export");
    }

    /** Returns the path for the temporary files of whole-store backups. */
    public Path backingUp() {
        return root.resolve("backup");
    }

    public Path importing() {
        return root.resolve("import");
    }

    private void rejectUnfinishedImport() throws IOException {
        if (Files.exists(importing())) {
            throw new IOException("The metadata directory " + root
                    + " contains an unfinished import. Remove the directory and run 'flare metadata import' again.");
        }
    }

    /**
     * Returns true if the directory does not belong to a peer yet. It stays false once the identity has been read, so that a peer
     * whose disk is unmounted during its start is not created again without its log and votes.
     */
    public boolean unidentified() {
        return !identityRead && Files.notExists(identityFile());
    }

    /** Deletes the Raft groups that a failed import left behind. */
    public void deleteGroups() throws IOException {
        for (Path group : DurableFiles.children(raft())) {
            DurableFiles.deleteTree(group);
        }
    }

    public void requireUnused() throws IOException {
        rejectUnfinishedImport();
        try (Stream<Path> groups = Files.list(raft());
                Stream<Path> states = Files.list(state())) {
            boolean used = Files.exists(identityFile())
                    || Files.exists(foundingFile())
                    || joining()
                    || groups.findAny().isPresent()
                    || states.findAny().isPresent();
            if (used) {
                throw new IOException("Cannot import into " + root
                        + " because it is not empty. Move the directory away if you no longer need its contents.");
            }
        }
    }

    /** Returns true if renames in the Ratis directories survive a power loss. */
    public boolean renamesDurable() {
        return renamesDurable;
    }

    public Path root() {
        return root;
    }

    /** Returns the reserve of this directory's disk. On a listed disk, it is in the parent directory. */
    public SpaceReserve reserve(boolean onListedDisk) {
        return new SpaceReserve(onListedDisk ? root.resolveSibling("") : root);
    }

    public Path raft() {
        return root.resolve("raft");
    }

    public Path state() {
        return root.resolve("state");
    }

    /**
     * Returns the directory's identity, or empty if it is unused.
     *
     * @param name the configured peer id; the stored id of a peer that joined also has a random suffix
     * @throws IOException if the directory belongs to another peer, or has lost its votes and log
     */
    public Optional<Identity> identity(String name) throws IOException {
        rejectUnfinishedImport();
        Optional<Identity> found = readIdentity(root);
        if (found.isPresent()) {
            identityRead = true;
            check(found.get(), name);
            // Remove the bootstrap marker. If it remained and all other files were lost, this peer could vote again.
            unmarkFounding();
        }
        return found;
    }

    /** Returns true if this peer has not yet been confirmed as a member of the group. */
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
        return root.resolve(JOINING);
    }

    /** Returns the bootstrap marker, or empty if there is no intact one for this peer. See {@code BootstrapRule}. */
    public Optional<Marker> founding(String peer) throws IOException {
        String text = Files.exists(foundingFile()) ? Files.readString(foundingFile()) : "";
        Matcher ids = MARKER.matcher(text);
        if (!ids.matches()) {
            return Optional.empty();
        }
        Marker marker = new Marker(
                new Identity(peer, UUID.fromString(ids.group(1))),
                Optional.ofNullable(ids.group(2)).map(UUID::fromString));
        return Optional.of(marker).filter(found -> found.render().equals(text));
    }

    public void markFounding(Marker marker) throws IOException {
        DurableFiles.replace(foundingFile(), marker.render().getBytes(StandardCharsets.UTF_8));
    }

    private void unmarkFounding() throws IOException {
        if (Files.deleteIfExists(foundingFile())) {
            DurableFiles.sync(root);
        }
    }

    private Path foundingFile() {
        return root.resolve("founding");
    }

    public void writeIdentity(Identity identity) throws IOException {
        if (unidentified()) {
            DurableFiles.sync(raft());
            DurableFiles.sync(root);
            // Ratis created directories after open(). On btrfs they don't inherit synchronous updates (chattr +D).
            makeRenamesDurable();
            DurableFiles.replace(identityFile(), render(identity).getBytes(StandardCharsets.UTF_8));
        }
        unmarkFounding();
    }

    public static String rejoinInstructions() {
        return "Start it " + JOIN_SETTINGS
                + ". It joins under a new id; then run 'flare raft add NEW' to make it a voter";
    }

    public static String replaceInstructions(String peer) {
        return "Start it " + JOIN_SETTINGS + ". It joins under a new id; then run 'flare raft add NEW --replace " + peer
                + "' to replace the old voter";
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    /** Returns true if the id is the configured name, with or without the random suffix of a peer that joined. */
    public static boolean hasName(String id, String name) {
        return id.equals(name) || id.matches(Pattern.quote(name) + "-[0-9a-f]{8}");
    }

    private void check(Identity identity, String name) throws IOException {
        if (!hasName(identity.peer(), name)) {
            throw new IOException("The metadata directory " + root + " belongs to peer " + identity.peer()
                    + ", but this process is peer " + name);
        }
        if (Files.notExists(current(identity).resolve("raft-meta"))) {
            throw new IOException("Peer " + identity.peer() + " was initialized, but its Raft directory " + raft()
                    + " is empty. Its votes and its log are lost, and starting it could lose committed data. "
                    + "Restore the directory. If it is gone, move " + root
                    + " away. A single server then needs a backup ('flare metadata import'), and a peer of a "
                    + "cluster must join again. " + replaceInstructions(identity.peer()));
        }
    }

    /** Describes how the identity file was lost or changed. Returns empty if it still contains this identity. */
    Optional<String> identityLoss(Identity identity) throws IOException {
        try {
            return Arrays.equals(
                            Files.readAllBytes(identityFile()), render(identity).getBytes(StandardCharsets.UTF_8))
                    ? Optional.empty()
                    : Optional.of(identityFile() + " was changed");
        } catch (NoSuchFileException e) {
            return Optional.of(identityFile() + " was deleted or moved");
        }
    }

    /**
     * Records the current log index when a loss of files is detected, unless the identity file is also lost. Without
     * this record, a sole voter could silently restart from an older state and treat the chunks of newer objects as
     * orphans.
     */
    public void recordExpectedIndex(long index) throws IOException {
        if (Files.exists(identityFile()) && !Files.exists(expectedIndexFile())) {
            DurableFiles.replace(expectedIndexFile(), (index + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Throws {@link IOException} if the log ends before the index stored by {@link #recordExpectedIndex}. */
    public void requireExpectedIndex(long last) throws IOException {
        checkExpectedIndex(root, last);
        forgetExpectedIndex();
    }

    /** Like {@link #requireExpectedIndex}, but does not lock or change the directory. */
    public static void checkExpectedIndex(Path root, long last) throws IOException {
        Path file = root.resolve(EXPECTED_INDEX);
        if (Files.notExists(file)) {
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
    }

    public void forgetExpectedIndex() throws IOException {
        Files.deleteIfExists(expectedIndexFile());
    }

    private Path expectedIndexFile() {
        return root.resolve(EXPECTED_INDEX);
    }

    /** Returns the number of voters in the Ratis files, or empty if unknown (as before the first start). */
    public OptionalInt recordedVoters(Identity identity) throws IOException {
        return LogFiles.recordedVoters(current(identity));
    }

    /** Returns the directory in which Ratis stores the group's log and vote. */
    public Path current(Identity identity) {
        return current(root, identity);
    }

    public static Path current(Path root, Identity identity) {
        return root.resolve("raft").resolve(identity.group().toString()).resolve("current");
    }

    /** Reads the identity without locking or changing the directory. Returns empty if there is none. */
    static Optional<Identity> readIdentity(Path root) throws IOException {
        Path file = root.resolve(IDENTITY);
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        String text = Files.readString(file);
        String[] lines = text.split("\n", -1);
        if (lines.length >= 3 && lines[1].startsWith("peer ") && lines[2].startsWith("group ")) {
            try {
                Identity identity = new Identity(lines[1].substring(5), UUID.fromString(lines[2].substring(6)));
                if (render(identity).equals(text)) {
                    return Optional.of(identity);
                }
            } catch (IllegalArgumentException e) {
                throw new IOException(file + " is damaged", e);
            }
        }
        throw new IOException(file + " is damaged or was written by a newer version");
    }

    private static String render(Identity identity) {
        String body = FORMAT + "\npeer " + identity.peer() + "\ngroup " + identity.group() + "\n";
        return ChecksumLine.appendTo(body);
    }

    private Path identityFile() {
        return root.resolve(IDENTITY);
    }

    /**
     * Sets the D attribute, which makes renames in a directory and its new subdirectories synchronous. Ratis 3.3.0
     * renames its vote file without syncing the directory, so without the attribute each vote needs {@link VoteFile#sync}.
     */
    private void makeRenamesDurable() throws IOException {
        DirectorySync attribute = new DirectorySync("chattr");
        boolean isSet = attribute.set(raft());
        try (Stream<Path> groups = Files.list(raft())) {
            for (Path group : groups.filter(Files::isDirectory).toList()) {
                isSet = isSet && attribute.set(group) && attribute.set(group.resolve("current"));
            }
        }
        renamesDurable = isSet;
    }
}
