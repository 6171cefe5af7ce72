package flare.admin.events;

import flare.admin.MetadataReader;
import flare.admin.json.EventStatus;
import flare.metadata.ChangeCommand;
import flare.metadata.StoreFlag;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.change.Subscription;
import flare.sync.events.DeliveryAlarm;
import flare.sync.events.NotificationSubscriptions;
import flare.sync.events.ReplayOptions;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows and controls the delivery of notifications. It uses only the metadata, so it works in every API process. */
public final class EventAdministration {

    /** Selects subscriptions by the names of their bucket and target. An absent name matches all. */
    public record Selection(Optional<String> bucket, Optional<String> target) {

        private boolean matches(Subscription saved) {
            return bucket.map(saved.bucketName().value()::equals).orElse(true)
                    && target.map(saved.id().target().value()::equals).orElse(true);
        }

        private FlareException notFound() {
            return new FlareException(
                    Fault.NO_SUCH_CONFIGURATION,
                    "No notification rules exist"
                            + bucket.map(name -> " for the bucket '" + name + "'")
                                    .orElse("")
                            + target.map(name -> " with the target '" + name + "'")
                                    .orElse("") + ". Run 'flare events status' to list all subscriptions");
        }
    }

    private final MetadataReader reader;
    private final InstantSource clock;

    public EventAdministration(MetadataReader reader, InstantSource clock) {
        this.reader = reader;
        this.clock = clock;
    }

    public CompletionStage<EventStatus> status(Selection selection) {
        return select(selection)
                .thenCombine(
                        StoreFlag.REHEARSAL.read(reader::read),
                        (found, isRehearsal) -> new EventStatus(found.stream()
                                .map(saved -> describe(saved, isRehearsal))
                                .toList()));
    }

    public CompletionStage<EventStatus> setPaused(Selection selection, boolean paused) {
        return submit(
                selection,
                found -> found.stream().map(saved -> new ChangeCommand.PauseSubscription(saved.id(), paused)));
    }

    public CompletionStage<EventStatus> acknowledgeLoss(Selection selection) {
        return submit(selection, found -> found.stream().map(saved -> new ChangeCommand.AcknowledgeLoss(saved.id())));
    }

    /**
     * Skips the changes up to and including {@code through}, or the whole backlog if it is empty. If a deleted bucket of
     * the same name still has a backlog, only that bucket is affected.
     */
    public CompletionStage<EventStatus> skip(Selection selection, Optional<Long> through) {
        return submit(selection, found -> {
            Subscription saved = requireOneTarget(found).stream()
                    .filter(each -> each.backlog().changes() > 0)
                    .findFirst()
                    .orElse(found.getLast());
            long end = saved.cursor() + saved.backlog().changes();
            if (through.isPresent() && through.get() >= end) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Change " + through.get() + " does not exist. The last change of the bucket "
                                + saved.bucketName() + " is " + (end - 1));
            }
            return Stream.of(new ChangeCommand.SkipChanges(
                    saved.id(), through.map(last -> last + 1).orElse(end)));
        });
    }

    public CompletionStage<EventStatus> replay(Selection selection, String prefix) {
        if (prefix.getBytes(StandardCharsets.UTF_8).length > ObjectKey.MAX_BYTES) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "The prefix must not exceed " + ObjectKey.MAX_BYTES + " bytes");
        }
        return submit(selection, found -> {
            // Use the last subscription. Any earlier ones belong to deleted buckets that had the same name.
            Subscription saved = requireOneTarget(found).get(found.size() - 1);
            Optional<String> running = saved.scan().flatMap(scan -> ReplayOptions.parsePrefix(scan.options()));
            if (running.isPresent() && !running.get().startsWith(prefix)) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "A replay of "
                                + (running.get().isEmpty() ? "the whole bucket" : "the prefix '" + running.get() + "'")
                                + " is still running. Wait until it ends, or stop it with --cancel");
            }
            return Stream.of(new ChangeCommand.RequestScan(saved.id(), ReplayOptions.forPrefix(prefix)));
        });
    }

    public CompletionStage<EventStatus> cancelReplay(Selection selection) {
        return submit(
                selection,
                found -> found.stream()
                        .filter(saved -> saved.scan().isPresent())
                        .map(saved -> new ChangeCommand.RequestScan(saved.id(), ReplayOptions.CANCEL)));
    }

    private static List<Subscription> requireOneTarget(List<Subscription> found) {
        List<String> targets = found.stream()
                .map(saved -> saved.id().target().value())
                .distinct()
                .toList();
        if (targets.size() > 1) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The bucket has several targets. Choose one with --target: " + String.join(", ", targets));
        }
        return found;
    }

    private CompletionStage<EventStatus> submit(
            Selection selection, Function<List<Subscription>, Stream<ChangeCommand<?>>> commands) {
        return select(selection).thenCompose(found -> {
            if (found.isEmpty()) {
                throw selection.notFound();
            }
            CompletionStage<?> done = CompletableFuture.completedStage(found);
            for (ChangeCommand<?> command : commands.apply(found).toList()) {
                done = done.thenCompose(previous -> reader.metadata().submit(command, reader.timeout()));
            }
            return done.thenCompose(last -> status(selection));
        });
    }

    private CompletionStage<List<Subscription>> select(Selection selection) {
        return NotificationSubscriptions.list(reader::read)
                .thenApply(all -> all.stream()
                        .filter(selection::matches)
                        .sorted(Comparator.comparing(saved -> saved.bucketName().value()))
                        .toList());
    }

    /** A restored store delivers nothing on purpose, so its growing lag is no reason for an alarm. */
    private EventStatus.Entry describe(Subscription saved, boolean isRehearsal) {
        Instant now = clock.instant();
        Optional<Long> replayed = saved.scan()
                .filter(scan -> ReplayOptions.parsePrefix(scan.options()).isPresent())
                .map(Subscription.Scan::scanned);
        return new EventStatus.Entry(
                saved.bucketName().value(),
                saved.bucketDeleted(),
                saved.id().target().value(),
                stateOf(saved, replayed.isPresent()),
                saved.cursor(),
                saved.backlog().changes(),
                DeliveryAlarm.lagOf(saved, now).toSeconds(),
                saved.losses().lost(),
                saved.losses().unresolved().isPresent(),
                saved.losses().skipped(),
                replayed.orElse(null),
                isFailing(saved) ? saved.lastError() : null,
                isRehearsal
                        ? List.of()
                        : DeliveryAlarm.of(saved, now).stream()
                                .map(alarm -> new EventStatus.Alarm(alarm.problem(), alarm.remedy()))
                                .toList());
    }

    private static String stateOf(Subscription saved, boolean replaying) {
        if (saved.paused()) {
            return "paused";
        }
        if (isFailing(saved)) {
            return "failing";
        }
        if (replaying) {
            return "replaying";
        }
        return saved.backlog().changes() > 0 ? "sending" : "idle";
    }

    /**
     * Returns true if the subscription has an error and still has events to send. The error alone is not enough,
     * because it remains stored after a skip until the leader next saves its progress.
     */
    private static boolean isFailing(Subscription saved) {
        return !saved.lastError().isEmpty()
                && (saved.backlog().changes() > 0 || saved.scan().isPresent());
    }
}
