package flare.admin.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that this process's limit on open files is high enough for the configured number of connections. */
public final class OpenFilesCheck implements Check {

    private static final String NAME = "open files";
    private static final Pattern LIMIT = Pattern.compile("^Max open files +(\\d+|unlimited) ", Pattern.MULTILINE);

    /** If more than this fraction of the limit is in use, the next burst of connections may fail. */
    private static final double FAIL_FRACTION = 0.8;

    private final Path self;
    private final long needed;

    /**
     * @param self the path of {@code /proc/self}
     * @param needed the number of file descriptors needed for the maximum number of connections and for other files
     */
    public OpenFilesCheck(Path self, long needed) {
        this.self = self;
        this.needed = needed;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return CompletableFuture.completedFuture(List.of(evaluate()));
    }

    private Finding evaluate() {
        if (!Files.exists(self.resolve("limits"))) {
            return Finding.ok(NAME, "this process", "not reported by this operating system");
        }
        try {
            Matcher limits = LIMIT.matcher(Files.readString(self.resolve("limits")));
            if (!limits.find()) {
                return Finding.ok(NAME, "this process", "not reported by this operating system");
            }
            long limit = limits.group(1).equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(limits.group(1));
            return evaluate(limit, countOpen());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long countOpen() throws IOException {
        try (Stream<Path> files = Files.list(self.resolve("fd"))) {
            return files.count();
        }
    }

    private Finding evaluate(long limit, long open) {
        String value = open + " of " + (limit == Long.MAX_VALUE ? "unlimited" : limit);
        String remedy = "Raise the limit to at least " + needed + " (LimitNOFILE in the systemd unit, or ulimit -n)";
        if (open > limit * FAIL_FRACTION) {
            return Finding.fail(NAME, "this process", value, remedy);
        }
        return limit < needed
                ? Finding.warn(
                        NAME,
                        "this process",
                        value + "; the settings may need up to " + needed,
                        remedy + ", or lower flare.http.max-connections and flare.data.max-connections")
                : Finding.ok(NAME, "this process", value);
    }
}
