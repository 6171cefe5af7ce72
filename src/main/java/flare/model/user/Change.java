package flare.model.user;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/** An idempotent change to a set. An element that is in both {@code add} and {@code remove} is added. */
public record Change<T>(Set<T> add, Set<T> remove) {

    public Change {
        // The iteration order must be the same on all Raft peers, which Set.copyOf does not guarantee.
        add = Collections.unmodifiableSet(new LinkedHashSet<>(add));
        remove = Collections.unmodifiableSet(new LinkedHashSet<>(remove));
    }

    public static <T> Change<T> none() {
        return new Change<>(Set.of(), Set.of());
    }

    public static <T> Change<T> adding(Collection<T> elements) {
        return new Change<>(new LinkedHashSet<>(elements), Set.of());
    }

    public static <T> Change<T> removing(Collection<T> elements) {
        return new Change<>(Set.of(), new LinkedHashSet<>(elements));
    }

    /** Returns the change that turns {@code old} into {@code wanted}. */
    public static <T> Change<T> between(Collection<T> old, Collection<T> wanted) {
        return new Change<>(removing(old).applyTo(wanted), removing(wanted).applyTo(old));
    }

    /** Returns the remaining elements in their order, followed by the added ones. */
    public Set<T> applyTo(Collection<T> elements) {
        Set<T> changed = new LinkedHashSet<>(elements);
        changed.removeAll(remove);
        changed.addAll(add);
        return changed;
    }
}
