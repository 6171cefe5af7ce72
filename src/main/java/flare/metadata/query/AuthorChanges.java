package flare.metadata.query;

import flare.metadata.codec.HistoryCodec;
import flare.metadata.rows.HistoryRows;
import flare.metadata.wire.HistoryRecordRow;
import flare.metadata.wire.ObjectRow;
import flare.model.history.Author;
import flare.model.history.HistoryChange.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one author has made to a key after a point (invariant U7).
 *
 * @param first the record of the author's first change, or empty if none was found
 * @param conflict the reason why a restore must leave the key alone
 */
record AuthorChanges(OptionalLong first, Optional<String> conflict) {
    /** Limits the time for which one key can occupy the state machine. */
    static final int MAX_RECORDS = 100_000;

    /**
     * @param sequences the key's records after the point. A list longer than {@link #MAX_RECORDS} may be incomplete.
     * @param current the key's current object
     */
    static AuthorChanges find(HistoryRows history, Author author, List<Long> sequences, @Nullable ObjectRow current) {
        int count = sequences.size();
        if (count > MAX_RECORDS) {
            String reason = "The key has more than " + MAX_RECORDS
                    + " changes after that moment, which is too many to check. Choose a later moment";
            return new AuthorChanges(OptionalLong.empty(), Optional.of(reason));
        }
        OptionalLong first = OptionalLong.empty();
        for (int i = 0; i < count; i++) {
            HistoryRecordRow record = history.record(sequences.get(i));
            boolean changesObject = switch (Kind.valueOf(record.getKind())) {
                case CREATED, OVERWRITTEN, DELETED, UPDATED -> true;
                // The removal of a delete marker can bring an object back.
                case VERSION_DELETED ->
                    !record.hasBefore()
                            && (i + 1 < count
                                    ? history.record(sequences.get(i + 1)).hasBefore()
                                    : current != null);
                case INTERNAL -> false;
            };
            Optional<Author> changedBy = HistoryCodec.decode(record.getAuthor());
            boolean selected = changedBy.filter(author::selects).isPresent();
            if (changesObject && selected && first.isEmpty()) {
                first = OptionalLong.of(sequences.get(i));
            } else if (changesObject && !selected && first.isPresent()) {
                String other =
                        changedBy.map(Author::user).orElse(record.getSource().toLowerCase(Locale.ROOT));
                return new AuthorChanges(first, Optional.of("Someone else (" + other + ") changed the key later"));
            }
            // The removal of an unreadable version erases the record of the write that has replaced it.
            ObjectRow after =
                    i + 1 < count ? history.record(sequences.get(i + 1)).getBefore() : current;
            if (changesObject && selected && after != null && after.getVersion() > record.getPoint()) {
                return new AuthorChanges(
                        first, Optional.of("The key was changed later, and the history does not say by whom"));
            }
        }
        return new AuthorChanges(first, Optional.empty());
    }
}
