package flare.cli.replication;

import flare.admin.json.ReplicationReport;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.DurationConverter;
import flare.cli.common.ExitCode;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "replication",
        description = "Replicate buckets to another site.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare replication add photos west    Replicate photos to the target west",
            "  flare replication status             Show the lag of every bucket",
            "  flare replication verify photos      Compare photos with its destinations"
        })
public final class ReplicationCommand extends CommandGroup {

    static final String PATH = "/admin/replication";
    private static final String DESTINATION = "TARGET[/BUCKET]";
    private static final String REPLICAS_NOTE = "%nVersions that were received from another site are left out."
            + " To send them too, run 'flare replication resync' with --with-replicas.";

    /** The optional argument that follows the bucket. */
    abstract static class DestinationArgument {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = DESTINATION,
                description = "The destination (default: all).")
        @Nullable
        String destination;
    }

    /** The arguments of a command that changes the replication of one bucket. */
    static final class OneBucket extends DestinationArgument {
        @Parameters(index = "0", paramLabel = "BUCKET", description = "The source bucket.")
        private @Nullable String bucket;

        AdminPath path(String call) {
            return pathOf(call, bucket, destination);
        }
    }

    /** The arguments of a command that only reads. */
    static final class AnyBucket extends DestinationArgument {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "BUCKET",
                description = "The source bucket (default: all).")
        private @Nullable String bucket;

        String checkPath() {
            return pathOf("/check", bucket, destination).text();
        }

        String statusPath() {
            return pathOf("", bucket, destination).text();
        }

        /**
         * Returns the status of the selected replications. Fails if there are none, so that a script does not mistake
         * an empty result for a complete copy.
         */
        ReplicationReport requireStatus(AdminConnection server) {
            ReplicationReport report = server.fetch(statusPath(), ReplicationReport.class);
            if (report.destinations().isEmpty()) {
                throw new CommandFailedException(StatusPrinter.NOTHING_REPLICATED);
            }
            return report;
        }
    }

    static final class RuleOptions {
        @Option(
                names = "--prefix",
                paramLabel = "PREFIX",
                description = "Replicate only keys that start with this text.")
        private String prefix = "";

        @Option(names = "--no-existing", description = "Leave out the versions that already exist.")
        private boolean noExisting;

        @Option(names = "--no-delete-markers", description = "Keep deleted objects visible at the destination.")
        private boolean noDeleteMarkers;

        @Option(
                names = "--version-deletes",
                description = "Also replicate the permanent deletion of a version. Needs a Flare target.")
        private boolean versionDeletes;

        @Option(names = "--no-check", description = "Add the rule without checking the destination.")
        private boolean noCheck;
    }

    @Command(
            name = "add",
            description = {
                "Check a destination, and start to replicate a bucket to it.",
                "Replaces a rule that has the same destination and prefix."
            })
    void add(
            @Mixin AdminConnection server,
            @Parameters(index = "0", paramLabel = "BUCKET", description = "The source bucket.") String bucket,
            @Parameters(
                            index = "1",
                            paramLabel = DESTINATION,
                            description =
                                    "A target from 'flare target list'. The bucket is needed only if the target allows several.")
                    String destination,
            @Mixin RuleOptions rule) {
        AdminPath path = pathOf("/add", bucket, destination)
                .with("prefix", rule.prefix)
                .with("no-existing", rule.noExisting)
                .with("no-delete-markers", rule.noDeleteMarkers)
                .with("version-deletes", rule.versionDeletes)
                .with("no-check", rule.noCheck);
        change(server, path, "Replicating %s. Follow the progress with 'flare replication status'." + REPLICAS_NOTE);
    }

    @Command(name = "remove", description = "Stop replicating a bucket. The destination keeps its objects.")
    void remove(
            @Mixin AdminConnection server,
            @Mixin OneBucket selected,
            @Option(names = "--force", description = "Discard the changes that have not been sent.") boolean force) {
        change(
                server,
                selected.path("/remove").with("force", force),
                "Removed the replication of %s. The destination keeps its objects.");
    }

    @Command(
            name = "status",
            description = "Show the lag, backlog and failures. Exit with status 1 if there is an alarm.")
    int status(@Mixin AdminConnection server, @Mixin AnyBucket selected) {
        ReplicationReport report = server.get(
                selected.statusPath(),
                ReplicationReport.class,
                (body, out) -> StatusPrinter.print(body, selected.bucket != null, out));
        return report.destinations().stream().anyMatch(entry -> entry.alarm() != null) ? ExitCode.FAILURE : 0;
    }

    @Command(
            name = "wait",
            description = {
                "Wait until all earlier changes have been replicated.",
                "Exits with status 1 if versions have failed, replicas are missing, the destination is unavailable,"
                        + " a pause blocks changes, all rules are disabled, or the timeout passes."
            })
    void await(
            @Mixin AdminConnection server,
            @Mixin AnyBucket selected,
            @Option(
                            names = "--timeout",
                            paramLabel = "TIME",
                            converter = DurationConverter.class,
                            description = "Give up after this time, such as 90s or 2h. By default, the command waits"
                                    + " indefinitely for unsent changes, but only briefly for retries of failures.")
                    @Nullable
                    Duration timeout,
            @Option(names = "--ignore-failed", description = "Do not wait for failed versions, such as SSE-C objects.")
                    boolean ignoreFailed,
            @Option(
                            names = "--ignore-replicas",
                            description = "Accept that the destination lacks versions that came from another site.")
                    boolean ignoreReplicas) {
        ReplicationReport report = new BacklogWaiter(
                        server, selected.statusPath(), selected.checkPath(), selected.requireStatus(server))
                .await(Optional.ofNullable(timeout), ignoreFailed);
        report.destinations().forEach(entry -> requireComplete(entry, ignoreReplicas));
    }

    /** Throws if the destination may lack versions although nothing is waiting to be sent. */
    private static void requireComplete(ReplicationReport.Entry entry, boolean ignoreReplicas) {
        if (entry.rules().stream().noneMatch(ReplicationReport.Rule::enabled)) {
            throw new CommandFailedException("All rules of " + entry.describe()
                    + " are disabled, so nothing is replicated. Remove them, or enable them and then run 'flare replication resync "
                    + entry.bucket() + "'.");
        } else if (!ignoreReplicas && entry.lacksReplicas()) {
            throw new CommandFailedException("The copy is incomplete, because replicas were left out. "
                    + entry.adviseResync() + ", or add --ignore-replicas.");
        }
    }

    @Command(
            name = "verify",
            description = {
                "Compare buckets with their destinations.",
                "Leaves out versions that are waiting to be sent. Exits with status 1 if anything differs,"
                        + " or if a pause or an error blocks those versions."
            })
    int verify(
            @Mixin AdminConnection server,
            @Mixin AnyBucket selected,
            @Option(names = "--bytes", description = "Also read and compare the data on both sides.") boolean bytes,
            @Option(names = "--ignore-extra", description = "Accept versions that only the destination has.")
                    boolean ignoreExtra) {
        return new ComparisonRunner(server, bytes, ignoreExtra).run(selected.requireStatus(server));
    }

    @Command(
            name = "resync",
            description = {
                "Send the versions that the destination lacks, and retry failed ones.",
                "Never removes a version at the destination."
            })
    void resync(
            @Mixin AdminConnection server,
            @Mixin OneBucket selected,
            @Option(
                            names = "--with-replicas",
                            description =
                                    "Also send versions that were received from another site. Use this to rebuild a lost site.")
                    boolean withReplicas,
            @Option(
                            names = "--overwrite",
                            description =
                                    "At an --s3 target, replace the conflicting objects that it has now. They remain as noncurrent versions.")
                    boolean overwrite) {
        change(
                server,
                selected.path("/resync").with("with-replicas", withReplicas).with("overwrite", overwrite),
                "Started a resync of %s. Wait for it with 'flare replication wait'."
                        + (withReplicas ? "" : REPLICAS_NOTE));
    }

    @Command(name = "pause", description = "Stop sending for now. Changes wait in the change log.")
    void pause(@Mixin AdminConnection server, @Mixin OneBucket selected) {
        change(server, selected.path("/pause"), "Paused the replication of %s.");
    }

    @Command(name = "resume", description = "Continue a paused replication.")
    void resume(@Mixin AdminConnection server, @Mixin OneBucket selected) {
        change(server, selected.path("/resume"), "Resumed the replication of %s.");
    }

    /** @param destination TARGET or TARGET/BUCKET */
    static AdminPath pathOf(String call, @Nullable String bucket, @Nullable String destination) {
        AdminPath path = new AdminPath(PATH + call);
        if (bucket != null) {
            path = path.with("bucket", bucket.replaceFirst("^s3://", "").replaceFirst("/$", ""));
        }
        if (destination == null) {
            return path;
        }
        if (destination.contains("://")) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    "Expected the name of a target instead of a URL. Register the URL with 'flare target add' first.");
        }
        String[] names = destination.replaceFirst("/$", "").split("[/:]", 2);
        return path.with("target", names[0]).with("destination", names.length == 1 ? null : names[1]);
    }

    private static void change(AdminConnection server, AdminPath path, String confirmation) {
        server.postAndWait(
                path.text(),
                ReplicationReport.class,
                (report, out) ->
                        report.destinations().forEach(entry -> out.println(confirmation.formatted(entry.describe()))));
    }
}
