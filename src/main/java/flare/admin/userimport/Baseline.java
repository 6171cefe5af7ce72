package flare.admin.userimport;

import static flare.util.Futures.join;

import flare.auth.iam.ImportRecords;
import flare.util.Hashes;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The facts about one identity that MinIO had at the last import, such as its secret key or an attached policy. They show
 * whether a difference is a change in MinIO or in Flare. Only hashes are stored.
 */
final class Baseline {

    static final String ADVICE = "To take MinIO's state, run 'flare user import --overwrite'";

    private static final int HASH_DIGITS = 12;

    private final ImportRecords records;
    private final String subject;
    private final Report report;
    private final Optional<String> hashes;

    Baseline(ImportRecords records, String subject, Report report) {
        this.records = records;
        this.subject = subject;
        this.report = report;
        this.hashes = join(records.findBaseline(subject));
    }

    /** Returns false if the identity was never imported completely, or only by a version that stored no baseline. */
    boolean exists() {
        return hashes.isPresent();
    }

    boolean has(String fact) {
        return hashes.filter(stored -> stored.contains(hash(fact))).isPresent();
    }

    /** Call it for an identity that Flare lacks. Returns true, and reports it, if an operator has removed it. */
    boolean keepsRemoval(String identity) {
        boolean keeps = exists() && !report.overwrites();
        if (keeps) {
            report.difference(identity, "stays removed, because it was removed in Flare. " + ADVICE);
        }
        return keeps;
    }

    /** Call it after the changes, so that an interrupted import repeats them. */
    void save(Collection<String> facts) {
        String current = facts.stream().map(Baseline::hash).sorted().collect(Collectors.joining(" "));
        if (!report.isDryRun() && !hashes.equals(Optional.of(current))) {
            join(records.saveBaseline(subject, current));
        }
    }

    private static String hash(String fact) {
        return Hashes.sha256Hex(fact).substring(0, HASH_DIGITS);
    }
}
