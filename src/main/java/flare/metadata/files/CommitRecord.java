package flare.metadata.files;

import flare.metadata.files.MetaDirectory.Identity;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the commit index of each member of a Raft group, as far as one peer knows it. A member syncs its log up to
 * its commit index and never truncates that part. A shorter log is therefore an older copy, however old the record is.
 *
 * <p>A peer keeps one record in its own directory, which exposes older copies of the other peers, and one in
 * {@code flare.data-dir}, which exposes an older copy of itself.
 */
public record CommitRecord(Path file, UUID group, Map<String, Long> indexes) {

    private static final Logger LOG = LoggerFactory.getLogger(CommitRecord.class);
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_PEERS = 512;

    /** Drops the peers with the lowest indexes, which have left the group first. */
    public CommitRecord {
        indexes = indexes.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_PEERS)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    public static Path inPeer(Path directory) {
        return directory.resolve("commit-indexes");
    }

    public static Path inDataDir(Path dataDir, Identity identity) {
        return dataDir.resolve("meta.index-" + identity.group() + "-" + identity.peer());
    }

    /** Returns empty if the file is missing or unreadable. */
    public static Optional<CommitRecord> read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            List<String[]> lines = text.lines().map(line -> line.split(" ", 2)).toList();
            Map<String, Long> indexes = new HashMap<>();
            lines.subList(2, lines.size() - 1).forEach(line -> indexes.put(line[1], Long.parseLong(line[0])));
            CommitRecord found = new CommitRecord(file, UUID.fromString(lines.get(1)[1]), indexes);
            if (!found.render().equals(text)) {
                throw new IOException("it is damaged or was written by a newer version");
            }
            return Optional.of(found);
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.debug("Ignoring {}", file, e);
            return Optional.empty();
        }
    }

    /** Throws if the record of one of the peers, or that in the data directory, shows that the peer's log was longer. */
    public static void check(StoppedPeer peer, List<FoundPeer> peers, Optional<Path> dataDir) throws IOException {
        Stream<Path> files = Stream.concat(
                peers.stream().map(other -> inPeer(other.directory())),
                dataDir.stream().map(directory -> inDataDir(directory, peer.identity())));
        check(peer.identity(), peer.last().index(), files.flatMap(file -> read(file).stream()));
    }

    /** Throws if one of the records shows that the peer's log had entries after {@code last}. */
    public static void check(Identity identity, long last, Stream<CommitRecord> records) throws IOException {
        List<Path> later = records.filter(known -> known.group.equals(identity.group())
                        && known.indexes.getOrDefault(identity.peer(), last) > last)
                .map(CommitRecord::file)
                .toList();
        if (!later.isEmpty()) {
            throw new IOException("The Raft log of peer " + identity.peer() + " ends at entry " + last
                    + ", but the records " + later + " show that it was longer, so it was restored from an older copy."
                    + " Restore the newest copy. If you cannot, leave this peer stopped and " + LogGap.REMEDY
                    + ". See \"Older copies of the metadata\" in docs/recovery.md");
        }
    }

    /** Writes the file. Never creates its directory, which may have been deleted or unmounted. */
    public void write() throws IOException {
        DurableFiles.replace(file, render().getBytes(StandardCharsets.UTF_8));
    }

    private String render() {
        StringBuilder body = new StringBuilder("flare-commit-indexes 1\ngroup " + group + "\n");
        new TreeMap<>(indexes).forEach((peer, index) -> body.append(index + " " + peer + "\n"));
        return ChecksumLine.appendTo(body);
    }
}
