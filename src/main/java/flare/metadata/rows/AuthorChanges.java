package flare.metadata.rows;

import flare.metadata.codec.HistoryCodec;
import flare.metadata.wire.HistoryRecordRow;
import flare.model.history.Author;
import flare.model.history.HistoryChange.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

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
     * @param exists true if the key has a current object
     */
    static AuthorChanges find(HistoryRows history, Author author, List<Long> sequences, boolean exists) {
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
                                    : exists);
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
        }
        return new AuthorChanges(first, Optional.empty());
    }
}
