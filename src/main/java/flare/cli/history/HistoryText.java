package flare.cli.history;

import flare.admin.json.history.HistoryList;
import flare.admin.json.history.HistoryStatus;
import flare.admin.json.history.JobList;
import flare.admin.json.history.JobStatus;
import flare.admin.json.history.RestorePreview;
import flare.admin.json.history.Timeline;
import flare.cli.common.Text;
import flare.model.history.RestoreTotals;
import flare.model.text.Durations;
import flare.model.text.Omissions;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Prints the responses about bucket history. */
final class HistoryText {
    private HistoryText() {}

    static void printStatus(HistoryList list, PrintWriter out) {
        List<HistoryStatus> shown = list.histories().stream()
                .filter(history -> history.keepSeconds() > 0 || history.records() > 0 || history.runningJob() != null)
                .toList();
        if (shown.isEmpty()) {
            out.println("History is off. Turn it on with 'flare history enable BUCKET --keep 7d'.");
        } else {
            Text.table(
                    out,
                    List.of("BUCKET", "ID", "KEEP", "SIZE", "LIMIT", "CHANGES", "RESTORABLE FROM", "NOTE"),
                    shown,
                    HistoryText::row);
        }
        printDefault(list, out);
        shown.forEach(history -> printWarning(history, out));
    }

    private static List<String> row(HistoryStatus history) {
        boolean enabled = history.keepSeconds() > 0;
        List<String> notes = new ArrayList<>();
        if (history.deleted() != null) {
            notes.add("deleted " + TimeText.local(history.deleted()));
        }
        if (history.runningJob() != null) {
            notes.add("a job is running");
        }
        return List.of(
                history.bucket(),
                Long.toString(history.id()),
                enabled ? Text.duration(history.keepSeconds()) : "off",
                Text.bytes(history.bytes()),
                history.maxBytes() == null ? "-" : Text.bytes(history.maxBytes()),
                Long.toString(history.records()),
                enabled ? TimeText.local(history.oldest()) : "-",
                String.join("; ", notes));
    }

    static void printDefault(HistoryList list, PrintWriter out) {
        out.println(
                list.defaultKeepSeconds() == 0
                        ? "New buckets have no history."
                        : "New buckets keep their history for " + Text.duration(list.defaultKeepSeconds()) + ".");
    }

    static void printEnabled(HistoryStatus history, PrintWriter out) {
        out.println("Bucket " + history.bucket() + " keeps deleted and overwritten objects for "
                + Text.duration(history.keepSeconds()) + ". They use space until then.");
        out.println("It can be restored to any moment in that period, but not before "
                + TimeText.local(history.oldest()) + ".");
        if (history.maxBytes() != null) {
            out.println("Uploads fail while the history holds more than " + Text.bytes(history.maxBytes()) + ".");
        }
        printWarning(history, out);
    }

    private static void printWarning(HistoryStatus history, PrintWriter out) {
        if (history.warning() != null) {
            out.println("Warning: " + history.warning() + ".");
        }
    }

    /** @param author the options that have selected a user or an access key, or an empty string */
    static void printTimeline(Timeline timeline, String author, PrintWriter out) {
        HistoryStatus history = timeline.history();
        if (history.deleted() != null) {
            out.println("Bucket " + history.bucket() + " was deleted at " + TimeText.local(history.deleted()) + ".");
        }
        if (timeline.changes().isEmpty()) {
            out.println("No matching changes"
                    + (timeline.next() == null ? " since " + TimeText.local(history.oldest()) : " on this page") + ".");
        } else {
            Text.table(
                    out,
                    List.of("BEGAN", "LASTED", "CHANGE", "COUNT", "SIZE", "BY", "ACCESS KEY", "POINT BEFORE", "KEYS"),
                    timeline.changes(),
                    HistoryText::row);
            out.println("To undo a line and " + (author.isEmpty() ? "everything" : "this user's changes")
                    + " after it: flare history restore " + history.bucket() + author + " --point POINT --dry-run");
            if (author.isEmpty() && timeline.changes().stream().anyMatch(group -> group.user() != null)) {
                out.println("To undo only one user's changes, add --user NAME or --access-key KEY.");
            }
        }
        if (timeline.changes().stream().anyMatch(group -> group.change().equals("version-deleted"))) {
            out.println("To get a deleted version back, restore its --key to a moment when that version was current.");
        }
        if (timeline.next() != null) {
            out.println("Older changes follow. Continue with --next " + timeline.next());
        }
    }

    private static List<String> row(Timeline.Group group) {
        return List.of(
                TimeText.local(group.first()) + (group.incomplete() ? " or earlier" : ""),
                group.count() == 1
                        ? "-"
                        : Durations.format(Duration.between(Instant.parse(group.first()), Instant.parse(group.last()))),
                group.change(),
                Long.toString(group.count()),
                Text.bytes(group.bytes()),
                Text.printable(Objects.requireNonNullElse(group.user(), group.source())),
                Objects.requireNonNullElse(group.accessKey(), "-"),
                Long.toString(group.pointBefore()),
                Text.printable(group.key()) + (group.count() == 1 ? "" : "*"));
    }

    static void printPreview(RestorePreview preview, PrintWriter out) {
        RestoreTotals totals = preview.totals();
        if (!preview.keys().isEmpty()) {
            Text.table(
                    out,
                    List.of("ACTION", "SIZE", "KEY"),
                    preview.keys(),
                    key -> List.of(key.action(), Text.bytes(key.size()), Text.printable(key.key())));
        }
        long more = totals.recovered()
                + totals.reverted()
                + totals.deleted()
                + totals.kept()
                + totals.skipped()
                + totals.rejected()
                - preview.keys().size();
        if (more > 0) {
            out.println("... and " + more + " more. --limit lists more keys.");
        }
        out.println("Dry run, nothing was changed. The result for point " + preview.point() + " would be: "
                + summarize(totals) + ".");
        printKeptHint(totals, out);
        preview.warnings().forEach(warning -> out.println("Warning: " + warning));
    }

    static void printJobs(JobList list, PrintWriter out) {
        if (list.jobs().isEmpty()) {
            out.println("No recent restore, fork or purge.");
            return;
        }
        Text.table(
                out,
                List.of("JOB", "STARTED", "KIND", "STATE", "KEYS", "RESULT"),
                list.jobs(),
                job -> List.of(
                        Long.toString(job.id()),
                        TimeText.local(job.started()),
                        job.kind(),
                        job.state(),
                        job.kind().equals("purge")
                                ? "-"
                                : Text.printable(
                                                job.key() != null
                                                        ? job.key()
                                                        : Objects.requireNonNullElse(job.prefix(), "") + "*")
                                        + option("--user", job.user())
                                        + option("--access-key", job.accessKey()),
                        summarize(job)));
    }

    static void printResult(JobStatus job, PrintWriter out) {
        boolean removed = job.destination() != null && job.state().startsWith("cancel");
        out.println("The " + kindOf(job) + " of bucket " + job.bucket()
                + (job.kind().equals("purge") ? " (id " + job.historyId() + ")" : "")
                + (removed
                        ? " is canceled, which removes bucket " + job.destination()
                        : " is " + job.state() + ": " + summarize(job))
                + ".");
        job.problems()
                .forEach(problem ->
                        out.println("Not restored: " + Text.printable(problem.key() + ": " + problem.reason())));
        RestoreTotals totals = job.totals();
        Omissions.describe(job.problems().size(), totals.skipped() + totals.rejected(), "key")
                .ifPresent(others ->
                        out.println("Not restored: " + others + ". A dry run lists the keys that still differ."));
        printKeptHint(totals, out);
        if (totals.deleted() > 0
                && job.problems().stream().anyMatch(problem -> problem.reason().contains("quota"))) {
            out.println("The restore has also deleted objects, so the rejected keys may fit now. Run it again.");
        }
        if (totals.restricted() > 0) {
            out.println(Text.count(totals.restricted(), "object")
                    + " came back with fewer grants, because the bucket blocks public ACLs or has ACLs disabled.");
        }
        if (totals.unencrypted() > 0) {
            out.println("Warning: the bucket encrypts by default, but " + Text.count(totals.unencrypted(), "object")
                    + " came back unencrypted.");
        }
        if (job.bucket().equals(job.destination()) && job.state().equals("done")) {
            out.println("The bucket was recreated. Set its policy, versioning, lock, quota and rules again.");
        }
        if (job.kind().equals("restore") && totals.recovered() + totals.reverted() + totals.deleted() > 0) {
            // The replaced objects may be older than the bucket's encryption rules.
            out.println("To undo it, and any later change: flare history restore " + job.bucket() + " --point "
                    + job.id() + option("--prefix", job.prefix()) + option("--key", job.key()) + " --delete-newer"
                    + (totals.reverted() + totals.deleted() > 0 ? " --ignore-encryption-rules" : ""));
        }
    }

    static String kindOf(JobStatus job) {
        return job.bucket().equals(job.destination()) ? "recovery" : job.kind();
    }

    static String summarize(JobStatus job) {
        RestoreTotals totals = job.totals();
        return switch (job.kind()) {
            case "purge" -> Text.count(job.examined(), "change") + " and " + Text.bytes(totals.bytes()) + " erased";
            case "fork" ->
                Text.count(totals.recovered(), "object") + " (" + Text.bytes(totals.bytes()) + ") in bucket "
                        + job.destination() + (totals.rejected() == 0 ? "" : ", " + totals.rejected() + " rejected");
            default -> summarize(totals);
        };
    }

    private static String summarize(RestoreTotals totals) {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("no differences");
        ObjLongConsumer<String> add = (verb, count) -> {
            if (count > 0) {
                text.add(Text.count(count, "object") + " " + verb);
            }
        };
        add.accept("recovered", totals.recovered());
        add.accept("reverted", totals.reverted());
        add.accept("deleted", totals.deleted());
        add.accept("kept", totals.kept());
        add.accept("skipped", totals.skipped());
        add.accept("rejected", totals.rejected());
        return text + (totals.bytes() == 0 ? "" : " (" + Text.bytes(totals.bytes()) + " restored)");
    }

    private static void printKeptHint(RestoreTotals totals, PrintWriter out) {
        if (totals.kept() > 0) {
            out.println("Objects that were created after that moment are kept. To delete them, add --delete-newer.");
        }
    }

    /** Formats an option for a shell. */
    static String option(String name, @Nullable String value) {
        return value == null ? "" : " " + name + "='" + Text.printable(value).replace("'", "'\\''") + "'";
    }
}
