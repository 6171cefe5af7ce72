package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/scrub}.
 *
 * @param state running, waiting (for the next pass), ordered (requested but not started), paused or off
 * @param byHand whether an operator started the current pass
 * @param pass the current pass, or null
 * @param last the last completed pass, or null
 * @param heldCopies the total number of copies to verify
 * @param bytesPerSecond the current scrub rate
 * @param next the start time of the next scheduled pass, or null
 */
public record ScrubStatus(
        String state,
        boolean byHand,
        @Nullable Pass pass,
        @Nullable Pass last,
        long heldCopies,
        long heldBytes,
        long bytesPerSecond,
        @Nullable String next) {

    /**
     * @param ended the end time, or null while the pass is running
     * @param copies the copies whose node responded
     * @param kept the bad copies that were kept because no other copy was known to be good
     * @param damaged the chunks without a good copy
     * @param unanswered the copies whose node did not respond
     */
    public record Pass(
            String started,
            @Nullable String ended,
            long copies,
            long bytes,
            long corrupt,
            long missing,
            long kept,
            long damaged,
            long unanswered) {}
}
