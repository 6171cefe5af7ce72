package flare.sync.events.window;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The changes that one subscription has read from the log and that its target has not yet acknowledged.
 *
 * <p>Two invariants give ordered, at-least-once delivery (EV2): a change is handed out only after all earlier changes
 * of its key are finished, and the cursor never passes an unacknowledged change by itself.
 *
 * <p>The caller reads the log from {@link #nextSequence}, and calls {@link #add} or {@link #pass} for each change while
 * {@link #hasCapacity} is true. Each entry from {@link #poll} must be returned exactly once, by {@link #acknowledge} or
 * {@link #fail}. This class is not thread-safe.
 *
 * @param <T> the data that the caller needs to send a change
 */
public final class ChangeWindow<T> {

    /** An unacknowledged change. */
    public static final class Entry<T> {

        private final long sequence;
        private final String key;
        private final long bytes;
        private final T value;
        private boolean inFlight;
        private int failures;
        private long retryNanos;

        private Entry(long sequence, String key, long bytes, T value) {
            this.sequence = sequence;
            this.key = key;
            this.bytes = bytes;
            this.value = value;
        }

        public long sequence() {
            return sequence;
        }

        public T value() {
            return value;
        }

        public int failures() {
            return failures;
        }
    }

    private final int maxSpan;
    private final WindowBudget budget;
    private final Backoff backoff;
    private final NavigableMap<Long, Entry<T>> unacknowledged = new TreeMap<>();
    /** The entries of each key in order. Only the first one is ever ready, delayed, due or in flight. */
    private final Map<String, Queue<Entry<T>>> byKey = new HashMap<>();

    private final Queue<Entry<T>> ready = new PriorityQueue<>(Comparator.comparingLong(Entry::sequence));
    private final Queue<Entry<T>> delayed = new PriorityQueue<>((a, b) -> Long.signum(a.retryNanos - b.retryNanos));
    /** The failed changes whose backoff has ended. FIFO order keeps old failures from starving the newer ones. */
    private final Queue<Entry<T>> due = new ArrayDeque<>();

    private long nextSequence;
    private long heldBytes;

    /**
     * Creates an empty window.
     *
     * @param cursor the sequence number of the first change to read
     * @param maxSpan the limit for reading ahead of the cursor, which bounds the repeats after a leader change
     */
    public ChangeWindow(long cursor, int maxSpan, WindowBudget budget, Backoff backoff) {
        this.nextSequence = cursor;
        this.maxSpan = maxSpan;
        this.budget = budget;
        this.backoff = backoff;
    }

    /** Returns the sequence number of the oldest unacknowledged change, which may not have been read yet. */
    public long cursor() {
        return unacknowledged.isEmpty() ? nextSequence : unacknowledged.firstKey();
    }

    /** Returns the sequence number of the first change that has not been read. */
    public long nextSequence() {
        return nextSequence;
    }

    public boolean hasCapacity() {
        return nextSequence - cursor() < maxSpan && budget.allowsMoreThan(size(), heldBytes);
    }

    /** Returns the number of unacknowledged changes. */
    public int size() {
        return unacknowledged.size();
    }

    public Optional<Entry<T>> oldest() {
        return Optional.ofNullable(unacknowledged.firstEntry()).map(Map.Entry::getValue);
    }

    /** Adds the next change, whose value occupies about {@code bytes} of memory. */
    public void add(long sequence, String key, long bytes, T value) {
        pass(sequence);
        Entry<T> entry = new Entry<>(sequence, key, bytes, value);
        unacknowledged.put(sequence, entry);
        heldBytes += bytes;
        budget.acquire(bytes);
        Queue<Entry<T>> ofKey = byKey.computeIfAbsent(key, _ -> new ArrayDeque<>(1));
        ofKey.add(entry);
        if (ofKey.size() == 1) {
            ready.add(entry);
        }
    }

    /** Records that the next change needs no delivery. */
    public void pass(long sequence) {
        if (sequence != nextSequence) {
            throw new IllegalArgumentException("Expected change " + nextSequence + ", but got " + sequence);
        }
        nextSequence++;
    }

    /** Returns the next retry or the next new change, whichever is older, and marks it as in flight. */
    public Optional<Entry<T>> poll(long nowNanos) {
        while (!delayed.isEmpty() && delayed.element().retryNanos - nowNanos <= 0) {
            due.add(delayed.remove());
        }
        boolean isRetryOldest =
                !due.isEmpty() && (ready.isEmpty() || due.element().sequence < ready.element().sequence);
        return startFlight(isRetryOldest ? due : ready);
    }

    /** Like {@link #poll}, but returns only a change that has never failed. */
    public Optional<Entry<T>> pollWithoutRetries() {
        return startFlight(ready);
    }

    /** Returns true if {@link #pollWithoutRetries} would return a change. */
    public boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Returns the time at which the first backoff ends, if any change is waiting for a retry. */
    public OptionalLong nextRetryNanos() {
        return delayed.isEmpty() ? OptionalLong.empty() : OptionalLong.of(delayed.element().retryNanos);
    }

    /** Ends the backoff of all failed changes. */
    public void retryNow() {
        while (!delayed.isEmpty()) {
            due.add(delayed.remove());
        }
    }

    /** Finishes a change, which allows the next change of its key to be sent. */
    public void acknowledge(Entry<T> entry) {
        endFlight(entry);
        release(entry);
        unblockKey(entry);
    }

    /** Schedules a retry. The change keeps blocking its key and the cursor, unless it was skipped meanwhile. */
    public void fail(Entry<T> entry, long nowNanos) {
        endFlight(entry);
        if (unacknowledged.containsKey(entry.sequence)) {
            entry.failures++;
            entry.retryNanos = nowNanos + backoff.delayNanos(entry.failures);
            delayed.add(entry);
        } else {
            unblockKey(entry);
        }
    }

    /**
     * Drops all changes before {@code cursor}, because they were trimmed or skipped. A dropped change that is in flight
     * blocks its key until the caller returns it.
     */
    public void skipTo(long cursor) {
        if (cursor <= cursor()) {
            return;
        }
        nextSequence = Math.max(nextSequence, cursor);
        while (cursor() < cursor) {
            Entry<T> entry = oldest().orElseThrow();
            release(entry);
            if (!entry.inFlight) {
                unblockKey(entry);
            }
        }
        ready.removeIf(entry -> entry.sequence < cursor);
        due.removeIf(entry -> entry.sequence < cursor);
        delayed.removeIf(entry -> entry.sequence < cursor);
    }

    /** Drops the oldest changes as {@link #skipTo} does, and stops at the first change that is not obsolete. */
    public void skipWhile(Predicate<T> obsolete) {
        skipTo(unacknowledged.values().stream()
                .filter(entry -> !obsolete.test(entry.value))
                .findFirst()
                .map(Entry::sequence)
                .orElse(nextSequence));
    }

    /** Returns the window's memory to the budget. The cursor must not be saved afterwards. */
    public void discard() {
        skipTo(nextSequence);
    }

    private Optional<Entry<T>> startFlight(Queue<Entry<T>> queue) {
        Optional<Entry<T>> next = Optional.ofNullable(queue.poll());
        next.ifPresent(entry -> entry.inFlight = true);
        return next;
    }

    private void endFlight(Entry<T> entry) {
        if (!entry.inFlight) {
            throw new IllegalStateException("Change " + entry.sequence + " is not in flight");
        }
        entry.inFlight = false;
    }

    private void release(Entry<T> entry) {
        if (unacknowledged.remove(entry.sequence, entry)) {
            heldBytes -= entry.bytes;
            budget.release(entry.bytes);
        }
    }

    private void unblockKey(Entry<T> entry) {
        Queue<Entry<T>> ofKey = Objects.requireNonNull(byKey.get(entry.key));
        boolean wasFirst = ofKey.element().sequence == entry.sequence;
        ofKey.remove(entry);
        if (ofKey.isEmpty()) {
            byKey.remove(entry.key);
        } else if (wasFirst) {
            ready.add(ofKey.element());
        }
    }
}
