package flare.model;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * A bucket's quota. Noncurrent versions, delete markers and parts of incomplete uploads count toward it, because they
 * use space too.
 *
 * @param maxBytes empty for no limit
 * @param maxObjects includes noncurrent versions and delete markers; empty for no limit
 */
public record Quota(Optional<Long> maxBytes, Optional<Long> maxObjects) {

    public static final Quota NONE = new Quota(Optional.empty(), Optional.empty());

    public Quota {
        Stream.of(maxBytes, maxObjects).flatMap(Optional::stream).forEach(max -> {
            if (max < 1) {
                throw new IllegalArgumentException("A quota must be at least 1, but is " + max);
            }
        });
    }

    public boolean isNone() {
        return equals(NONE);
    }
}
