package flare.admin.history;

import flare.admin.json.history.HistoryStatus;
import flare.admin.json.history.Timeline;
import flare.metadata.HistoryQuery;
import flare.model.history.Author;
import flare.model.history.BucketHistory;
import flare.model.history.HistoryChange;
import flare.util.Labels;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/** Reads a history from its end and merges related changes, so that the deletion of a million objects is one line. */
public final class TimelineReader {
    /** A longer pause between two changes ends a burst. */
    private static final Duration BURST_GAP = Duration.ofSeconds(10);

    private static final int MAX_RECORDS = 2_000_000;

    /** Decides whether a change belongs to the group of the next later change of its kind and author. */
    public interface Grouping {
        Grouping NONE = (earlier, later) -> false;
        Grouping BURSTS = (earlier, later) -> earlier.plus(BURST_GAP).isAfter(later);

        boolean joins(Instant earlier, Instant later);

        static Grouping intervals(Duration length) {
            return (earlier, later) ->
                    earlier.toEpochMilli() / length.toMillis() == later.toEpochMilli() / length.toMillis();
        }
    }

    /** @param below the sequence number to continue below */
    public record Options(Grouping grouping, int limit, long below) {}

    private record Category(HistoryChange.Kind kind, HistoryChange.Source source, Optional<Author> author) {}

    private static final class Group {
        private final HistoryChange last;
        private HistoryChange first;
        private String prefix;
        private long count;
        private long bytes;

        Group(HistoryChange last) {
            this.last = last;
            this.first = last;
            this.prefix = last.key();
        }

        void add(HistoryChange change) {
            first = change;
            count++;
            bytes += change.size();
            while (!change.key().startsWith(prefix)) {
                prefix = prefix.substring(0, prefix.lastIndexOf('/', prefix.length() - 2) + 1);
            }
        }
    }

    private final BucketHistory history;
    private final Options options;
    private final List<Group> groups = new ArrayList<>();
    private final Map<Category, Group> open = new HashMap<>();

    TimelineReader(BucketHistory history, Options options) {
        this.history = history;
        this.options = options;
    }

    /** @param pages returns the page below a sequence number */
    Timeline read(LongFunction<HistoryQuery.RecordPage> pages) {
        Optional<Long> below = Optional.of(options.below());
        Instant reached = Instant.EPOCH;
        for (int read = 0; below.isPresent() && read < MAX_RECORDS; read += HistoryQuery.PAGE_SIZE) {
            HistoryQuery.RecordPage page = pages.apply(below.get());
            for (HistoryChange change : page.changes()) {
                reached = change.moment().time();
                if (!add(change)) {
                    return finish(Optional.of(change.sequence() + 1), reached);
                }
            }
            below = page.next();
        }
        return finish(below, reached);
    }

    /** Returns false if the change needs another group, and the limit is reached. */
    private boolean add(HistoryChange change) {
        Category category = new Category(change.kind(), change.source(), change.author());
        Group group = open.get(category);
        if (group == null || !joins(change.moment().time(), group)) {
            if (groups.size() == options.limit()) {
                return false;
            }
            group = new Group(change);
            groups.add(group);
            open.put(category, group);
        }
        group.add(change);
        return true;
    }

    private boolean joins(Instant time, Group group) {
        return options.grouping().joins(time, group.first.moment().time());
    }

    private Timeline finish(Optional<Long> next, Instant reached) {
        return new Timeline(
                HistoryStatus.of(history),
                groups.stream()
                        .sorted(Comparator.comparingLong(group -> -group.first.sequence()))
                        .map(group -> new Timeline.Group(
                                Labels.of(group.first.kind()),
                                Labels.of(group.first.source()),
                                group.first.author().map(Author::user).orElse(null),
                                group.first
                                        .author()
                                        .map(Author::accessKey)
                                        .filter(key -> !key.isEmpty())
                                        .orElse(null),
                                group.count,
                                group.bytes,
                                group.prefix,
                                group.first.moment().time().toString(),
                                group.last.moment().time().toString(),
                                Math.max(
                                        history.oldest().point(),
                                        group.first.moment().point() - 1),
                                next.isPresent() && joins(reached, group)))
                        .toList(),
                next.orElse(null));
    }
}
