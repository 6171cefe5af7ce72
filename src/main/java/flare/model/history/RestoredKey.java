package flare.model.history;

/**
 * The effect of a restore or fork on one key.
 *
 * @param unencrypted true if the earlier object is not encrypted, although new objects are
 * @param restricted true if the bucket no longer allows the earlier object's ACL
 */
public record RestoredKey(String key, RestoreAction action, long size, boolean unencrypted, boolean restricted) {
    public RestoredKey rejected() {
        return new RestoredKey(key, RestoreAction.REJECT, size, unencrypted, restricted);
    }

    public RestoredKey unrestricted() {
        return new RestoredKey(key, action, size, unencrypted, false);
    }
}
