package flare.sync.events.listen;

import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketName;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.BucketChange;
import flare.sync.events.CapturedLog;
import flare.testing.Seed;
import flare.util.memory.MemoryBudget;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests listeners and the feed against the model of the state machine, with a clock that the test controls. */
@Tag("slow")
class ChangeReadersTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final AccessCheck ALLOWED = () -> CompletableFuture.completedFuture(true);
    private static final Duration RETENTION = Duration.ofSeconds(20);
    private static final int SLOTS = 3;

    private final Materializer materializer = Materializer.createMaterializer(KIT.system());
    private final AtomicLong clockMillis = new AtomicLong(1_800_000_000_000L);
    private final InMemoryMetadata metadata =
            new InMemoryMetadata(new ClusterSettings(1, 64 * 1024, "round-robin"), clockMillis::get);
    private final MemoryBudget heap = new MemoryBudget(ByteSize.parse("100MiB"));
    private final LogPoller poller = new LogPoller(metadata, materializer);
    private final ReaderSlots slots = new ReaderSlots(poller, SLOTS * 10, heap);
    private Listeners listeners = renewingEvery(Duration.ofMinutes(1));
    private final ChangeFeed feed = new ChangeFeed(metadata, slots, materializer, Duration.ofSeconds(10));
    private final BucketInfo bucket = createBucket("photos");
    private final List<String> written = new ArrayList<>();

    @AfterEach
    void releasesAllMemory() {
        slots.closeAll();
        await().until(() -> heap.reserved() == 0);
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void theFeedReturnsEveryChangeOnceOrReportsTheGap() {
        Random random = new Random(Seed.VALUE);
        setFeed(true);
        String cursor = read("now", "", 1).cursor();
        int position = 0;
        int received = 0;
        for (int step = 0; step < 2000; step++) {
            write(random.nextInt(8));
            switch (random.nextInt(25)) {
                case 0 -> trim(random.nextInt(2000));
                case 1 -> {
                    clockMillis.addAndGet(random.nextInt(15_000));
                    metadata.renew();
                    trim(Long.MAX_VALUE);
                }
                case 2 -> {
                    setFeed(false);
                    if (random.nextBoolean()) {
                        trim(Long.MAX_VALUE);
                    }
                    write(1);
                    setFeed(true);
                }
                default -> {}
            }
            int limit = random.nextInt(1, 9);
            try {
                FeedPage page = read(cursor, "", limit);
                int end = Math.min(written.size(), position + limit);
                assertThat(keys(page)).as("seed %d", Seed.VALUE).isEqualTo(written.subList(position, end));
                assertThat(page.hasMore()).isEqualTo(end < written.size());
                received += end - position;
                position = end;
                cursor = page.cursor();
            } catch (FlareException e) {
                assertThat(e.fault()).isEqualTo(Fault.CURSOR_EXPIRED);
                cursor = read("now", "", 1).cursor();
                position = written.size();
            }
        }
        assertThat(feed.expiredCount()).isPositive();
        assertThat(received).isGreaterThan(written.size() / 2);
    }

    @Test
    void aCursorAtTheEndSurvivesTrimming() {
        setFeed(true);
        write(3);
        FeedPage page = read("oldest", "", 10);
        trim(0);
        write(1);

        assertThat(keys(read(page.cursor(), "", 10))).containsExactly("3");
        assertThat(keys(read("oldest", "", 10))).containsExactly("3");
        assertFault(() -> read(page.changes().get(1).cursor(), "", 10), Fault.CURSOR_EXPIRED);
    }

    @Test
    void rejectsCursorsThatThisLogDidNotIssue() {
        setFeed(true);
        Cursor own = Cursor.parse(read("now", "", 1).cursor());
        for (Cursor other : List.of(
                own.at(2),
                new Cursor(createBucket("other").id(), own.bucketCreatedMillis(), own.epoch(), 1),
                new Cursor(own.bucket(), 5, own.epoch(), 1),
                new Cursor(own.bucket(), own.bucketCreatedMillis(), own.epoch() + 1, 1))) {
            assertFault(() -> read(other.text(), "", 1), Fault.CURSOR_EXPIRED);
        }
        for (String text : List.of("", "null", "12:00", own.text().substring(0, 40), "AQ" + "A".repeat(42))) {
            assertFault(() -> read(text, "", 1), Fault.INVALID_ARGUMENT);
        }
    }

    @Test
    void keepsTheFormatOfCursors() {
        assertThat(Cursor.parse("AQAAAAAAAAACAAAAAAAAAAMAAAAAAAAABAAAAAAAAAAF"))
                .isEqualTo(new Cursor(new BucketId(2), 3, 4, 5));
    }

    @Test
    void aWaitingRequestSkipsOtherPrefixesAndChecksAccessAgain() {
        setFeed(true);
        FeedQuery query = new FeedQuery("now", "7", 1, Duration.ofMinutes(1));
        CompletionStage<FeedPage> allowed = feed.read(bucket, query, ALLOWED, identity());
        CompletionStage<FeedPage> revoked = feed.read(bucket, query, () -> failure(Fault.ACCESS_DENIED), identity());
        long calls = metadata.calls();
        write(1);
        await().until(() -> metadata.calls() >= calls + 5);
        write(75);

        assertThat(keys(get(allowed))).containsExactly("7");
        assertThat(keys(read(get(allowed).cursor(), "7", 2))).containsExactly("70", "71");
        assertFault(() -> get(revoked), Fault.ACCESS_DENIED);
        assertThat(slots.count()).isZero();
    }

    @Test
    void aSlowListenerDelaysNobodyAndFailsInsteadOfSkippingChanges() {
        write(1);
        SinkQueueWithCancel<BucketChange> slow = listen(ALLOWED);
        SinkQueueWithCancel<BucketChange> fast = listen(ALLOWED);
        write(500);
        for (String key : written.subList(1, written.size())) {
            assertThat(nextKey(fast)).isEqualTo(key);
        }
        try (CapturedLog log = new CapturedLog(Listeners.class)) {
            trim(0);
            assertFault(
                    () -> written.subList(1, 4 * LogPoller.PAGE_SIZE)
                            .forEach(key -> assertThat(nextKey(slow)).isEqualTo(key)),
                    Fault.CURSOR_EXPIRED);
            assertThat(log.text()).contains("listener of bucket photos because it has fallen behind");
        }
        assertThat(listeners.droppedCount()).isOne();
        write(1);
        assertThat(nextKey(fast)).isEqualTo("501");
    }

    @Test
    void aListenerRenewsItsLeaseDespiteAShortOutage() {
        listeners = renewingEvery(Duration.ofSeconds(1));
        AtomicInteger checks = new AtomicInteger();
        var listener = listen(() -> checks.incrementAndGet() == 1 ? failure(Fault.UNAVAILABLE) : ALLOWED.repeat());
        Instant firstLease = leaseEnd();
        clockMillis.addAndGet(1000);

        await().until(() -> leaseEnd().isAfter(firstLease));
        write(1);
        assertThat(nextKey(listener)).isEqualTo("0");
    }

    @Test
    void aListenerEndsWithoutAConfirmedPermission() {
        listeners = renewingEvery(Duration.ofMillis(500));
        for (Fault fault : List.of(Fault.ACCESS_DENIED, Fault.UNAVAILABLE)) {
            assertThat(get(listen(() -> failure(fault)).pull())).isEmpty();
        }
    }

    @Test
    void limitsReadersAndReleasesTheSlotsOfThoseThatLeft() {
        setFeed(true);
        var connected = Stream.generate(() -> listen(ALLOWED)).limit(SLOTS).toList();
        assertFault(() -> listen(ALLOWED), Fault.SLOW_DOWN);
        assertThat(read("now", "", 1).changes()).isEmpty();
        connected.forEach(SinkQueueWithCancel::cancel);
        await().until(() -> slots.count() == 0);

        get(renewingEvery(Duration.ofMillis(500)).open(bucket, ALLOWED));
        await("a stream that never runs").until(() -> slots.count() == 0);
    }

    private Listeners renewingEvery(Duration interval) {
        return new Listeners(metadata, slots, materializer, interval);
    }

    private Instant leaseEnd() {
        return get(metadata.read(new ChangeQuery.GetChangeLog(bucket.id())))
                .orElseThrow()
                .watchedUntil();
    }

    private BucketInfo createBucket(String name) {
        BucketId id = get(metadata.submit(new Command.CreateBucket(new BucketName(name))));
        get(metadata.submit(new Command.SetVersioning(id, true)));
        return get(metadata.read(new Query.GetBucket(new BucketName(name)))).orElseThrow();
    }

    /** Creates delete markers, which are the simplest changes. */
    private void write(int count) {
        for (int i = 0; i < count; i++) {
            String key = Integer.toString(written.size());
            get(metadata.submit(Commands.deleteObject(bucket.id(), ObjectKey.of(key), WriteCondition.NONE)));
            written.add(key);
            poller.wake();
        }
    }

    private void trim(long maxBytes) {
        get(metadata.submit(new ChangeCommand.TrimChanges(
                bucket.id(), ChangeCommand.TrimChanges.MAX_LIMIT, maxBytes, metadata.term())));
    }

    private void setFeed(boolean on) {
        get(feed.setRetention(bucket, on ? Optional.of(RETENTION) : Optional.empty(), Optional.empty()));
    }

    private FeedPage read(String after, String prefix, int limit) {
        return get(feed.read(bucket, new FeedQuery(after, prefix, limit, Duration.ZERO), ALLOWED, identity()));
    }

    private SinkQueueWithCancel<BucketChange> listen(AccessCheck access) {
        return get(listeners.open(bucket, access)).runWith(Sink.queue(), materializer);
    }

    private static String nextKey(SinkQueueWithCancel<BucketChange> listener) {
        return get(listener.pull()).orElseThrow().key().text();
    }

    private static List<String> keys(FeedPage page) {
        return page.changes().stream().map(FeedPage.Entry::key).toList();
    }

    private static CompletionStage<?> failure(Fault fault) {
        return CompletableFuture.failedFuture(new FlareException(fault, "simulated"));
    }

    private static void assertFault(Runnable action, Fault fault) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        FlareException.class, e -> assertThat(e.fault()).isEqualTo(fault));
    }

    private static <T> T get(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof FlareException known ? known : e;
        }
    }
}
