package flare.admin.doctor;

import flare.metadata.ChangeQuery;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.model.BucketName;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.target.Target;
import flare.model.text.Plurals;
import flare.object.rules.NotificationRules;
import flare.sync.events.DeliveryAlarm;
import flare.sync.events.NotificationSubscriptions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Reports stalled notifications, and likely mistakes in rules and targets. It contacts no target. */
public final class NotificationsCheck implements Check {

    private static final String NAME = "events";

    private final Metadata metadata;
    private final InstantSource clock;

    public NotificationsCheck(Metadata metadata, InstantSource clock) {
        this.metadata = metadata;
        this.clock = clock;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        // A restored store delivers nothing on purpose, and the status has a warning for that.
        return StoreFlag.REHEARSAL
                .read(metadata::read)
                .thenCompose(isRehearsal ->
                        isRehearsal ? CompletableFuture.completedStage(List.of()) : checkSubscriptions());
    }

    private CompletionStage<List<Finding>> checkSubscriptions() {
        return NotificationSubscriptions.list(metadata::read).thenCompose(subscriptions -> {
            List<Finding> findings = new ArrayList<>();
            CompletionStage<?> done = metadata.readStale(new ChangeQuery.ListTargets())
                    .thenCompose(targets -> checkBucketNames(targets, findings));
            for (Subscription saved : subscriptions) {
                done = done.thenCompose(previous -> metadata.readStale(
                                new ChangeQuery.GetRules(saved.id().bucket(), Purpose.NOTIFICATION)))
                        .thenAccept(rules -> {
                            findings.addAll(checkDelivery(saved));
                            rules.map(stored -> NotificationRules.decode(stored.document()))
                                    .ifPresent(decoded -> {
                                        checkRules(saved, decoded).ifPresent(findings::add);
                                        checkAsterisks(saved, decoded).ifPresent(findings::add);
                                    });
                        });
            }
            return done.thenApply(last -> findings.isEmpty() && !subscriptions.isEmpty()
                    ? List.of(Finding.ok(
                            NAME,
                            "the cluster",
                            Plurals.count(subscriptions.size(), "subscription") + " without problems"))
                    : findings);
        });
    }

    private CompletionStage<?> checkBucketNames(List<Target> targets, List<Finding> findings) {
        CompletionStage<?> done = CompletableFuture.completedStage(findings);
        for (Target target : targets) {
            for (String name : target.buckets()) {
                if (!name.equals(Target.ALL_BUCKETS)) {
                    done = done.thenCompose(previous -> metadata.readStale(new Query.FindBucket(new BucketName(name))))
                            .thenAccept(bucket -> {
                                if (bucket.isEmpty()) {
                                    findings.add(Finding.warn(
                                            NAME,
                                            "target " + target.name(),
                                            "the allowed bucket " + name + " does not exist",
                                            "Create the bucket, or correct the list with 'flare target update'"));
                                }
                            });
                }
            }
        }
        return done;
    }

    private static Optional<Finding> checkAsterisks(Subscription saved, NotificationRules rules) {
        return rules.forTarget(saved.id().target()).rules().stream()
                .filter(rule -> rule.filter().hasLiteralAsterisk())
                .findFirst()
                .map(rule -> Finding.warn(
                        NAME,
                        DeliveryAlarm.subjectOf(saved),
                        "a prefix or suffix contains '*', which is not a wildcard in S3's format",
                        "Remove the asterisk. For example, write .jpg instead of *.jpg"));
    }

    private List<Finding> checkDelivery(Subscription saved) {
        String subject = DeliveryAlarm.subjectOf(saved);
        List<DeliveryAlarm> alarms = DeliveryAlarm.of(saved, clock.instant());
        if (!alarms.isEmpty()) {
            return alarms.stream()
                    .map(alarm -> Finding.fail(NAME, subject, alarm.problem(), alarm.remedy()))
                    .toList();
        }
        if (saved.paused()) {
            return List.of(Finding.warn(
                    NAME, subject, "delivery is paused", "Run 'flare events resume " + saved.bucketName() + "'"));
        }
        return saved.lastError().isEmpty()
                ? List.of()
                : List.of(Finding.warn(
                        NAME,
                        subject,
                        "delivery is being retried: " + saved.lastError(),
                        "Run 'flare target test " + saved.id().target()
                                + "'. If the target refuses only this event, see 'flare events skip --help'"));
    }

    private static Optional<Finding> checkRules(Subscription saved, NotificationRules rules) {
        String events = rules.forTarget(saved.id().target()).rules().stream()
                .flatMap(rule -> rule.filter().neverSent().stream())
                .distinct()
                .collect(Collectors.joining(", "));
        return events.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Finding.warn(
                                NAME,
                                DeliveryAlarm.subjectOf(saved),
                                "these events are accepted but never sent: " + events,
                                "Remove them from the rules. With 'mc event add', pass --event put,delete. The audit log records reads"));
    }
}
