package flare.sync.events.listen;

import flare.metadata.ChangeQuery;
import flare.metadata.ChangeQuery.ChangePage;
import flare.metadata.Metadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for changes in this process's copy of the logs. Readers at the same position share one query. The poller has no
 * timer and does no work while nobody waits. This class is thread-safe.
 */
final class LogPoller {

    /** The number of changes per page. It is small because a stalled listener keeps its page in memory. */
    static final int PAGE_SIZE = 32;

    /** The interval at which the logs are read even without a change signal, because the signal is only a hint. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * The pause between two polls grows by one millisecond for this many positions. This limits the cost of idle
     * readers, all of which are checked after a change in any bucket.
     */
    private static final int POSITIONS_PER_MILLISECOND = 4;

    private static final Logger LOG = LoggerFactory.getLogger(LogPoller.class);

    private final Metadata metadata;
    private final Materializer materializer;
    private final Map<Cursor, Set<CompletableFuture<Optional<ChangePage>>>> waiting = new HashMap<>();
    private boolean polling;
    private boolean pollAgain;
    private boolean timerRunning;

    LogPoller(Metadata metadata, Materializer materializer) {
        this.metadata = metadata;
        this.materializer = materializer;
    }

    /**
     * Completes when the log has changes or a gap at the position, or when the bucket or its log is gone. The future
     * never fails. To stop waiting, the caller completes it.
     */
    CompletableFuture<Optional<ChangePage>> awaitPage(Cursor position) {
        CompletableFuture<Optional<ChangePage>> page = new CompletableFuture<>();
        boolean isFirst = add(position, page);
        var _ = page.thenRun(() -> remove(position, page));
        if (isFirst) {
            read(position);
        }
        return page;
    }

    /** Schedules a read of all positions. It does not block, so the state machine's thread may call it. */
    synchronized void wake() {
        pollAgain = polling;
        if (!polling && !waiting.isEmpty()) {
            polling = true;
            materializer.executionContext().execute(this::poll);
        }
    }

    @SuppressWarnings("UndefinedEquals") // the futures are compared by identity
    private synchronized boolean add(Cursor position, CompletableFuture<Optional<ChangePage>> page) {
        boolean isFirst = !waiting.containsKey(position);
        waiting.computeIfAbsent(position, absent -> new HashSet<>()).add(page);
        if (!timerRunning) {
            startTimer();
        }
        return isFirst;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // the futures are compared by identity
    private synchronized void remove(Cursor position, CompletableFuture<Optional<ChangePage>> page) {
        var readers = waiting.get(position);
        if (readers != null && readers.remove(page) && readers.isEmpty()) {
            waiting.remove(position);
        }
    }

    private synchronized void startTimer() {
        timerRunning = !waiting.isEmpty();
        if (timerRunning) {
            materializer
                    .system()
                    .scheduler()
                    .scheduleOnce(
                            POLL_INTERVAL,
                            () -> {
                                wake();
                                startTimer();
                            },
                            materializer.executionContext());
        }
    }

    /** Reads one position after the other, so that the queries of ordinary requests do not queue behind them. */
    private void poll() {
        List<Cursor> positions;
        synchronized (this) {
            positions = List.copyOf(waiting.keySet());
        }
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        for (Cursor position : positions) {
            done = done.thenCompose(previous -> read(position));
        }
        Duration pause = Duration.ofMillis(positions.size() / POSITIONS_PER_MILLISECOND);
        done.whenComplete((result, failure) -> materializer
                .system()
                .scheduler()
                .scheduleOnce(pause, this::finishPoll, materializer.executionContext()));
    }

    private synchronized void finishPoll() {
        polling = false;
        if (pollAgain) {
            wake();
        }
    }

    /**
     * Reads the page at a position, and passes it to the readers if it ends their wait. A stale read is safe here: it
     * returns only committed changes, and the sequence numbers reveal any gap.
     */
    private CompletionStage<Void> read(Cursor position) {
        return metadata.readStale(new ChangeQuery.ListChanges(position.bucket(), position.sequence(), PAGE_SIZE))
                .thenAccept(page -> {
                    if (page.isEmpty() || endsWait(position, page.get())) {
                        takeReaders(position).forEach(reader -> reader.complete(page));
                    }
                })
                .exceptionally(failure -> {
                    LOG.debug("Cannot read the change log at {}. The next poll will try again", position, failure);
                    return null;
                });
    }

    private static boolean endsWait(Cursor position, ChangePage page) {
        return !page.changes().isEmpty()
                || page.log().bucketDeleted()
                || position.findGap(page.log()).isPresent();
    }

    private synchronized Set<CompletableFuture<Optional<ChangePage>>> takeReaders(Cursor position) {
        return Objects.requireNonNullElse(waiting.remove(position), Set.of());
    }
}
