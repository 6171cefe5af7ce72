package flare.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.admin.ClusterTrace;
import flare.admin.json.TracePage;
import flare.cli.common.AdminConnection;
import flare.cli.common.DurationConverter;
import flare.cli.common.Text;
import flare.model.FlareException;
import flare.telemetry.audit.TraceFilter;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "trace",
        description = {
            "Show the S3 requests of all machines as they finish.",
            "A denied request shows the action and the statement that denied it. A slow request shows where its time went."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare trace --status 403 --user anna    Find out why requests are denied",
            "  flare trace --slower-than 500ms         Show slow requests",
            "  flare trace --json --for 1m > trace.jsonl"
        })
final class TraceCommand implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** The phases of faster requests are shown only with {@code --slower-than}. */
    private static final long SLOW_MILLIS = 500;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

    @Spec
    private CommandSpec spec;

    @Mixin
    private AdminConnection server;

    @Option(names = "--bucket", paramLabel = "BUCKET", description = "Only requests to this bucket.")
    private String bucket = "";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Only requests of this user or access key, of root, or of anonymous.")
    private String user = "";

    @Option(names = "--status", paramLabel = "CODE", description = "Only this HTTP status, such as 403, 4xx or 5xx.")
    private String status = "";

    @Option(
            names = "--slower-than",
            paramLabel = "TIME",
            converter = LatencyConverter.class,
            description = "Only requests that took at least this long, such as 200ms or 1.5s.")
    private Duration slowerThan = Duration.ZERO;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Stop after this time (default: run until Ctrl-C).")
    private @Nullable Duration limit;

    /** The last problem of each machine that has been seen; empty while it responds. */
    private final Map<String, String> problems = new HashMap<>();

    static final class LatencyConverter implements ITypeConverter<Duration> {
        private static final Pattern FORMAT = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]+)?) ?(ms|s|m)");

        @Override
        public Duration convert(String text) {
            Matcher time = FORMAT.matcher(text.strip().toLowerCase(Locale.ROOT));
            if (!time.matches()) {
                throw new TypeConversionException("expected a time such as 200ms or 1.5s, but found '" + text + "'");
            }
            int unitMillis = switch (time.group(2)) {
                case "ms" -> 1;
                case "s" -> 1000;
                default -> 60_000;
            };
            return Duration.ofMillis(Math.round(Double.parseDouble(time.group(1)) * unitMillis));
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        String target = ClusterTrace.PATH + ClusterTrace.query(UUID.randomUUID(), filter());
        PrintWriter out = spec.commandLine().getOut();
        Stream.of(server.postQuietly(target, TracePage[].class)).forEach(this::reportGaps);
        long startedNanos = System.nanoTime();
        while (true) {
            List<ObjectNode> records = new ArrayList<>();
            for (TracePage page : server.postQuietly(target, TracePage[].class)) {
                reportGaps(page);
                page.records().forEach(record -> records.add(((ObjectNode) record).put("machine", page.machine())));
            }
            records.sort(Comparator.comparing(TraceCommand::arrival));
            records.forEach(record -> out.println(server.json() ? record.toString() : format(record)));
            // The writer wraps System.out, which hides a closed pipe from it.
            if (out.checkError()
                    || System.out.checkError()
                    || (limit != null
                            && Duration.ofNanos(System.nanoTime() - startedNanos)
                                            .compareTo(limit)
                                    > 0)) {
                return 0;
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private TraceFilter filter() {
        try {
            return new TraceFilter(bucket, user, status.toLowerCase(Locale.ROOT), slowerThan.toMillis());
        } catch (FlareException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage() + ".", e);
        }
    }

    private void reportGaps(TracePage page) {
        PrintWriter err = spec.commandLine().getErr();
        String problem = Objects.requireNonNullElse(page.problem(), "");
        String before = problems.put(page.machine(), problem);
        if (!problem.isEmpty() && !problem.equals(before)) {
            err.println("flare: Cannot trace " + page.machine() + ": " + problem);
        } else if (page.started() || !problem.equals(before)) {
            err.println("flare: Tracing " + page.machine()
                    + (before == null ? "" : " again; some of its requests may be missing"));
        }
        if (page.dropped() > 0) {
            err.println("flare: Dropped " + Text.count(page.dropped(), "request") + " of " + page.machine()
                    + ". Use a filter, or read faster.");
        }
    }

    private String format(JsonNode record) {
        long millis = record.path("millis").asLong();
        String line = String.join(
                "  ",
                TIME.format(arrival(record)),
                record.path("machine").asText(),
                (record.path("status").asText() + " " + record.path("error").asText()).strip(),
                record.path("operation").asText(),
                record.path("bucket").asText("-")
                        + (record.has("key") ? "/" + record.path("key").asText() : ""),
                sender(record) + "@" + record.path("remote").asText(),
                Text.bytes(record.path("bytesIn").asLong()
                        + record.path("bytesOut").asLong()),
                millis + " ms");
        if (millis >= SLOW_MILLIS || !slowerThan.isZero()) {
            line += Stream.of("authorize", "receive", "process", "send")
                    .map(phase -> phase + " " + record.path(phase + "Millis").asLong())
                    .collect(Collectors.joining(", ", " (", ")"));
        }
        return Text.printable(line)
                + (record.has("denied")
                        ? System.lineSeparator() + "    "
                                + Text.printable(record.path("denied").asText())
                        : "");
    }

    /** Returns the user or identity, or else the access key that the request claimed. */
    private static String sender(JsonNode record) {
        String user = record.path("user").asText();
        if (!user.isEmpty()) {
            return user.equals("root") || user.equals("anonymous") ? "user:" + user : user;
        }
        return record.path("identity")
                .asText(
                        record.has("accessKey")
                                ? "key:" + record.path("accessKey").asText()
                                : "-");
    }

    private static Instant arrival(JsonNode record) {
        return Instant.parse(record.path("time").asText());
    }
}
