package flare.sync.copy;

import java.util.Iterator;
import java.util.Optional;

/** A bucket that versions are read from. Implementations are thread-safe. */
public interface Source {

    /** Lists all keys in {@link KeyVersions#KEY_ORDER}. */
    Iterator<KeyVersions> list();

    /**
     * Opens a version that is not a delete marker. Makes only one attempt.
     *
     * @throws VersionUnavailableException if the version is gone, was overwritten or cannot be read by anyone
     */
    Content open(String key, Version version);

    /** Like {@link #open}, for a caller that needs only the properties and the part sizes. */
    Content inspect(String key, Version version);

    /** Reads the tags and the lock, for a version whose listing does not show them. */
    TagsAndLock readTagsAndLock(String key, Version version);

    /** Looks up a version or delete marker without the listing. Returns empty only if it certainly does not exist. */
    Optional<Version> find(String key, String versionId);

    /** Looks up the current version or delete marker without the listing. Its time may have only whole seconds. */
    Optional<Version> findCurrent(String key);
}
