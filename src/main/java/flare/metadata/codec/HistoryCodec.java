package flare.metadata.codec;

import flare.metadata.wire.AuthorValue;
import flare.metadata.wire.HistoryJobRowOrBuilder;
import flare.metadata.wire.KeySelectionValue;
import flare.metadata.wire.RestoreTotalsValue;
import flare.model.BucketName;
import flare.model.history.Author;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoreTotals;
import java.time.Instant;
import java.util.Optional;

/** Converts the values of bucket history to and from their stored form. */
public final class HistoryCodec {
    private HistoryCodec() {}

    public static KeySelectionValue encode(KeySelection keys) {
        return KeySelectionValue.newBuilder()
                .setText(keys.text())
                .setExact(keys.exact())
                .build();
    }

    public static KeySelection decode(KeySelectionValue keys) {
        return new KeySelection(keys.getText(), keys.getExact());
    }

    public static AuthorValue encode(Author author) {
        return AuthorValue.newBuilder()
                .setUser(author.user())
                .setAccessKey(author.accessKey())
                .build();
    }

    /** Returns empty for an absent field. */
    public static Optional<Author> decode(AuthorValue author) {
        return author.getUser().isEmpty() && author.getAccessKey().isEmpty()
                ? Optional.empty()
                : Optional.of(new Author(author.getUser(), author.getAccessKey()));
    }

    public static String encode(EncryptionRules rules) {
        return rules == EncryptionRules.BUCKET ? "" : rules.name();
    }

    public static EncryptionRules decodeRules(String stored) {
        return stored.isEmpty() ? EncryptionRules.BUCKET : EncryptionRules.valueOf(stored);
    }

    public static RestoreTotalsValue encode(RestoreTotals totals) {
        return RestoreTotalsValue.newBuilder()
                .setRecovered(totals.recovered())
                .setReverted(totals.reverted())
                .setDeleted(totals.deleted())
                .setKept(totals.kept())
                .setSkipped(totals.skipped())
                .setRejected(totals.rejected())
                .setUnencrypted(totals.unencrypted())
                .setBytes(totals.bytes())
                .setRestricted(totals.restricted())
                .build();
    }

    public static RestoreTotals decode(RestoreTotalsValue totals) {
        return new RestoreTotals(
                totals.getRecovered(),
                totals.getReverted(),
                totals.getDeleted(),
                totals.getKept(),
                totals.getSkipped(),
                totals.getRejected(),
                totals.getUnencrypted(),
                totals.getBytes(),
                totals.getRestricted());
    }

    public static HistoryJob decode(HistoryJobRowOrBuilder job) {
        return new HistoryJob(
                job.getId(),
                HistoryJob.Kind.valueOf(job.getKind()),
                HistoryJob.State.valueOf(job.getState()),
                job.getPoint(),
                decode(job.getKeys()),
                decode(job.getAuthor()),
                job.getDestination() == 0 ? Optional.empty() : Optional.of(new BucketName(job.getDestinationName())),
                Instant.ofEpochMilli(job.getStartedMillis()),
                job.getEndedMillis() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(job.getEndedMillis())),
                job.getExamined(),
                job.getExpected(),
                decode(job.getTotals()),
                job.getProblemsList().stream()
                        .map(problem -> new HistoryJob.Problem(problem.getKey(), problem.getReason()))
                        .toList());
    }
}
