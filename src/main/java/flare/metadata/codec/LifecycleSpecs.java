package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.ExpireVersionsOrder;
import flare.metadata.wire.ExpiryValue;
import flare.metadata.wire.LookValue;
import flare.metadata.wire.Operation;
import flare.metadata.wire.PassMidnightOrder;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Specs of the commands for lifecycle rules and expiry. */
final class LifecycleSpecs {

    /** Large enough for any lifecycle document that a client may send. */
    private static final int MAX_RULES_BYTES = 2 << 20;

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.SetLifecycle.class, Operation::getSetLifecycle)
                    .checked(set -> set.rules().ifPresent(LifecycleSpecs::check))
                    .since(LifecycleSpecs::level),
            CommandSpec.of(Command.IndexAges.class, Operation::getIndexAges)
                    .checked(index -> CommandCheck.limit(index.limit())),
            CommandSpec.of(
                            Command.ExpireVersions.class,
                            Operation::getExpireVersions,
                            LifecycleSpecs::write,
                            LifecycleSpecs::read)
                    .checked(expire -> {
                        CommandCheck.rows("versions", expire.expiries().size());
                        CommandCheck.rows("rechecks", expire.rechecks().size());
                    })
                    .since(expire -> expire.expiries().stream()
                                    .anyMatch(expiry -> expiry.storageClass().isPresent())
                            ? FeatureLevel.DISK_CLASSES
                            : FeatureLevel.BASELINE),
            CommandSpec.of(
                            Command.PassMidnight.class,
                            Operation::getPassMidnight,
                            LifecycleSpecs::write,
                            LifecycleSpecs::read)
                    .checked(pass -> CommandCheck.rows("buckets", pass.buckets().size())));

    private LifecycleSpecs() {}

    /** A peer at the baseline cannot decode a rule that keeps more versions than S3 allows. */
    private static int level(Command.SetLifecycle set) {
        if (set.rules().stream().flatMap(LifecycleRules::transitions).findAny().isPresent()) {
            return FeatureLevel.DISK_CLASSES;
        }
        boolean exceedsS3 = set.rules().stream()
                .flatMap(rules -> rules.rules().stream())
                .flatMap(rule -> rule.noncurrent().flatMap(Noncurrent::newerKept).stream())
                .anyMatch(kept -> kept > Noncurrent.MAX_KEPT_IN_S3);
        return exceedsS3 ? FeatureLevel.MANY_KEPT_VERSIONS : FeatureLevel.BASELINE;
    }

    private static void check(LifecycleRules rules) {
        int count = rules.rules().size();
        CommandCheck.require(count >= 1 && count <= LifecycleRules.MAX_RULES, "number of rules", count);
        int bytes = LifecycleCodec.encode(rules).getSerializedSize();
        CommandCheck.require(bytes <= MAX_RULES_BYTES, "size of the lifecycle rules", bytes);
    }

    private static ExpireVersionsOrder write(Command.ExpireVersions expire) {
        ExpireVersionsOrder.Builder message = ExpireVersionsOrder.newBuilder()
                .setBucket(expire.bucket().value())
                .setTerm(expire.term())
                .setRules(expire.rules())
                .setMidnightMillis(expire.midnight().toEpochMilli())
                .setLast(expire.last());
        for (Command.Expiry expiry : expire.expiries()) {
            ExpiryValue.Builder value = message.addExpiriesBuilder()
                    .setKey(ValueCodec.bytes(expiry.key()))
                    .setVersion(expiry.version())
                    .setSuccessor(expiry.successor())
                    .setNewerKept(expiry.newerKept())
                    .addAllTags(ValueCodec.encode(expiry.tags()).getTagsList());
            expiry.storageClass().ifPresent(value::setStorageClass);
        }
        for (Command.Recheck recheck : expire.rechecks()) {
            message.addLooksBuilder()
                    .setKey(ValueCodec.bytes(recheck.key()))
                    .setMillis(recheck.millis())
                    .setVersion(recheck.version())
                    .setAsked(recheck.requestedAt());
        }
        return message.build();
    }

    private static Command.ExpireVersions read(ExpireVersionsOrder expire) throws MalformedEntryException {
        List<Command.Expiry> expiries = new ArrayList<>();
        for (ExpiryValue expiry : expire.getExpiriesList()) {
            expiries.add(new Command.Expiry(
                    Field.key(expiry.getKey()),
                    expiry.getVersion(),
                    expiry.getSuccessor(),
                    expiry.getNewerKept(),
                    ValueCodec.map(expiry.getTagsList()),
                    expiry.hasStorageClass() ? Optional.of(expiry.getStorageClass()) : Optional.empty()));
        }
        List<Command.Recheck> rechecks = new ArrayList<>();
        for (LookValue recheck : expire.getLooksList()) {
            rechecks.add(new Command.Recheck(
                    Field.key(recheck.getKey()), recheck.getMillis(), recheck.getVersion(), recheck.getAsked()));
        }
        return new Command.ExpireVersions(
                Field.bucket(expire.getBucket()),
                expire.getRules(),
                Instant.ofEpochMilli(expire.getMidnightMillis()),
                expiries,
                rechecks,
                expire.getLast(),
                expire.getTerm());
    }

    private static PassMidnightOrder write(Command.PassMidnight pass) {
        PassMidnightOrder.Builder message = PassMidnightOrder.newBuilder()
                .setMidnightMillis(pass.midnight().toEpochMilli())
                .setTerm(pass.term());
        pass.buckets().forEach(one -> message.addBuckets(one.bucket().value()).addRules(one.rules()));
        return message.build();
    }

    private static Command.PassMidnight read(PassMidnightOrder pass) throws MalformedEntryException {
        Field.require(pass.getBucketsCount() == pass.getRulesCount(), "rules");
        List<Command.BucketRules> buckets = new ArrayList<>();
        for (int i = 0; i < pass.getBucketsCount(); i++) {
            buckets.add(new Command.BucketRules(Field.bucket(pass.getBuckets(i)), pass.getRules(i)));
        }
        return new Command.PassMidnight(buckets, Instant.ofEpochMilli(pass.getMidnightMillis()), pass.getTerm());
    }
}
