package flare.admin.userimport;

import flare.admin.json.user.UserImportResult.Entry;
import flare.admin.json.user.UserImportResult.Kind;
import flare.auth.iam.ImportRecords;
import flare.auth.policy.minio.Translation;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.Futures;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The report of one import. Every change is made through this class, so that no change goes unreported. */
final class Report {

    private static final Logger LOG = LoggerFactory.getLogger(Report.class);

    private static final int MAX_TEXT_LENGTH = 2_000;

    /** The faults that concern only one identity. Any other fault ends the import. */
    private static final Set<Fault> REJECTIONS = Set.of(
            Fault.LIMIT_EXCEEDED, Fault.INVALID_ARGUMENT, Fault.USER_ALREADY_EXISTS, Fault.ACCESS_KEY_ALREADY_EXISTS);

    private final boolean dryRun;
    private final boolean overwrites;
    private final ImportRecords records;
    private final Set<Entry> entries = new LinkedHashSet<>();

    Report(boolean dryRun, boolean overwrites, ImportRecords records) {
        this.dryRun = dryRun;
        this.overwrites = overwrites;
        this.records = records;
    }

    boolean isDryRun() {
        return dryRun;
    }

    /** Returns true if MinIO's state replaces the changes that were made in Flare. */
    boolean overwrites() {
        return overwrites;
    }

    /** @param subject identifies a user, key or group among those of all sources */
    Baseline baseline(String subject) {
        return new Baseline(records, subject, this);
    }

    /** Works like {@link #change}, and records that an import has disabled the subject. */
    boolean disable(String subject, String action, Supplier<CompletionStage<?>> write) {
        return change(subject, action, () -> write.get().thenCompose(done -> records.markDisabled(subject)));
    }

    /** Enables only what an import has disabled, so that repeating the import never undoes an operator's revocation. */
    boolean enable(String subject, String action, Supplier<CompletionStage<?>> write) {
        if (!Futures.join(records.hasDisabled(subject))) {
            difference(subject, "stays disabled, because it was disabled in Flare. Enable it there if it should work");
            return true;
        }
        return change(subject, action, write);
    }

    /**
     * Makes and reports a change. A dry run only reports it.
     *
     * @param action a phrase such as "create the group"
     * @return false if the cluster has rejected the change
     */
    boolean change(String subject, String action, Supplier<CompletionStage<?>> write) {
        if (!dryRun) {
            try {
                Futures.join(write.get());
            } catch (FlareException e) {
                if (!REJECTIONS.contains(e.fault())) {
                    throw e;
                }
                missing(subject, "cannot " + action + ": " + e.getMessage());
                return false;
            }
            LOG.info("Imported a change to {}: {}", printable(subject), printable(action));
        }
        add(Kind.CHANGE, subject, action);
        return true;
    }

    void difference(String subject, String message) {
        add(Kind.DIFFERENCE, subject, message);
    }

    void addNotes(Translation translation, String subject) {
        for (Translation.Note note : translation.notes()) {
            add(note.kind() == Translation.Kind.MISSING ? Kind.MISSING : Kind.DIFFERENCE, subject, note.message());
        }
    }

    void missing(String subject, String message) {
        add(Kind.MISSING, subject, message);
    }

    void add(Kind kind, String subject, String message) {
        entries.add(new Entry(kind, printable(subject), printable(message)));
    }

    List<Entry> entries() {
        return List.copyOf(entries);
    }

    /** Keeps a name from the export from adding lines or terminal commands to the output. */
    static String printable(String text) {
        String shortened = text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text;
        return shortened.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
    }
}
