package flare.cli;

import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.sync.events.listen.FeedPage;
import flare.util.Json;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "changes",
        description = {
            "Print a bucket's change feed.",
            "With --json, each line is one change and includes the cursor from which to continue."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare bucket set photos changes 24h         Turn the feed on",
            "  flare changes photos                        Print all retained changes",
            "  flare changes photos --after now --follow   Print changes as they happen"
        })
final class ChangesCommand implements Callable<Integer> {

    private static final int WAIT_SECONDS = 20;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    @Mixin
    private AdminConnection server;

    @Parameters(paramLabel = "BUCKET", description = "Bucket name.")
    private String bucket;

    @Option(
            names = "--after",
            paramLabel = "CURSOR",
            defaultValue = "oldest",
            description = "Start after a cursor, at 'now', or at 'oldest' (the default).")
    private String after;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            defaultValue = "",
            description = "Print only changes of keys with this prefix.")
    private String prefix;

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for new changes, and reconnect if the server restarts.")
    private boolean follow;

    @Override
    public Integer call() throws InterruptedException {
        Function<String, FeedPage> feed = server.poller(FeedPage.class);
        FeedPage page = feed.apply(path(after, 0));
        while (print(page)) {
            if (!follow && !page.hasMore()) {
                server.err().println("Continue with --after " + page.cursor());
                return 0;
            }
            page = follow ? awaitPage(feed, page.cursor()) : feed.apply(path(page.cursor(), 0));
        }
        return ExitCode.FAILURE;
    }

    private FeedPage awaitPage(Function<String, FeedPage> feed, String cursor) throws InterruptedException {
        boolean reported = false;
        while (true) {
            try {
                return feed.apply(path(cursor, WAIT_SECONDS));
            } catch (CommandFailedException e) {
                if (!e.isTemporary()) {
                    throw e;
                }
                if (!reported) {
                    server.err().println("flare: Retrying until the server responds. " + e.getMessage());
                    reported = true;
                }
                Thread.sleep(RETRY_DELAY.toMillis());
            }
        }
    }

    private String path(String cursor, int waitSeconds) {
        return "/admin/buckets/changes?bucket=" + Text.encoded(bucket) + "&after=" + Text.encoded(cursor) + "&prefix="
                + Text.encoded(prefix) + "&wait=" + waitSeconds;
    }

    /** Returns false if the output is closed, as after {@code | head}. */
    private boolean print(FeedPage page) {
        PrintWriter out = server.out();
        for (FeedPage.Entry change : page.changes()) {
            out.println(server.json() ? new String(Json.bytes(change), StandardCharsets.UTF_8) : describe(change));
        }
        // System.out does not pass its errors on to the writer.
        return !out.checkError() && !System.out.checkError();
    }

    private static String describe(FeedPage.Entry change) {
        return String.format(
                "%s  %-25s %10s  %s%s",
                change.time(),
                change.type(),
                change.deleteMarker() ? "-" : Text.bytes(change.size()),
                Text.printable(change.key()),
                change.versionId() == null ? "" : "  (version " + change.versionId() + ")");
    }
}
