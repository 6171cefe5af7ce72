package flare.data.store;

import flare.data.CorruptChunkException;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ChunkId;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the copies that failed a read, until they are verified, replaced or deleted. This distinguishes a temporary
 * read error from a lasting one. Thread-safe.
 */
final class SuspectCopies {

    private static final Logger LOG = LoggerFactory.getLogger(SuspectCopies.class);

    private static final int MAX_COPIES = 10_000;

    private final Path root;
    private final Clock clock;
    /** The time of each copy's first failure, in insertion order. */
    private final Map<ChunkId, Long> sinceMillis = new LinkedHashMap<>();
    /** The suspects that were reported as CORRUPT. */
    private final Set<ChunkId> confirmed = new HashSet<>();

    SuspectCopies(Path root, Clock clock) {
        this.root = root;
        this.clock = clock;
    }

    /** Records a failed read and returns its error: UNREADABLE for a recent read error, and otherwise CORRUPT. */
    synchronized DataNodeException record(ChunkId chunk, CorruptChunkException failure) {
        String problem = (failure.isReadError() ? "Unreadable" : "Corrupt") + " copy of chunk " + chunk + " in " + root
                + ": " + failure.getMessage();
        if (!contains(chunk)) {
            LOG.warn("{}", problem);
        }
        long failingMillis = clock.millis() - add(chunk);
        boolean mayPass = failure.isReadError() && failingMillis < DataNode.READ_ERROR_GRACE.toMillis();
        if (!mayPass) {
            confirmed.add(chunk);
        }
        return new DataNodeException(mayPass ? Kind.UNREADABLE : Kind.CORRUPT, problem, failure);
    }

    /** Adds the copy if it is new, and returns the time of its first failure. */
    private long add(ChunkId chunk) {
        long since = clock.millis();
        if (sinceMillis.size() == MAX_COPIES && !sinceMillis.containsKey(chunk)) {
            // The new entry inherits the evicted time. Otherwise, errors on a whole disk would never count as lasting.
            Map.Entry<ChunkId, Long> oldest = sinceMillis.entrySet().iterator().next();
            since = oldest.getValue();
            remove(oldest.getKey());
        }
        return Objects.requireNonNullElse(sinceMillis.putIfAbsent(chunk, since), since);
    }

    synchronized boolean contains(ChunkId chunk) {
        return sinceMillis.containsKey(chunk);
    }

    synchronized void remove(ChunkId chunk) {
        sinceMillis.remove(chunk);
        confirmed.remove(chunk);
    }

    synchronized Set<ChunkId> confirmed() {
        return Set.copyOf(confirmed);
    }
}
