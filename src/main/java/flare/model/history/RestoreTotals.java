package flare.model.history;

import java.util.function.ToIntFunction;

/**
 * The number of keys for each {@link RestoreAction}.
 *
 * @param unencrypted the unencrypted objects that were written to a bucket with default encryption
 * @param bytes the size of the recovered and reverted objects
 * @param restricted the objects that were written without grants that the bucket no longer allows
 */
public record RestoreTotals(
        long recovered,
        long reverted,
        long deleted,
        long kept,
        long skipped,
        long rejected,
        long unencrypted,
        long bytes,
        long restricted) {
    public static final RestoreTotals NONE = new RestoreTotals(0, 0, 0, 0, 0, 0, 0, 0, 0);

    public RestoreTotals plus(RestoredKey key) {
        ToIntFunction<RestoreAction> count = action -> key.action() == action ? 1 : 0;
        boolean written = key.action() == RestoreAction.RECOVER || key.action() == RestoreAction.REVERT;
        return new RestoreTotals(
                recovered + count.applyAsInt(RestoreAction.RECOVER),
                reverted + count.applyAsInt(RestoreAction.REVERT),
                deleted + count.applyAsInt(RestoreAction.DELETE),
                kept + count.applyAsInt(RestoreAction.KEEP),
                skipped + count.applyAsInt(RestoreAction.SKIP),
                rejected + count.applyAsInt(RestoreAction.REJECT),
                unencrypted + (written && key.unencrypted() ? 1 : 0),
                bytes + (written ? key.size() : 0),
                restricted + (written && key.restricted() ? 1 : 0));
    }
}
