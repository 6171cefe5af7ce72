package flare.admin.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import flare.admin.history.TimelineReader.Grouping;
import flare.admin.json.history.Timeline;
import flare.metadata.HistoryQuery;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.history.BucketHistory;
import flare.model.history.HistoryChange;
import flare.model.history.HistoryChange.Kind;
import flare.model.history.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimelineReaderTest {
    private static final BucketHistory HISTORY = new BucketHistory(
            new BucketId(1),
            new BucketName("photos"),
            Duration.ofDays(1),
            Optional.empty(),
            0,
            0,
            0,
            0,
            new Moment(0, Instant.EPOCH),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    private static final List<HistoryChange> CHANGES = List.of(
            change(0, 1, Kind.DELETED, "old"),
            change(1, 50, Kind.DELETED, "2026/05/a"),
            change(2, 55, Kind.CREATED, "log"),
            change(3, 58, Kind.DELETED, "2026/06/a"),
            change(4, 65, Kind.DELETED, "2026/06/b"));

    @Test
    void findsTheStartOfADeletionAmongOtherChanges() {
        assertThat(read(Grouping.BURSTS, 10, Long.MAX_VALUE).changes())
                .extracting("change", "count", "key", "pointBefore", "incomplete")
                .containsExactly(
                        tuple("created", 1L, "log", 54L, false),
                        tuple("deleted", 3L, "2026/", 49L, false),
                        tuple("deleted", 1L, "old", 0L, false));
    }

    @Test
    void marksAGroupThatContinuesOnTheNextPage() {
        Timeline first = read(Grouping.BURSTS, 1, Long.MAX_VALUE);

        assertThat(first.changes()).extracting("count", "incomplete").containsExactly(tuple(2L, true));
        assertThat(read(Grouping.NONE, 10, Objects.requireNonNull(first.next())).changes())
                .extracting("key")
                .containsExactly("log", "2026/05/a", "old");
    }

    @Test
    void groupsByInterval() {
        assertThat(read(Grouping.intervals(Duration.ofMinutes(1)), 10, Long.MAX_VALUE)
                        .changes())
                .extracting("count", "key")
                .containsExactly(tuple(1L, "2026/06/b"), tuple(1L, "log"), tuple(3L, ""));
    }

    private static Timeline read(Grouping grouping, int limit, long start) {
        return new TimelineReader(HISTORY, new TimelineReader.Options(grouping, limit, start)).read(below -> {
            long sequence = Math.min(below, CHANGES.size()) - 1;
            return new HistoryQuery.RecordPage(
                    List.of(CHANGES.get((int) sequence)), Optional.of(sequence).filter(next -> next > 0));
        });
    }

    private static HistoryChange change(long sequence, long second, Kind kind, String key) {
        return new HistoryChange(
                sequence,
                new Moment(second, Instant.ofEpochSecond(second)),
                key,
                kind,
                HistoryChange.Source.CLIENT,
                Optional.empty(),
                1);
    }
}
