package flare.sync.events.listen;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.ChangeQuery.ChangePage;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.model.BucketInfo;
import flare.model.Cause;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.VersionId;
import flare.model.change.BucketChange;
import flare.model.change.ChangeLog;
import flare.model.setting.SettingCondition;
import flare.util.Labels;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.Materializer;

/** Reads a bucket's changes after a cursor. A read either continues exactly at the cursor or fails (invariant EV4). */
public final class ChangeFeed {

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** The changes of one page that match the query, and the position after that page. */
    private record Selection(List<BucketChange> changes, Cursor cursor, boolean hasMore) {}

    private final Metadata metadata;
    private final ReaderSlots slots;
    private final Materializer materializer;
    private final Duration commitTimeout;
    private final LongAdder expired = new LongAdder();

    ChangeFeed(Metadata metadata, ReaderSlots slots, Materializer materializer, Duration commitTimeout) {
        this.metadata = metadata;
        this.slots = slots;
        this.materializer = materializer;
        this.commitTimeout = commitTimeout;
    }

    /** Fails with NO_SUCH_CHANGE_FEED if the feed is off. */
    public CompletionStage<Duration> getRetention(BucketInfo bucket) {
        return readLog(bucket).thenApply(log -> log.feedRetention().orElseThrow());
    }

    /** An empty retention turns the feed off. */
    public CompletionStage<?> setRetention(
            BucketInfo bucket, Optional<Duration> retention, Optional<SettingCondition> condition) {
        return metadata.submit(
                Command.Conditional.of(condition, new ChangeCommand.SetFeed(bucket.id(), retention)), commitTimeout);
    }

    /**
     * Fails with CURSOR_EXPIRED if changes after the cursor are missing, with NO_SUCH_CHANGE_FEED if the feed is off,
     * and with SLOW_DOWN if too many requests are waiting.
     *
     * @param access checked after a wait
     * @param redact removes the details that the caller may not see. It runs after the access check.
     */
    public CompletionStage<FeedPage> read(
            BucketInfo bucket, FeedQuery query, AccessCheck access, UnaryOperator<BucketChange> redact) {
        return readOrWait(bucket, query, access)
                .thenApply(page -> new FeedPage(
                        page.changes().stream()
                                .map(change -> toEntry(
                                        redact.apply(change), page.cursor().after(change)))
                                .toList(),
                        page.cursor().text(),
                        page.hasMore()));
    }

    long expiredCount() {
        return expired.sum();
    }

    private CompletionStage<Selection> readOrWait(BucketInfo bucket, FeedQuery query, AccessCheck access) {
        return readFirstPage(bucket, query).thenCompose(page -> {
            if (!isIdle(page) || query.maxWait().isZero()) {
                return CompletableFuture.completedFuture(page);
            }
            ReaderSlots.Slot slot = slots.acquire();
            Cancellable timeout = materializer
                    .system()
                    .scheduler()
                    .scheduleOnce(query.maxWait(), slot::close, materializer.executionContext());
            slot.onClose(timeout::cancel);
            return awaitChanges(bucket, query, page.cursor(), slot)
                    .whenComplete((last, failure) -> slot.close())
                    .thenCompose(last -> access.repeat().thenApply(allowed -> last));
        });
    }

    private CompletionStage<Selection> readFirstPage(BucketInfo bucket, FeedQuery query) {
        return switch (query.after()) {
            case FeedQuery.NOW ->
                readLog(bucket).thenApply(log -> new Selection(List.of(), Cursor.atEnd(bucket, log), false));
            case FeedQuery.OLDEST ->
                list(bucket, query, 1)
                        .thenApply(page -> select(
                                page,
                                query,
                                Cursor.atEnd(bucket, page.log()).at(page.log().first())));
            default -> readAt(bucket, query, Cursor.parse(query.after()));
        };
    }

    private CompletionStage<Selection> awaitChanges(
            BucketInfo bucket, FeedQuery query, Cursor cursor, ReaderSlots.Slot slot) {
        return slot.awaitPage(cursor)
                .thenComposeAsync(hint -> readAt(bucket, query, cursor), materializer.executionContext())
                .thenCompose(page -> isIdle(page) && !slot.isClosed()
                        ? awaitChanges(bucket, query, page.cursor(), slot)
                        : CompletableFuture.completedFuture(page));
    }

    private static boolean isIdle(Selection page) {
        return page.changes().isEmpty() && !page.hasMore();
    }

    private CompletionStage<Selection> readAt(BucketInfo bucket, FeedQuery query, Cursor cursor) {
        if (!cursor.belongsTo(bucket)) {
            throw cursorExpired("it belongs to another bucket, or to an earlier bucket with this name");
        }
        return list(bucket, query, cursor.sequence()).thenApply(page -> {
            Optional<String> gap = cursor.findGap(page.log());
            if (gap.isPresent() || cursor.sequence() > page.log().next()) {
                throw cursorExpired(gap.orElse("it is beyond the end of the log"));
            }
            return select(page, query, cursor);
        });
    }

    private CompletionStage<ChangeLog> readLog(BucketInfo bucket) {
        return metadata.read(new ChangeQuery.GetChangeLog(bucket.id()))
                .thenApply(log -> log.filter(ChangeFeed::isOn).orElseThrow(() -> feedOff(bucket)));
    }

    private CompletionStage<ChangePage> list(BucketInfo bucket, FeedQuery query, long from) {
        int limit = query.prefix().isEmpty() ? query.limit() : FeedQuery.MAX_LIMIT;
        return metadata.read(new ChangeQuery.ListChanges(bucket.id(), from, limit))
                .thenApply(found -> {
                    if (found.isPresent() && found.get().log().bucketDeleted()) {
                        throw new FlareException(Fault.NO_SUCH_BUCKET, "The bucket " + bucket.name() + " was deleted");
                    }
                    return found.filter(page -> isOn(page.log())).orElseThrow(() -> feedOff(bucket));
                });
    }

    private static boolean isOn(ChangeLog log) {
        return log.feedRetention().isPresent();
    }

    private static Selection select(ChangePage page, FeedQuery query, Cursor start) {
        List<BucketChange> matching = new ArrayList<>();
        Cursor cursor = start;
        for (BucketChange change : page.changes()) {
            if (matching.size() == query.limit()) {
                break;
            }
            cursor = cursor.after(change);
            if (change.key().text().startsWith(query.prefix())) {
                matching.add(change);
            }
        }
        return new Selection(matching, cursor, cursor.sequence() < page.log().next());
    }

    private static FeedPage.Entry toEntry(BucketChange change, Cursor after) {
        ObjectAttributes attributes = change.details().attributes();
        return new FeedPage.Entry(
                TIME.format(change.time()),
                Labels.of(change.kind()),
                Labels.of(change.source()),
                change.key().text(),
                change.versionId().map(VersionId::toString).orElse(null),
                change.deleteMarker(),
                change.size(),
                change.deleteMarker() ? null : change.etag(),
                TIME.format(change.modified()),
                attributes.contentType().orElse(null),
                attributes.userMetadata(),
                change.cause().map(Cause::user).orElse(null),
                change.cause().map(Cause::requestId).orElse(null),
                after.text());
    }

    private FlareException cursorExpired(String reason) {
        expired.increment();
        return new FlareException(
                Fault.CURSOR_EXPIRED,
                "The cursor has expired: " + reason
                        + ". Get a new cursor for 'now', list the bucket, and continue from that cursor.");
    }

    private static FlareException feedOff(BucketInfo bucket) {
        return new FlareException(
                Fault.NO_SUCH_CHANGE_FEED,
                "The change feed of bucket " + bucket.name()
                        + " is off. An operator can turn it on with 'flare bucket set " + bucket.name()
                        + " changes 24h'.");
    }
}
