package flare.sync.events.listen;

import flare.metadata.ChangeQuery;
import flare.metadata.ChangeQuery.ChangePage;
import flare.metadata.Metadata;
import flare.model.BucketInfo;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.change.BucketChange;
import flare.model.change.ChangeLog;
import flare.telemetry.LogMarkers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a bucket's changes to connected clients. A stream contains every change since it was opened, in order, or it
 * fails. A listener has no queue: it reads the next page from the log when its client has accepted the previous one.
 */
public final class Listeners {

    /** The interval at which a listener's permission is checked and its lease is renewed. */
    static final Duration RENEWAL_INTERVAL = ChangeLog.WATCH_TIME.dividedBy(6);

    /**
     * The number of consecutive renewals that a listener may miss before it is disconnected. This allows for a leader
     * election, but limits the time without a confirmed permission.
     */
    private static final int MAX_MISSED_RENEWALS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    private final Metadata metadata;
    private final ReaderSlots slots;
    private final Materializer materializer;
    private final Duration renewalInterval;
    private final WatchLeases leases;
    private final LongAdder dropped = new LongAdder();

    Listeners(Metadata metadata, ReaderSlots slots, Materializer materializer, Duration renewalInterval) {
        this.metadata = metadata;
        this.slots = slots;
        this.materializer = materializer;
        this.renewalInterval = renewalInterval;
        this.leases = new WatchLeases(metadata, materializer, renewalInterval.multipliedBy(2));
    }

    /**
     * Returns the changes from now on, as a source that must be run at once. The source completes when the bucket is
     * deleted, the access check fails, or the server stops. It fails with CURSOR_EXPIRED if the client is too slow.
     */
    public CompletionStage<Source<BucketChange, ?>> open(BucketInfo bucket, AccessCheck access) {
        Listener listener = new Listener(bucket, access, slots.acquire());
        Cancellable renewals = materializer
                .system()
                .scheduler()
                .scheduleWithFixedDelay(
                        renewalInterval, renewalInterval, listener::renew, materializer.executionContext());
        listener.slot.onClose(renewals::cancel);
        return listener.start();
    }

    long droppedCount() {
        return dropped.sum();
    }

    private final class Listener {

        private final BucketInfo bucket;
        private final AccessCheck access;
        private final ReaderSlots.Slot slot;
        private final AtomicInteger missedRenewals = new AtomicInteger();
        private volatile boolean running;

        Listener(BucketInfo bucket, AccessCheck access, ReaderSlots.Slot slot) {
            this.bucket = bucket;
            this.access = access;
            this.slot = slot;
        }

        CompletionStage<Source<BucketChange, ?>> start() {
            CompletableFuture<Source<BucketChange, ?>> started = new CompletableFuture<>();
            slot.onClose(() -> started.completeExceptionally(notStarted()));
            leases.renew(bucket.id())
                    .thenCompose(lease -> metadata.read(new ChangeQuery.GetChangeLog(bucket.id())))
                    .thenAccept(
                            log -> started.complete(stream(Cursor.atEnd(bucket, log.orElseThrow(this::notStarted)))))
                    .exceptionally(failure -> {
                        started.completeExceptionally(failure);
                        slot.close();
                        return null;
                    });
            return started;
        }

        private FlareException notStarted() {
            return new FlareException(
                    Fault.UNAVAILABLE,
                    "Cannot start the change log of bucket " + bucket.name() + ". Please try again.");
        }

        private Source<BucketChange, ?> stream(Cursor start) {
            return Source.unfoldAsync(
                            start,
                            position -> slot.awaitPage(position)
                                    .thenApply(page -> page.flatMap(found -> advance(position, found))))
                    .mapConcat(changes -> changes)
                    .viaMat(KillSwitches.single(), Keep.right())
                    .watchTermination((killSwitch, ended) -> {
                        running = true;
                        slot.onClose(killSwitch::shutdown);
                        return ended.whenComplete((done, failure) -> slot.close());
                    });
        }

        private Optional<Pair<Cursor, List<BucketChange>>> advance(Cursor position, ChangePage page) {
            if (position.findGap(page.log()).isPresent()) {
                dropped.increment();
                LOG.warn(
                        LogMarkers.REPEATING,
                        "Disconnecting a listener of bucket {} because it has fallen behind the change log",
                        bucket.name());
                throw new FlareException(
                        Fault.CURSOR_EXPIRED,
                        "A listener of bucket " + bucket.name()
                                + " was too slow: its next change is no longer in the log");
            }
            List<BucketChange> changes = page.changes();
            return changes.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Pair.create(position.after(changes.getLast()), changes));
        }

        /**
         * Checks the listener's permission again, and renews its lease. Releases the slot after too many missed
         * renewals. This also cleans up a stream that never started because its client left before the response.
         */
        void renew() {
            if (missedRenewals.incrementAndGet() > MAX_MISSED_RENEWALS) {
                slot.close();
            } else if (running) {
                access.repeat()
                        .thenCompose(allowed -> leases.renew(bucket.id()))
                        .whenComplete((lease, failure) -> {
                            if (failure == null) {
                                missedRenewals.set(0);
                            } else if (!isTemporary(failure)) {
                                LOG.debug(
                                        "Disconnecting a listener of bucket {}: {}",
                                        bucket.name(),
                                        FlareException.rootMessage(failure));
                                slot.close();
                            }
                        });
            }
        }
    }

    private static boolean isTemporary(Throwable failure) {
        return FlareException.unwrap(failure) instanceof FlareException error
                && (error.fault() == Fault.UNAVAILABLE || error.fault() == Fault.SLOW_DOWN);
    }
}
