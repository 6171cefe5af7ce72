package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.state.ModelBucket.Version;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleDays;
import flare.model.lifecycle.LifecycleRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The model's lifecycle rules. It has no age index, and examines all versions of a key for each expiry. */
final class ModelLifecycle {

    /** The lifecycle state of one bucket. */
    static final class Rules {
        long number;
        Optional<LifecycleRules> rules = Optional.empty();
        boolean aged;
        boolean complete;
        Optional<Instant> handled = Optional.empty();
    }

    private final ModelEntry entry;
    private final ModelBuckets buckets;
    private final ModelObjects objects;
    private final ModelLocks locks;

    ModelLifecycle(ModelEntry entry, ModelBuckets buckets, ModelObjects objects, ModelLocks locks) {
        this.entry = entry;
        this.buckets = buckets;
        this.objects = objects;
        this.locks = locks;
    }

    Command.Done set(Command.SetLifecycle set) {
        ModelBucket bucket = buckets.get(set.bucket());
        Rules of = bucket.lifecycle;
        if (set.rules().isPresent()) {
            of.complete = bucket.isEmpty() || (of.complete && of.number != 0);
            of.aged = true;
        } else if (of.number != 0) {
            of.complete = false;
        }
        of.number = set.rules().isPresent() ? entry.version() : 0;
        of.rules = set.rules();
        of.handled = Optional.empty();
        return new Command.Done();
    }

    void restartAll() {
        buckets.all.values().forEach(bucket -> {
            bucket.lifecycle.complete = false;
            bucket.lifecycle.handled = Optional.empty();
        });
    }

    /** Indexes the whole bucket in one step. */
    boolean index(Command.IndexAges index) {
        entry.requireTerm(index.term());
        Rules of = buckets.get(index.bucket()).lifecycle;
        of.complete = of.number != 0;
        of.aged = of.number != 0;
        return false;
    }

    Command.Expired expire(Command.ExpireVersions expire) {
        entry.requireTerm(expire.term());
        ModelBucket bucket = buckets.get(expire.bucket());
        Rules of = bucket.lifecycle;
        ModelEntry.require(of.number != 0 && of.number == expire.rules(), Fault.CONFLICT, "other rules");
        ModelEntry.require(!expire.midnight().isAfter(entry.earliestNow()), Fault.UNAVAILABLE, "not yet");
        List<Integer> places = new ArrayList<>();
        for (int place = 0; place < expire.expiries().size(); place++) {
            if (expireIfDue(bucket, expire.expiries().get(place))) {
                places.add(place);
            }
        }
        if (expire.last()) {
            markProcessed(of, expire.midnight());
        }
        return new Command.Expired(places);
    }

    private static void markProcessed(Rules of, Instant midnight) {
        if (of.handled.map(midnight::isAfter).orElse(true)) {
            of.handled = Optional.of(midnight);
        }
    }

    Command.Done pass(Command.PassMidnight pass) {
        entry.requireTerm(pass.term());
        ModelEntry.require(!pass.midnight().isAfter(entry.earliestNow()), Fault.UNAVAILABLE, "not yet");
        buckets.all.values().stream()
                .filter(bucket -> bucket.lifecycle.number != 0
                        && pass.buckets().contains(new Command.BucketRules(bucket.id, bucket.lifecycle.number)))
                .forEach(bucket -> markProcessed(bucket.lifecycle, pass.midnight()));
        return new Command.Done();
    }

    private boolean expireIfDue(ModelBucket bucket, Command.Expiry expiry) {
        List<Version> versions = bucket.all().stream()
                .filter(version -> version.info().key().equals(expiry.key()))
                .toList();
        List<Long> numbers =
                versions.stream().map(version -> version.info().version()).toList();
        int place = numbers.indexOf(expiry.version());
        if (place < 0) {
            return false;
        }
        Version version = versions.get(place);
        ObjectInfo info = version.info();
        if (!info.extras().tags().entrySet().containsAll(expiry.tags().entrySet())) {
            return false;
        }
        if (expiry.successor() == 0) {
            boolean alone = versions.size() == 1;
            if (place > 0 || (info.mark().deleteMarker() && !alone)) {
                return false;
            }
            if (!info.mark().deleteMarker()) {
                objects.delete(Commands.deleteObject(bucket.id, expiry.key(), WriteCondition.NONE), true);
                return true;
            }
        } else {
            long between = versions.subList(Math.min(1, place), place).stream()
                    .filter(newer -> !newer.info().mark().deleteMarker())
                    .count();
            if (expiry.successor() <= expiry.version()
                    || !numbers.contains(expiry.successor())
                    || between < expiry.newerKept()) {
                return false;
            }
        }
        try {
            locks.requireFree(version, false);
        } catch (FlareException locked) {
            return false;
        }
        objects.remove(bucket, version);
        return true;
    }

    Optional<Query.NumberedRules> rules(BucketId bucket) {
        Rules of = buckets.get(bucket).lifecycle;
        return of.rules.map(rules -> new Query.NumberedRules(of.number, rules));
    }

    /** Returns true if a lifecycle rule of the upload's bucket covers the upload. */
    boolean isCoveredByRule(ModelUploads.Upload upload) {
        ModelBucket bucket = buckets.all.get(upload.ref.bucket().value());
        return bucket != null
                && bucket.lifecycle
                        .rules
                        .flatMap(rules -> rules.ofUpload(upload.ref.key(), upload.info.created(), LifecycleDays.REAL))
                        .isPresent();
    }

    Query.LifecycleBuckets aged(Query.ListLifecycleBuckets list) {
        List<Query.LifecycleBucket> aged = buckets.all.values().stream()
                .filter(bucket -> bucket.lifecycle.aged)
                .filter(bucket -> list.after()
                        .map(after -> bucket.id.value() > after.value())
                        .orElse(true))
                .map(bucket -> new Query.LifecycleBucket(
                        bucket.id,
                        bucket.name,
                        bucket.lifecycle.number,
                        bucket.lifecycle.complete,
                        bucket.lifecycle.handled))
                .toList();
        boolean more = aged.size() > list.limit();
        List<Query.LifecycleBucket> page = more ? aged.subList(0, list.limit()) : aged;
        return new Query.LifecycleBuckets(
                page, entry.now(), more ? Optional.of(page.getLast().id()) : Optional.empty());
    }
}
