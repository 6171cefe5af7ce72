package flare.admin.http;

import flare.admin.history.HistoryAdministration;
import flare.admin.history.HistoryRequest;
import flare.admin.history.RestoreAdministration;
import flare.admin.history.TimelineReader;
import flare.admin.json.history.HistoryList;
import flare.admin.json.history.HistoryStatus;
import flare.admin.json.history.JobStatus;
import flare.admin.json.history.RestorePreview;
import flare.admin.json.history.Timeline;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.history.Author;
import flare.model.history.KeySelection;
import flare.model.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Bucket history, restores and forks.
 *
 * <p>No S3 credential may shorten history (invariant U4). The calls that can do so are therefore closed to the console. They also
 * avoid POST, which a webhook could send to an admin port that has no token.
 */
final class HistoryRoutes extends AdminRoutes {
    private static final String PATH = "/admin/history";
    private static final String IGNORE_RULES = "ignore-encryption-rules";
    private static final String USER = "user";
    private static final String ACCESS_KEY = "access-key";
    private static final long DEFAULT_GROUPS = 50;
    private static final long DEFAULT_KEYS = 100;
    private static final long MAX_LIMIT = 10_000;

    private final HistoryAdministration histories;
    private final RestoreAdministration restores;
    private final SlowResponses slow;
    private final Executor blocking;

    HistoryRoutes(
            HistoryAdministration histories, RestoreAdministration restores, SlowResponses slow, Executor blocking) {
        this.histories = histories;
        this.restores = restores;
        this.slow = slow;
        this.blocking = blocking;
    }

    @Override
    Route route() {
        return concat(
                at(
                        PATH,
                        () -> concat(
                                getOrHead(() -> call(query -> histories.list(
                                        query.allowOnly("bucket").get("bucket").map(BucketName::new)))),
                                put(() -> callAsOperator(query -> enable(query, true))),
                                delete(() -> callAsOperator(query -> histories.disable(request(query)))))),
                at(PATH + "/default", () -> put(() -> callAsOperator(this::setDefault))),
                at(PATH + "/enable", () -> post(() -> call(query -> enable(query, false)))),
                at(
                        PATH + "/changes",
                        () -> concat(
                                get(() -> call(this::timeline)),
                                delete(() -> callAsOperator(query ->
                                        histories.purge(request(query, "before", "point", "key", "prefix")))))),
                at(PATH + "/preview", () -> get(() -> call(this::preview))),
                at(PATH + "/restore", () -> post(() -> call(this::restore))),
                at(PATH + "/fork", () -> post(() -> call(this::fork))),
                at(PATH + "/jobs", () -> get(() -> call(query -> restores.jobs(request(query))))),
                at(
                        PATH + "/cancel",
                        () -> post(() -> extractRequest(http ->
                                call(query -> restores.cancel(request(query), AdminPort.isFromOperator(http)))))));
    }

    private Route call(Function<QueryParameters, ?> service) {
        return withQuery(query -> slow.complete(CompletableFuture.supplyAsync(() -> service.apply(query), blocking)));
    }

    private Route callAsOperator(Function<QueryParameters, ?> service) {
        return extractRequest(request -> AdminPort.isFromOperator(request)
                ? call(service)
                : complete(ErrorResponses.of(
                        StatusCodes.FORBIDDEN,
                        "The console cannot shorten, disable or purge history. Use the command 'flare history'")));
    }

    private HistoryStatus enable(QueryParameters query, boolean mayShorten) {
        return histories.enable(
                request(query, "keep", "max-bytes"),
                query.get("keep").map(HistoryAdministration::parsePeriod),
                query.getLong("max-bytes", 0, Long.MAX_VALUE),
                mayShorten);
    }

    private HistoryList setDefault(QueryParameters query) {
        String keep = query.allowOnly("keep").require("keep");
        return histories.setDefault(
                keep.equalsIgnoreCase("off") ? Duration.ZERO : HistoryAdministration.parsePeriod(keep));
    }

    private Timeline timeline(QueryParameters query) {
        TimelineReader.Grouping grouping = query.parse(
                        "group", HistoryRoutes::parseGrouping, "burst, none or a duration such as 1m")
                .orElse(TimelineReader.Grouping.BURSTS);
        return histories.timeline(
                request(query, "until", "key", "prefix", USER, ACCESS_KEY, "group", "limit", "next"),
                new TimelineReader.Options(
                        grouping,
                        limit(query, DEFAULT_GROUPS),
                        query.getLong("next", 0, Long.MAX_VALUE).orElse(Long.MAX_VALUE)));
    }

    private RestorePreview preview(QueryParameters query) {
        return restores.preview(
                request(query, "at", "point", "key", "prefix", USER, ACCESS_KEY, "delete-newer", IGNORE_RULES, "limit"),
                options(query),
                limit(query, DEFAULT_KEYS));
    }

    private JobStatus restore(QueryParameters query) {
        return restores.restore(
                request(query, "at", "point", "key", "prefix", USER, ACCESS_KEY, "delete-newer", IGNORE_RULES),
                options(query));
    }

    private JobStatus fork(QueryParameters query) {
        return restores.fork(
                request(query, "at", "point", "key", "prefix", "to", IGNORE_RULES),
                new BucketName(query.require("to")),
                options(query));
    }

    private static RestoreAdministration.Options options(QueryParameters query) {
        return new RestoreAdministration.Options(query.getBoolean("delete-newer"), query.getBoolean(IGNORE_RULES));
    }

    private static TimelineReader.Grouping parseGrouping(String text) {
        return switch (text) {
            case "burst" -> TimelineReader.Grouping.BURSTS;
            case "none" -> TimelineReader.Grouping.NONE;
            default ->
                TimelineReader.Grouping.intervals(Durations.parse(text, 6)
                        .filter(length -> !length.isZero())
                        .orElseThrow(IllegalArgumentException::new));
        };
    }

    private static int limit(QueryParameters query, long byDefault) {
        return query.getLong("limit", 1, MAX_LIMIT).orElse(byDefault).intValue();
    }

    /** @param others the parameters that the call accepts besides the bucket and its id */
    private static HistoryRequest request(QueryParameters query, String... others) {
        query.allowOnly(
                Stream.concat(Stream.of("bucket", "id"), Stream.of(others)).toArray(String[]::new));
        if (query.get("key").isPresent() && query.get("prefix").isPresent()) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Specify either a key or a prefix, not both");
        }
        return new HistoryRequest(
                new BucketName(query.require("bucket")),
                query.getLong("id", 1, Long.MAX_VALUE).map(BucketId::new),
                Stream.of("at", "until", "before")
                        .flatMap(name ->
                                query.parse(name, Instant::parse, "a time such as 2027-01-31T14:05:00Z").stream())
                        .findFirst(),
                query.getLong("point", 0, Long.MAX_VALUE),
                query.get("key")
                        .map(KeySelection::key)
                        .or(() -> query.get("prefix").map(KeySelection::prefix))
                        .orElse(KeySelection.ALL),
                author(query));
    }

    private static Optional<Author> author(QueryParameters query) {
        Optional<String> user = query.get(USER);
        Optional<String> accessKey = query.get(ACCESS_KEY);
        // An unset shell variable must not select the changes of all users.
        if (user.filter(String::isEmpty)
                .or(() -> accessKey.filter(String::isEmpty))
                .isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The user or access key is empty. Omit it to select the changes of all users");
        }
        return user.or(() -> accessKey).map(any -> new Author(user.orElse(""), accessKey.orElse("")));
    }
}
