package flare.cli.history;

import flare.admin.json.history.HistoryList;
import flare.admin.json.history.HistoryStatus;
import flare.admin.json.history.JobList;
import flare.admin.json.history.JobStatus;
import flare.admin.json.history.RestorePreview;
import flare.admin.json.history.Timeline;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.MaxBytes;
import flare.model.history.RestoreTotals;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = {
            "Keep deleted objects, and restore a bucket to an earlier moment.",
            "History works with or without versioning. Applications cannot see or shorten it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare history enable photos --keep 7d",
            "  flare history list photos",
            "  flare history restore photos --at '10m ago' --dry-run",
            "  flare history restore photos --at '2027-01-31 14:05' --prefix 2026/",
            "  flare history restore photos --at '1h ago' --user ann",
            "  flare history purge photos --key customers/42.json --yes"
        })
public final class BucketHistoryCommand extends CommandGroup {
    @Command(name = "enable", description = "Turn on a bucket's history, or change its period or limit.")
    void enable(
            @Mixin BucketOptions bucket,
            @Option(
                            names = "--keep",
                            paramLabel = "PERIOD",
                            description = "How long to keep deleted and overwritten objects, such as 12h or 7d.")
                    @Nullable
                    String keep,
            @Option(
                            names = "--max-bytes",
                            paramLabel = "SIZE",
                            description =
                                    "Reject uploads while the history is larger, such as 1TiB. With 0, the bucket's quota is the limit, if it has one.")
                    @Nullable
                    String maxBytes,
            @Option(names = "--shorten", description = "Allow a shorter period, which deletes the older history.")
                    boolean shorten) {
        bucket.call(shorten ? "" : "/enable")
                .with("keep", keep)
                .with("max-bytes", maxBytes == null ? null : MaxBytes.parse(maxBytes, spec.commandLine()))
                .print(shorten ? "PUT" : "POST", HistoryStatus.class, HistoryText::printEnabled);
    }

    @Command(name = "disable", description = "Turn off a bucket's history, and delete it.")
    void disable(
            @Mixin BucketOptions bucket,
            @Option(names = "--yes", description = "Confirm that the history is deleted.") boolean yes) {
        requireConfirmed(yes, "This permanently deletes the history of bucket " + bucket.name);
        bucket.call("").print("DELETE", HistoryList.class, (list, out) -> {
            out.println("The history of bucket " + bucket.name + " is off. Its space is freed in the background.");
            printOthers(list, 0, out);
        });
    }

    @Command(name = "default", description = "Set the period for buckets that are created from now on.")
    void setDefault(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "PERIOD", description = "A period such as 7d, or off.") String keep) {
        new HistoryCall(server, "/default")
                .with("keep", keep)
                .print("PUT", HistoryList.class, HistoryText::printDefault);
    }

    @Command(
            name = "status",
            description = "Show the buckets that have a history, including deleted ones, and its size.")
    void status(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "BUCKET", arity = "0..1", description = "Show only this bucket.") @Nullable
                    String bucket) {
        new HistoryCall(server, "").with("bucket", bucket).print("GET", HistoryList.class, HistoryText::printStatus);
    }

    @Command(
            name = "list",
            description = {
                "List a bucket's changes, newest first.",
                "One user's similar changes in quick succession share a line, which shows when they began."
            })
    void list(
            @Mixin BucketOptions bucket,
            @Mixin KeyOptions keys,
            @Mixin AuthorOptions author,
            @Option(names = "--until", paramLabel = "TIME", description = "Omit later changes.") @Nullable String until,
            @Option(
                            names = "--group",
                            paramLabel = "HOW",
                            description = "burst (default), none for one line per change, or an interval such as 1m.")
                    @Nullable
                    String group,
            @Option(names = "--limit", paramLabel = "N", description = "The maximum number of lines (default: 50).")
                    @Nullable
                    Long limit,
            @Option(names = "--next", paramLabel = "N", description = "Continue an earlier listing.") @Nullable
                    Long next) {
        Timeline timeline = author.addTo(keys.addTo(bucket.call("/changes")))
                .withTime("until", until)
                .with("group", group == null && keys.key != null ? "none" : group)
                .with("limit", limit)
                .with("next", next)
                .print("GET", Timeline.class, (page, out) -> HistoryText.printTimeline(page, author.format(), out));
        bucket.server.printText(out -> printOthers(
                new HistoryCall(bucket.server, "").with("bucket", bucket.name).fetch("GET", HistoryList.class),
                timeline.history().id(),
                out));
    }

    @Command(
            name = "restore",
            description = {
                "Return a bucket, a prefix or a key to an earlier moment.",
                "Also recovers a deleted bucket. Stop the applications that write to the bucket first. A restore can be undone.",
                "With --user or --access-key, it undoes only those changes, and skips the keys that someone else changed later."
            })
    int restore(
            @Mixin BucketOptions bucket,
            @Mixin MomentOptions moment,
            @Mixin KeyOptions keys,
            @Mixin AuthorOptions author,
            @Mixin EncryptionOption encryption,
            @Mixin JobWaiter waiter,
            @Option(
                            names = "--delete-newer",
                            description = "Also delete the objects that were created after that moment.")
                    boolean deleteNewer,
            @Option(names = "--dry-run", description = "Only show what would change.") boolean dryRun,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            description = "The number of keys that a dry run lists (default: 100).")
                    @Nullable
                    Long limit) {
        if (moment.isEmpty()) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    "Specify --at TIME or --point POINT. 'flare history list " + bucket.name + "' shows the changes.");
        }
        if (limit != null && !dryRun) {
            throw new CommandFailedException(ExitCode.USAGE, "--limit applies only to --dry-run.");
        }
        HistoryCall call = moment.addTo(
                        author.addTo(keys.addTo(encryption.addTo(bucket.call(dryRun ? "/preview" : "/restore")))))
                .with("delete-newer", deleteNewer);
        if (dryRun) {
            RestorePreview preview =
                    call.with("limit", limit).print("GET", RestorePreview.class, HistoryText::printPreview);
            if (preview.totals().equals(RestoreTotals.NONE)) {
                keys.rejectLikelyTypo(bucket.name);
            }
            return 0;
        }
        return waiter.finish(bucket, keys, call.fetch("POST", JobStatus.class));
    }

    @Command(
            name = "purge",
            description = {
                "Permanently erase keys or old changes from the history.",
                "Also applies to deleted buckets with this name. Existing objects and versions remain, so delete them first."
            })
    int purge(
            @Mixin BucketOptions bucket,
            @Mixin KeyOptions keys,
            @Mixin JobWaiter waiter,
            @Option(
                            names = "--before",
                            paramLabel = "TIME",
                            description = "Erase all changes up to this time, such as '2d ago' or now.")
                    @Nullable
                    String before,
            @Option(names = "--yes", description = "Confirm the purge.") boolean yes) {
        if (Stream.of(keys.key, keys.prefix, before).filter(Objects::nonNull).count() != 1) {
            throw new CommandFailedException(ExitCode.USAGE, "Specify exactly one of --key, --prefix and --before.");
        }
        HistoryCall call = keys.addTo(bucket.call("/changes")).withTime("before", before);
        requireConfirmed(yes, "A purge cannot be undone");
        int exitCode = waiter.finishPurge(bucket, keys, call.fetch("DELETE", JobList.class));
        if (before == null) {
            bucket.server.printText(
                    out -> out.println(
                            "Existing objects and versions, the history of an object's earlier names, forks, copies, replicas, logs and backups can still hold this data."));
        }
        return exitCode;
    }

    @Command(name = "jobs", description = "List a bucket's recent restores, forks and purges.")
    void jobs(@Mixin BucketOptions bucket) {
        bucket.call("/jobs").print("GET", JobList.class, HistoryText::printJobs);
    }

    @Command(
            name = "cancel",
            description = {
                "Stop a bucket's restore, fork or purge.",
                "Keys that were already restored remain. An incomplete fork is removed."
            })
    void cancel(@Mixin BucketOptions bucket) {
        bucket.call("/cancel").print("POST", JobStatus.class, HistoryText::printResult);
    }

    private static void requireConfirmed(boolean confirmed, String consequence) {
        if (!confirmed) {
            throw new CommandFailedException(ExitCode.USAGE, consequence + ". Add --yes to confirm.");
        }
    }

    private static void printOthers(HistoryList list, long shownId, PrintWriter out) {
        for (HistoryStatus other : list.histories()) {
            if (other.id() != shownId && other.keepSeconds() > 0 && other.deleted() != null) {
                out.println("A bucket with the same name was deleted at " + TimeText.local(other.deleted())
                        + ". For its history, add --id " + other.id());
            }
        }
    }
}
