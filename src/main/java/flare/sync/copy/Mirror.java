package flare.sync.copy;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.VersionLock;
import flare.model.replica.Replica;
import flare.sync.client.RemoteException;
import flare.sync.client.RetryPolicy;
import java.time.Clock;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Runs the plans for one pair of buckets: several keys at a time, and the steps of each key in order. A failed copy
 * normally ends the plan of its key, because the version could not be inserted below a newer one later.
 */
public final class Mirror {

    /** The limit on the steps that are queued or running. A single larger plan runs alone. */
    private static final int MAX_QUEUED_STEPS = 10_000;

    /** The minimum number of steps that must fail in a row before the store counts as unavailable. */
    private static final int MIN_CONSECUTIVE_FAILURES = 3;

    public enum Mode {
        /** Writes nothing, and reports the writes that are needed. */
        COMPARE,
        /** Like {@link #COMPARE}, but also reports the properties that the copies would not preserve. */
        PREDICT,
        COPY,
        COPY_AND_REMOVE
    }

    /** @param parallelism the number of keys that are processed at a time */
    public record Limits(int parallelism, RateLimit rate, RetryPolicy retries) {}

    /**
     * Determines how failed steps are handled.
     *
     * @param skipsFailedVersions true if no later pass will copy a failed version, so that newer ones must not wait
     * @param isStoreUp reads other objects to check whether the store that returned the failure still works
     */
    public record FailurePolicy(boolean skipsFailedVersions, Predicate<RemoteException> isStoreUp) {}

    /** Receives the results of steps. Several threads call it concurrently. */
    public interface Listener {

        /** Reports bytes that were read. The count is negative if a failed attempt takes its bytes back. */
        void transferred(long bytes);

        /** Reports a step that has changed the target. */
        void written(Step step);

        void found(Finding finding);
    }

    private final Source source;
    private final Sink sink;
    private final Limits limits;
    private final FailurePolicy failures;
    private final Clock clock;

    public Mirror(Source source, Sink sink, Limits limits, FailurePolicy failures, Clock clock) {
        this.failures = failures;
        this.source = source;
        this.sink = sink;
        this.limits = limits;
        this.clock = clock;
    }

    /** Blocks until all plans have run. Throws {@link RemoteException} if a store is unavailable or full. */
    public void run(Iterator<KeyPlan> plans, Mode mode, Listener listener) {
        new Pass(mode, listener).run(plans);
    }

    private final class Pass {

        private final Mode mode;
        private final Listener listener;
        private final VersionCopier copier;
        private final int threads = limits.rate().limitTransfers(limits.parallelism());
        private final AtomicInteger consecutiveFailures = new AtomicInteger();
        private final AtomicReference<RuntimeException> fatal = new AtomicReference<>();

        Pass(Mode mode, Listener listener) {
            this.mode = mode;
            this.listener = listener;
            this.copier = new VersionCopier(source, sink, limits, listener);
        }

        void run(Iterator<KeyPlan> plans) {
            ExecutorService workers = Executors.newFixedThreadPool(threads, task -> new Thread(task, "mirror"));
            Semaphore queued = new Semaphore(MAX_QUEUED_STEPS);
            try {
                while (fatal.get() == null && plans.hasNext()) {
                    KeyPlan plan = plans.next();
                    int weight = Math.min(plan.steps().size(), MAX_QUEUED_STEPS);
                    queued.acquire(weight);
                    workers.execute(() -> {
                        try {
                            runKey(plan);
                        } catch (RuntimeException e) {
                            fatal.compareAndSet(null, e);
                        } catch (Error e) {
                            fatal.compareAndSet(null, new IllegalStateException("Cannot copy " + plan.key(), e));
                        } finally {
                            queued.release(weight);
                        }
                    });
                }
                queued.acquire(MAX_QUEUED_STEPS);
            } catch (InterruptedException e) {
                throw RetryPolicy.cancelled();
            } finally {
                stop(workers);
            }
            RuntimeException failure = fatal.get();
            if (failure != null) {
                throw failure;
            }
        }

        private void stop(ExecutorService workers) {
            workers.shutdownNow();
            try {
                workers.awaitTermination(limits.retries().stallTimeout().toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void runKey(KeyPlan plan) {
            long newer =
                    plan.steps().stream().filter(Step.Copy.class::isInstance).count();
            boolean lacksCopy = false;
            for (Step step : plan.steps()) {
                boolean isCopy = step instanceof Step.Copy;
                newer -= isCopy ? 1 : 0;
                // A replica that the source has deleted may now be the only readable version of its key.
                if (fatal.get() != null
                        || (lacksCopy && (step instanceof Step.Remove || !failures.skipsFailedVersions()))) {
                    return;
                }
                try {
                    runStep(plan.key(), step);
                    if (readsSource(step)) {
                        consecutiveFailures.set(0);
                    }
                } catch (VersionUnavailableException e) {
                    String remedy = e.kind() == Finding.Kind.FAILED
                            ? " at the source during the import. Repeat the import"
                            : "";
                    listener.found(new Finding(e.kind(), plan.key(), versionId(step), e.getMessage() + remedy));
                } catch (RemoteException | FlareException e) {
                    String message = String.valueOf(e.getMessage()).replaceFirst("\\.$", "")
                            + (isCopy ? describeGap(newer) : "");
                    listener.found(new Finding(Finding.Kind.FAILED, plan.key(), versionId(step), message));
                    if (e instanceof RemoteException remote && isOutage(remote)) {
                        throw remote;
                    }
                    lacksCopy |= isCopy;
                }
            }
        }

        private String describeGap(long newerCopies) {
            if (failures.skipsFailedVersions()) {
                return newerCopies == 0 ? ". Flare may return an older version of the key" : "";
            }
            return newerCopies == 0
                    ? ""
                    : ". Newer versions not copied: " + newerCopies
                            + ". If the error lasts, --final --force copies them without this version";
        }

        /**
         * Damaged objects cause the same errors as an outage, so read other objects to distinguish them. Every failure is checked
         * if no later pass will repeat its step.
         */
        private boolean isOutage(RemoteException failure) {
            if (failure.isFull() || failure.isCredentialFailure()) {
                return true;
            }
            if (!failure.isTransient()
                    || (!failures.skipsFailedVersions()
                            && consecutiveFailures.incrementAndGet() < Math.max(threads, MIN_CONSECUTIVE_FAILURES))) {
                return false;
            }
            consecutiveFailures.set(0);
            return !failures.isStoreUp().test(failure);
        }

        /** Rejects a version that is dated in the future, as Flare would. */
        private void requireStorableDate(Step.Copy copy) {
            Instant date = Instant.ofEpochMilli(copy.orderMillis());
            if (date.isAfter(clock.instant().plus(Replica.MAX_AHEAD))) {
                throw new FlareException(Fault.INVALID_ARGUMENT, "It is dated " + date + ", which is in the future");
            }
        }

        private void runStep(String key, Step step) {
            switch (step) {
                case Step.Copy copy -> {
                    write(key, step, "It is not in Flare yet", () -> copier.copy(key, copy));
                    if (mode == Mode.PREDICT) {
                        requireStorableDate(copy);
                        copier.predict(key, copy);
                    }
                }
                case Step.Amend amend ->
                    write(key, step, "Its tags or lock differ", () -> sink.amend(key, amend.replica(), amend.wanted()));
                case Step.CompareTagsAndLock compare -> {
                    TagsAndLock wanted = source.readTagsAndLock(key, compare.version());
                    KeyPlan.amendments(key, compare.replica(), wanted, clock.instant())
                            .forEach(amendment -> runStep(key, amendment));
                }
                case Step.CompareMetadata compare -> copier.compare(key, compare);
                case Step.CompareBytes compare -> copier.compare(key, compare);
                case Step.Remove remove -> remove(key, remove);
                case Step.Report report -> listener.found(report.finding());
            }
        }

        private void write(String key, Step step, String difference, Runnable write) {
            if (mode == Mode.COMPARE || mode == Mode.PREDICT) {
                listener.found(new Finding(Finding.Kind.PENDING, key, versionId(step), difference));
            } else {
                write.run();
                listener.written(step);
            }
        }

        /** Asks the source for the version first, because a listing can omit keys that exist. */
        private void remove(String key, Step.Remove step) {
            Version replica = step.replica();
            Optional<Version> unlisted = findOriginal(key, replica);
            if (unlisted.isPresent()) {
                if (!unlisted.get().hasSameContent(replica)
                        || (step.isNewestOfUnlistedKey() && !isStillCurrent(key, replica))) {
                    String message = "It has changed at the source, which does not list it. Name the key with --keys";
                    listener.found(Finding.of(Finding.Kind.NOT_COPYABLE, key, replica, message));
                }
            } else if (isLocked(replica)) {
                String message = "It was deleted at the source, but stays because it is locked";
                listener.found(Finding.of(Finding.Kind.KEPT, key, replica, message));
            } else if (mode == Mode.COPY_AND_REMOVE) {
                sink.remove(key, replica);
                listener.written(step);
            } else {
                listener.found(Finding.of(Finding.Kind.STALE, key, replica, "It was deleted at the source"));
            }
        }

        /** A hashed id does not reveal the original id, so only the current version can be found. */
        private Optional<Version> findOriginal(String key, Version replica) {
            return replica.hasHashedId()
                    ? source.findCurrent(key)
                            .filter(current -> current.replicaId().equals(replica.id()))
                    : source.find(key, replica.id());
        }

        private boolean isStillCurrent(String key, Version replica) {
            Optional<Version> current = source.findCurrent(key).filter(version -> !version.isMarker());
            return current.map(version -> version.replicaId().equals(replica.id()))
                    .orElse(replica.isMarker());
        }

        private boolean isLocked(Version replica) {
            TagsAndLock state = replica.tagsAndLock();
            VersionLock lock = state == null ? VersionLock.NONE : state.lock();
            return lock.preventsDeletion(clock.instant(), false);
        }
    }

    private static boolean readsSource(Step step) {
        return step instanceof Step.Copy copy
                ? !copy.version().isMarker()
                : !(step instanceof Step.Report || step instanceof Step.Amend);
    }

    private static String versionId(Step step) {
        return switch (step) {
            case Step.Copy copy -> copy.version().id();
            case Step.Amend amend -> amend.replica().id();
            case Step.CompareTagsAndLock compare -> compare.version().id();
            case Step.CompareMetadata compare -> compare.version().id();
            case Step.CompareBytes compare -> compare.version().id();
            case Step.Remove remove -> remove.replica().id();
            case Step.Report _ -> "";
        };
    }
}
