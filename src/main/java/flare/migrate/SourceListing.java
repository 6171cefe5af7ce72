package flare.migrate;

import flare.mirror.Finding;
import flare.mirror.KeyVersions;
import flare.mirror.RemoteSource;
import flare.mirror.Version;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Lists a source bucket, and looks up the keys that the source's own listing omits. */
final class SourceListing {

    private final RemoteSource source;
    private final boolean versioned;
    private final List<String> omittedKeys;
    private final List<String> namedKeys;
    private final Set<String> absentKeys = new LinkedHashSet<>();
    private final Set<String> keysWithUnknownHistory = new LinkedHashSet<>();

    /**
     * @param omittedKeys the result of {@link RemoteSource#findOmittedKeys}
     * @param namedKeys the keys that the operator has named with {@code --keys}
     */
    SourceListing(RemoteSource source, boolean versioned, List<String> omittedKeys, List<String> namedKeys) {
        this.source = source;
        this.versioned = versioned;
        this.omittedKeys = omittedKeys;
        this.namedKeys = namedKeys;
    }

    /** Starts a new listing, which also passes each key to the observer. */
    Iterator<KeyVersions> list(Consumer<KeyVersions> observer) {
        return complete(source.list(), observer);
    }

    /** Like {@link #list}, but also checks the paging, unless it is known to omit keys that the lookups fully replace. */
    Iterator<KeyVersions> listChecked(Consumer<KeyVersions> observer, Consumer<String> onMismatch) {
        return versioned || omittedKeys.isEmpty() ? complete(source.listChecked(onMismatch), observer) : list(observer);
    }

    private Iterator<KeyVersions> complete(Iterator<KeyVersions> listed, Consumer<KeyVersions> observer) {
        Iterator<KeyVersions> complete = new NamedKeys(listed, omittedKeys, this::lookUpOmitted);
        Iterator<KeyVersions> listing = new NamedKeys(complete, namedKeys, this::lookUp);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return listing.hasNext();
            }

            @Override
            public KeyVersions next() {
                KeyVersions key = listing.next();
                observer.accept(key);
                return key;
            }
        };
    }

    /** Reports the keys that were looked up and either do not exist or may have older versions. */
    void reportGaps(PassResults results) {
        absentKeys.forEach(key -> results.add(
                new Finding(Finding.Kind.NOT_COPYABLE, key, "", "The source has no current version of this key")));
        keysWithUnknownHistory.forEach(key -> results.add(new Finding(
                Finding.Kind.NOT_COPYABLE,
                key,
                "",
                "The source omits this key when it lists versions, so only the current version is imported")));
    }

    private Optional<Version> lookUpOmitted(String key) {
        if (versioned) {
            keysWithUnknownHistory.add(key);
        }
        return source.findCurrent(key).filter(version -> !version.isMarker());
    }

    private Optional<Version> lookUp(String key) {
        Optional<Version> current = source.findCurrent(key).filter(version -> !version.isMarker());
        if (current.isEmpty()) {
            absentKeys.add(key);
        } else if (versioned) {
            keysWithUnknownHistory.add(key);
        }
        return current;
    }
}
