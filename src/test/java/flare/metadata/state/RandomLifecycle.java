package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.state.ModelBucket.Version;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.Lifecycles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Generates lifecycle rules and expiries. The conditions of some expiries hold, and those of others do not. */
final class RandomLifecycle {

    private final Random random;
    private final ModelState model;
    private final RandomIds ids;

    RandomLifecycle(Random random, ModelState model, RandomIds ids) {
        this.random = random;
        this.model = model;
        this.ids = ids;
    }

    Command<?> command(long term) {
        return switch (random.nextInt(10)) {
            case 9 -> new Command.ConfirmTime();
            case 8 -> new Command.ResetTime(Instant.ofEpochMilli(model.entry.nowMillis() + 100 - random.nextInt(1000)));
            case 0, 1 ->
                new Command.SetLifecycle(
                        ids.bucket(), random.nextInt(4) == 0 ? Optional.empty() : Optional.of(rules()));
            case 2 -> new Command.IndexAges(ids.bucket(), 10_000, term);
            case 3 ->
                new Command.PassMidnight(
                        model.buckets.all.values().stream()
                                .map(bucket -> new Command.BucketRules(
                                        bucket.id, bucket.lifecycle.number - random.nextInt(4) / 3))
                                .toList(),
                        Instant.ofEpochMilli(model.entry.nowMillis()),
                        term);
            default -> expire(term);
        };
    }

    private LifecycleRules rules() {
        return Lifecycles.of(List.of(new LifecycleRule(
                "r" + random.nextInt(3),
                random.nextInt(4) > 0,
                Lifecycles.prefix(random.nextBoolean() ? "" : "k1"),
                Optional.of(Lifecycles.afterDays(1 + random.nextInt(3))),
                Optional.of(new Noncurrent(Optional.of(1), Optional.of(1))),
                random.nextBoolean() ? Optional.of(2) : Optional.empty(),
                false,
                List.of())));
    }

    private Command<?> expire(long term) {
        List<ModelBucket> ruled = model.buckets.all.values().stream()
                .filter(bucket -> bucket.lifecycle.number != 0)
                .toList();
        ModelBucket bucket = ruled.isEmpty() ? null : ruled.get(random.nextInt(ruled.size()));
        List<Command.Expiry> expiries = new ArrayList<>();
        List<Command.Recheck> rechecks = new ArrayList<>();
        if (bucket != null) {
            List<Version> versions = bucket.all();
            for (int i = 0; i < versions.size(); i++) {
                if (random.nextInt(3) == 0) {
                    expiries.add(expiry(versions, i));
                    rechecks.add(new Command.Recheck(
                            versions.get(i).info().key(),
                            0,
                            versions.get(i).info().version(),
                            77));
                }
            }
        }
        return new Command.ExpireVersions(
                bucket == null ? ids.bucket() : bucket.id,
                bucket == null ? 5 : bucket.lifecycle.number - random.nextInt(8) / 7,
                Instant.ofEpochMilli(model.entry.nowMillis() + (random.nextInt(8) == 0 ? 1 : 0)),
                expiries,
                rechecks,
                random.nextBoolean(),
                term);
    }

    /** Returns an expiry, usually with the version's real successor. */
    private Command.Expiry expiry(List<Version> versions, int place) {
        Version version = versions.get(place);
        boolean newest = version.info().mark().latest();
        long successor = newest ? 0 : versions.get(place - 1).info().version();
        return new Command.Expiry(
                version.info().key(),
                version.info().version(),
                random.nextInt(8) == 0 ? 7 : successor,
                random.nextInt(3),
                random.nextInt(5) == 0 ? Map.of("t", "1") : Map.of());
    }
}
