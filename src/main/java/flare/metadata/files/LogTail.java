package flare.metadata.files;

import flare.metadata.state.ReplicatedState.Position;
import flare.util.io.UncachedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of a stopped peer's log that follow its snapshot, and thus may be uncommitted.
 *
 * @param durableIndex the last index that is on the disk, and not only in the page cache
 * @param configurationIndex the index of the last configuration entry, or of the snapshot if none follows it
 */
public record LogTail(
        String peer, Position snapshot, List<Position> entries, long durableIndex, long configurationIndex) {

    private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);

    public LogTail {
        entries = List.copyOf(entries);
    }

    public static LogTail read(StoppedPeer peer) throws IOException {
        Path current = MetaDirectory.current(peer.root(), peer.identity());
        Position snapshot = LogReader.snapshotPosition(current);
        List<Position> entries = new ArrayList<>();
        AtomicLong configuration = new AtomicLong(snapshot.index());
        peer.replay(snapshot, (position, data) -> {
            entries.add(position);
            if (data.isEmpty()) {
                configuration.set(position.index());
            }
        });
        return new LogTail(
                peer.identity().peer(),
                snapshot,
                entries,
                findDurableIndex(current, peer.last().index()),
                configuration.get());
    }

    /** After a failed sync, Linux serves entries from its cache that it will never write. */
    private static long findDurableIndex(Path current, long last) throws IOException {
        Optional<LogFiles.Segment> open = LogReader.segments(current).stream()
                .filter(segment -> segment.first() <= last)
                .reduce((earlier, later) -> later)
                .filter(segment -> segment.last().isEmpty());
        if (open.isEmpty()) {
            return last;
        }
        try {
            byte[] onDisk = UncachedFiles.read(open.get().file());
            return open.get().first() + LogReader.entries(open.get(), onDisk).size() - 1;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Cannot bypass the page cache for {}", current, e);
            return last;
        }
    }

    /**
     * Returns the last index of this log that may have been acknowledged. If the logs of all voters are given, no later
     * leader can discard the entries up to that index.
     *
     * @param logs the readable logs. They include this one, which must be able to win an election.
     * @param voters the new voters of this log's last configuration
     */
    public long lastPossiblyCommitted(List<LogTail> logs, List<String> voters) {
        for (int at = entries.size() - 1; at >= 0; at--) {
            if (mayBeCommitted(entries.get(at), logs, voters)) {
                return entries.get(at).index();
            }
        }
        return snapshot.index();
    }

    /** An entry that its leader has committed is durable on a majority, and part of every log that ends later. */
    private boolean mayBeCommitted(Position entry, List<LogTail> logs, List<String> voters) {
        if (logs.stream().anyMatch(log -> log.snapshot.index() >= entry.index())) {
            return true;
        }
        long possibleCopies = voters.stream()
                .filter(voter -> {
                    List<LogTail> own =
                            logs.stream().filter(log -> log.peer.equals(voter)).toList();
                    return own.isEmpty()
                            || own.stream().anyMatch(log -> log.contains(entry) && entry.index() <= log.durableIndex);
                })
                .count();
        // An entry before the last configuration may have been committed by other voters.
        return (entry.index() < configurationIndex || 2 * possibleCopies > voters.size())
                && logs.stream()
                        .allMatch(log -> log.contains(entry) || StoppedPeer.LOG_ORDER.compare(log.last(), entry) < 0);
    }

    private boolean contains(Position entry) {
        return entry.index() <= last().index()
                && entries.get(Math.toIntExact(entry.index() - snapshot.index() - 1))
                        .equals(entry);
    }

    private Position last() {
        return entries.isEmpty() ? snapshot : entries.getLast();
    }
}
