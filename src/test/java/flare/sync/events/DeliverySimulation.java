package flare.sync.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker.Step;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.ChangeSignal;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.Session;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.rules.EventFilter;
import flare.object.rules.EventFormat;
import flare.object.rules.NotificationRule;
import flare.object.rules.NotificationRules;
import flare.object.rules.NotificationTimeline;
import flare.sync.events.record.EventRecords;
import flare.sync.events.send.EventMessage;
import flare.sync.events.send.SendException;
import flare.sync.events.send.Sender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * A delivery worker on the real state machine, with simulated time and targets. As in a server, the worker runs only when
 * it is woken or its pause ends, so a missing wake-up shows as a late event.
 */
final class DeliverySimulation implements Metadata, AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_STEPS_WITHOUT_PAUSE = 10_000;

    /** A send that the test completes. */
    record Attempt(Target target, EventMessage message, CompletableFuture<Void> result) {

        String field(String pointer) {
            try {
                return JSON.readTree(message.body()).at("/Records/0" + pointer).asText();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void fail() {
            result.completeExceptionally(new SendException("HTTP 500"));
        }
    }

    final StoredMetadata stored;
    final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    final List<Attempt> inFlight = new ArrayList<>();
    final List<Attempt> accepted = new ArrayList<>();
    DeliveryWorker worker;
    Predicate<Query<?>> isDamaged = query -> false;
    boolean failSaves;
    boolean dropWakeUps;
    int attempts;
    int saves;
    int steps;
    int openSenders;

    private ChangeSignal changes = new ChangeSignal(() -> 0);
    private long nanos = -7;
    private long dueNanos;
    private boolean woken;

    DeliverySimulation(Path directory) throws IOException {
        stored = new StoredMetadata(directory);
        worker = startWorker();
    }

    /** Replaces the worker without letting it save. Its sends stay in flight. */
    void crash() {
        // The signal and the meters end with the process. They would keep every crashed worker in memory.
        meters.clear();
        changes = new ChangeSignal(() -> 0);
        worker = startWorker();
    }

    SubscriptionId subscribe(String bucket, String target) {
        setTarget(target, "first");
        SubscriptionId id = new SubscriptionId(
                execute(new Command.CreateBucket(new BucketName(bucket))), new TargetName(target), Optional.empty());
        setPrefix(id, "");
        return id;
    }

    void setTarget(String name, String url) {
        execute(new ChangeCommand.SetTarget(
                new Target(
                        new TargetName(name), TargetKind.WEBHOOK, Map.of("url", url), Map.of(), Set.of("*"), Set.of()),
                true));
    }

    void setPrefix(SubscriptionId id, String prefix) {
        setPrefix(id, EventFormat.MINIO, prefix);
    }

    void setPrefix(SubscriptionId id, EventFormat format, String prefix) {
        NotificationRules rules = rulesFor(id, format, prefix);
        execute(new ChangeCommand.SetRules(
                id.bucket(), Purpose.NOTIFICATION, rules.encode(), rules.destinations(), Optional.empty()));
    }

    /** Replaces the rules as a client does from feature level 13, or removes them. */
    void replaceRules(SubscriptionId id, Optional<String> prefix) {
        execute(stored.state
                .query(new ChangeQuery.GetRules(id.bucket(), Purpose.NOTIFICATION))
                .map(NotificationTimeline::decode)
                .orElse(NotificationTimeline.NONE)
                .replace(
                        id.bucket(),
                        prefix.map(text -> rulesFor(id, EventFormat.MINIO, text))
                                .orElse(NotificationRules.NONE),
                        stored.state.query(new ChangeQuery.GetSubscriptions(id.bucket()))));
    }

    private static NotificationRules rulesFor(SubscriptionId id, EventFormat format, String prefix) {
        String arn = format == EventFormat.S3
                ? "arn:aws:sqs:::" + id.target()
                : "arn:minio:sqs::" + id.target() + ":webhook";
        EventFilter filter = EventFilter.of(format, List.of("s3:ObjectCreated:*", "s3:ObjectRemoved:*"), prefix, "");
        return new NotificationRules(List.of(new NotificationRule("rule", "Queue", arn, id.target(), filter)));
    }

    void put(SubscriptionId id, String key, String etag) {
        execute(Commands.putObject(
                id.bucket(),
                ObjectKey.of(key),
                1,
                etag,
                new ObjectAttributes(Optional.of("text/plain"), Map.of(), Map.of("color", "blue")),
                new Command.NewContent.Inline(new byte[1]),
                WriteCondition.NONE));
    }

    void putMany(SubscriptionId id, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            put(id, prefix + i, "etag");
        }
    }

    <R> R execute(Command<R> command) {
        R result = stored.execute(command);
        if (!dropWakeUps) {
            changes.wakeLogReaders();
        }
        return result;
    }

    Subscription saved(SubscriptionId id) {
        return stored.state.query(new ChangeQuery.GetSubscriptions(id.bucket())).get(0);
    }

    List<String> acceptedKeys() {
        return accepted.stream().map(attempt -> attempt.message().key()).toList();
    }

    void runAccepting(Duration time) {
        run(time, attempt -> true);
    }

    void runRefusing(Duration time) {
        run(time, attempt -> false);
    }

    /** Lets time pass while the targets respond at once. */
    void run(Duration time, Predicate<Attempt> accepts) {
        run(time, () -> {
            for (Attempt attempt : inFlight) {
                if (accepts.test(attempt)) {
                    accepted.add(attempt);
                    attempt.result().complete(null);
                } else {
                    attempt.fail();
                }
            }
            inFlight.clear();
        });
    }

    /** Lets time pass while the targets do not respond. */
    void run(Duration time) {
        run(time, () -> {});
    }

    private void run(Duration time, Runnable respond) {
        long end = nanos + time.toNanos();
        while (true) {
            respond.run();
            for (int i = 0; woken || dueNanos <= nanos; i++) {
                assertThat(i).as("steps without a pause").isLessThan(MAX_STEPS_WITHOUT_PAUSE);
                step();
                respond.run();
            }
            if (nanos == end) {
                return;
            }
            long next = Math.min(end, dueNanos);
            stored.now = stored.now.plusNanos(next - nanos);
            nanos = next;
        }
    }

    private void step() {
        woken = false;
        steps++;
        Step step = worker.step();
        dueNanos = nanos;
        if (step instanceof Step.Idle idle) {
            dueNanos += idle.maxSleep().toNanos();
        } else if (step instanceof Step.Paced paced) {
            dueNanos += paced.pause().toNanos();
        }
    }

    private DeliveryWorker startWorker() {
        DeliveryWorker started = new DeliveryWorker(
                new DeliveryWorker.Dependencies(
                        new BlockingMetadata(this, Duration.ofSeconds(5)),
                        this::openSender,
                        new EventRecords("us-east-1", "root-id"),
                        new DeliveryMetrics(meters, () -> stored.now),
                        () -> stored.now,
                        () -> nanos),
                StoredMetadata.TERM);
        started.start(() -> woken = true);
        woken = true;
        return started;
    }

    private Sender openSender(Target target) {
        openSenders++;
        return new Sender() {
            @Override
            public CompletionStage<Void> send(EventMessage message) {
                Attempt attempt = new Attempt(target, message, new CompletableFuture<>());
                attempts++;
                inFlight.add(attempt);
                return attempt.result();
            }

            @Override
            public void close() {
                openSenders--;
            }
        };
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        saves++;
        return failSaves
                ? CompletableFuture.failedStage(new FlareException(Fault.SLOW_DOWN, "thrown by test"))
                : CompletableFuture.completedStage(execute(command));
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        return isDamaged.test(query)
                ? CompletableFuture.failedStage(new FlareException(Fault.INTERNAL, "missing row"))
                : stored.read(query);
    }

    @Override
    public ChangeSignal changes() {
        return changes;
    }

    @Override
    public Session session() {
        return stored.session();
    }

    @Override
    public RaftStatus status() {
        return stored.status();
    }

    @Override
    public void close() {
        stored.close();
    }
}
