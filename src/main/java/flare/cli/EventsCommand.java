package flare.cli;

import flare.admin.json.EventStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "events",
        description = "Show and control the delivery of bucket notifications.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare events status",
            "  flare events pause --target indexer",
            "  flare events skip photos --through 1207",
            "  flare events replay photos --prefix 2026/"
        })
final class EventsCommand extends CommandGroup {

    private static final String PATH = "/admin/events";

    /** The arguments that select any number of subscriptions. */
    static final class Selection {
        @Parameters(arity = "0..1", paramLabel = "BUCKET", description = "Only this bucket (default: all buckets).")
        @Nullable
        String bucket;

        @Option(names = "--target", paramLabel = "NAME", description = "Only this target (default: all targets).")
        @Nullable
        String target;

        AdminPath path(String call) {
            return new AdminPath(PATH + call).with("bucket", bucket).with("target", target);
        }
    }

    /** The arguments that select exactly one subscription. */
    static final class SingleSelection {
        @Parameters(paramLabel = "BUCKET", description = "The bucket.")
        @Nullable
        String bucket;

        @Option(
                names = "--target",
                paramLabel = "NAME",
                description = "The target. Required if the bucket has several.")
        @Nullable
        String target;

        AdminPath path(String call) {
            return new AdminPath(PATH + call).with("bucket", bucket).with("target", target);
        }
    }

    @Command(name = "status", description = "Show the backlog, lag and errors of each bucket and target.")
    void status(@Mixin AdminConnection server, @Mixin Selection selection) {
        server.get(selection.path("").text(), EventStatus.class, EventsCommand::print);
    }

    @Command(name = "pause", description = "Stop sending events. They are kept until the change log is full.")
    void pause(@Mixin AdminConnection server, @Mixin Selection selection) {
        post(server, selection.path("/pause"));
    }

    @Command(name = "resume", description = "Resume sending events, starting with the backlog.")
    void resume(@Mixin AdminConnection server, @Mixin Selection selection) {
        post(server, selection.path("/resume"));
    }

    @Command(name = "acknowledge", description = "Clear the alarm about lost changes.")
    void acknowledge(@Mixin AdminConnection server, @Mixin Selection selection) {
        post(server, selection.path("/acknowledge"));
    }

    @Command(name = "skip", description = "Discard an event that the target refuses, or the whole backlog.")
    void skip(
            @Mixin AdminConnection server,
            @Mixin SingleSelection selection,
            @Option(
                            names = "--through",
                            paramLabel = "CHANGE",
                            description =
                                    "Discard this change and all earlier ones. 'flare events status' shows the number of a failing change.")
                    @Nullable
                    Long through,
            @Option(names = "--all", description = "Discard the whole backlog.") boolean all) {
        if (all == (through != null)) {
            throw new ParameterException(spec.commandLine(), "Specify either --through CHANGE or --all.");
        }
        post(server, selection.path("/skip").with("through", all ? "all" : through));
    }

    @Command(
            name = "replay",
            description = "Send an ObjectCreated event for each existing object that matches the rules.")
    void replay(
            @Mixin AdminConnection server,
            @Mixin SingleSelection selection,
            @Option(
                            names = "--prefix",
                            paramLabel = "PREFIX",
                            defaultValue = "",
                            description = "Only keys with this prefix.")
                    String prefix,
            @Option(names = "--cancel", description = "Stop the running replay.") boolean cancel) {
        if (cancel && !prefix.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--cancel stops the whole replay. Remove --prefix.");
        }
        post(
                server,
                cancel
                        ? selection.path("/replay/cancel")
                        : selection.path("/replay").with("prefix", prefix));
    }

    private static void post(AdminConnection server, AdminPath path) {
        server.post(path.text(), EventStatus.class, EventsCommand::print);
    }

    private static void print(EventStatus status, PrintWriter out) {
        if (status.subscriptions().isEmpty()) {
            out.println(
                    "No notification rules found. Add a target with 'flare target add', and rules with an S3 client.");
            return;
        }
        Text.table(
                out,
                List.of("BUCKET", "TARGET", "STATE", "BACKLOG", "LAG", "LOST", "SKIPPED"),
                status.subscriptions(),
                EventsCommand::row);
        for (EventStatus.Entry entry : status.subscriptions()) {
            String subject = entry.bucket() + " to " + entry.target() + ": ";
            if (entry.replayed() != null) {
                out.println("replay    " + subject + Text.count(entry.replayed(), "object") + " done");
            }
            if (entry.error() != null) {
                out.println("error     " + subject + entry.error());
            }
            entry.alarms()
                    .forEach(alarm ->
                            out.println("ALARM     " + subject + alarm.problem() + ". " + alarm.remedy() + "."));
        }
    }

    private static List<String> row(EventStatus.Entry entry) {
        return List.of(
                entry.bucket() + (entry.bucketDeleted() ? " (deleted)" : ""),
                entry.target(),
                entry.state(),
                Long.toString(entry.backlog()),
                entry.backlog() == 0 ? "-" : Text.duration(entry.lagSeconds()),
                Long.toString(entry.lost()),
                Long.toString(entry.skipped()));
    }
}
