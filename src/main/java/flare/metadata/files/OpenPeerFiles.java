package flare.metadata.files;

import flare.io.IoReason;
import flare.metadata.files.LogFiles.Segment;
import flare.metadata.files.MetaDirectory.Identity;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Checks that the files of a running peer still exist at their original paths. Writes to an open file succeed even
 * after it was deleted, moved or replaced, so no write error reveals such a loss.
 *
 * <p>Each check returns a description of the loss, or empty if there is none. It throws if the check itself fails, for
 * example because the process has run out of file descriptors.
 */
public final class OpenPeerFiles implements Closeable {

    /** A directory that is kept open, so that a replacement cannot reuse its inode number. */
    private record Pinned(Path path, Optional<Object> inode, FileChannel channel) {

        static Pinned open(Path path) throws IOException {
            return new Pinned(path, inodeOf(path), FileChannel.open(path, StandardOpenOption.READ));
        }

        Optional<String> loss() {
            try {
                return inodeOf(path).equals(inode) ? Optional.empty() : Optional.of(path + " was replaced");
            } catch (NoSuchFileException e) {
                return Optional.of(path + " was deleted or moved");
            } catch (IOException e) {
                return Optional.of(path + " is not accessible (" + IoReason.of(e) + ")");
            }
        }
    }

    /** A log segment that Ratis had open, identified by its first index and inode. Both survive a rename. */
    private record WrittenSegment(long first, Optional<Object> inode) {}

    private final MetaDirectory directory;
    private final Identity identity;
    private final Pinned log;
    private final Pinned state;
    private Optional<WrittenSegment> written = Optional.empty();
    private Optional<Path> openSegment = Optional.empty();

    public OpenPeerFiles(MetaDirectory directory, Identity identity) throws IOException {
        this.directory = directory;
        this.identity = identity;
        this.log = Pinned.open(directory.current(identity));
        try {
            this.state = Pinned.open(directory.state());
        } catch (IOException e) {
            log.channel.close();
            throw e;
        }
    }

    /** Returns an error message if the log directory or one of its parents is gone. Needs only one system call. */
    public Optional<String> logDirectoryLoss() {
        return log.loss();
    }

    /**
     * Checks that the log directory and its open segment still exist. Usually needs two system calls. Only the thread
     * that writes the log may call this, and only while a segment is open.
     */
    public Optional<String> openSegmentLoss() throws IOException {
        Optional<String> loss = log.loss();
        if (loss.isPresent() || openSegment.filter(Files::exists).isPresent()) {
            return loss;
        }
        openSegment = LogFiles.segments(log.path).stream()
                .filter(segment -> segment.last().isEmpty())
                .map(Segment::file)
                .findAny();
        return openSegment.isPresent()
                ? Optional.empty()
                : Optional.of("the open log segment is missing from " + log.path);
    }

    /** Checks the identity file and the file with the peer's vote. */
    public Optional<String> identityLoss() throws IOException {
        Path vote = log.path.resolve("raft-meta");
        if (Files.notExists(vote)) {
            return Optional.of(vote + " was deleted or moved");
        }
        return directory.identityLoss(identity);
    }

    /**
     * Checks that the log segments contain every entry after the last snapshot.
     *
     * @param flushed the index of the last durable entry, read before this call
     * @param snapshotIndex called after the segments are listed, so that it covers any segment purged in the meantime
     */
    public Optional<String> segmentLoss(long flushed, LongSupplier snapshotIndex) throws IOException {
        List<Segment> segments = LogFiles.segments(log.path).stream()
                .sorted(Comparator.comparingLong(Segment::first))
                .toList();
        long covered = snapshotIndex.getAsLong();
        for (Segment segment : segments) {
            if (segment.first() <= covered + 1) {
                covered = Math.max(covered, segment.last().orElse(flushed));
            }
        }
        return covered >= flushed
                ? Optional.empty()
                : Optional.of("the log segment with entry " + (covered + 1) + " is missing from " + log.path);
    }

    /**
     * Checks that the log segment that was open during an earlier call is still the same file. If it was replaced by a
     * copy, Ratis keeps writing to the original, so the copy lacks the new entries. Not thread-safe.
     *
     * @param appendOnly false if a leader may truncate this peer's log, which recreates a segment under the same name
     */
    public Optional<String> segmentReplacement(boolean appendOnly) throws IOException {
        Optional<WrittenSegment> open = Optional.empty();
        for (Segment segment : LogFiles.segments(log.path)) {
            if (written.isPresent() && written.get().first() == segment.first()) {
                if (!inodeOf(segment.file()).equals(written.get().inode())) {
                    return Optional.of(segment.file() + " was replaced");
                }
            } else if (segment.last().isEmpty()) {
                open = Optional.of(new WrittenSegment(segment.first(), inodeOf(segment.file())));
            }
        }
        // If the segment is missing, remember its inode, so that a later replacement with a copy is detected.
        written = appendOnly ? open.or(() -> written) : Optional.empty();
        return Optional.empty();
    }

    private static Optional<Object> inodeOf(Path path) throws IOException {
        return Optional.ofNullable(
                Files.readAttributes(path, BasicFileAttributes.class).fileKey());
    }

    /** Checks the state directory. If it is lost, a restart rebuilds it from the snapshot and the log. */
    public Optional<String> stateLoss() throws IOException {
        Optional<String> loss = state.loss();
        if (loss.isPresent()) {
            return loss;
        }
        try (Stream<Path> children = Files.list(state.path)) {
            return children.findAny().isPresent() ? Optional.empty() : Optional.of(state.path + " was emptied");
        }
    }

    @Override
    public void close() throws IOException {
        try {
            log.channel.close();
        } finally {
            state.channel.close();
        }
    }
}
