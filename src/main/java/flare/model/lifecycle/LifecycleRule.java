package flare.model.lifecycle;

import flare.model.ObjectKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A lifecycle rule, which expires or transitions versions, or aborts uploads. It has at least one action.
 *
 * @param id unique within the bucket
 * @param enabled false if the rule is stored but not applied
 * @param expiredMarkersDisabled true if the client sent {@code ExpiredObjectDeleteMarker = false}. This value has no
 *     effect, but it is stored because clients expect to read back exactly the rule that they wrote
 */
public record LifecycleRule(
        String id,
        boolean enabled,
        Filter filter,
        Optional<Expiration> expiration,
        Optional<Noncurrent> noncurrent,
        Optional<Integer> abortUploadsAfterDays,
        boolean expiredMarkersDisabled,
        List<Transition> transitions) {

    public static final int MAX_ID_LENGTH = 255;

    /** The XML form of the filter. It is stored because clients expect to read back exactly what they wrote. */
    public enum Form {
        /** The legacy form: a {@code Prefix} element without an enclosing {@code Filter}. */
        BARE_PREFIX,
        SINGLE,
        AND
    }

    /**
     * Selects the versions and uploads that match all of its conditions.
     *
     * @param prefix the required key prefix, or empty if the client sent none, in which case every key matches
     * @param tags the tags that a version must have, in the order in which the client wrote them
     */
    public record Filter(
            Form form,
            Optional<String> prefix,
            Map<String, String> tags,
            Optional<Long> largerThan,
            Optional<Long> smallerThan) {

        public Filter {
            Objects.requireNonNull(form);
            tags = Collections.unmodifiableMap(new LinkedHashMap<>(tags));
        }

        public boolean isBySize() {
            return largerThan.isPresent() || smallerThan.isPresent();
        }

        boolean matches(ObjectKey key) {
            byte[] prefixBytes = prefix.orElse("").getBytes(StandardCharsets.UTF_8);
            byte[] bytes = key.bytes();
            return bytes.length >= prefixBytes.length
                    && Arrays.equals(bytes, 0, prefixBytes.length, prefixBytes, 0, prefixBytes.length);
        }

        boolean matches(ObjectKey key, long size, Map<String, String> versionTags) {
            return matches(key)
                    && versionTags.entrySet().containsAll(tags.entrySet())
                    && largerThan.map(least -> size > least).orElse(true)
                    && smallerThan.map(most -> size < most).orElse(true);
        }
    }

    /** The expiration of current versions. Exactly one of the three components is set. */
    public record Expiration(Optional<Integer> days, Optional<Instant> date, boolean expiredMarkers) {

        public Expiration {
            int specified = (days.isPresent() ? 1 : 0) + (date.isPresent() ? 1 : 0) + (expiredMarkers ? 1 : 0);
            if (specified != 1 || days.filter(number -> number < 1).isPresent()) {
                throw new IllegalArgumentException(
                        "An expiration needs exactly one of Days (at least 1), Date and ExpiredObjectDeleteMarker");
            }
        }
    }

    /**
     * The expiration of noncurrent versions.
     *
     * @param days counted from when the version became noncurrent; if empty, only {@code newerKept} applies
     * @param newerKept the number of newest noncurrent versions to keep regardless of age
     */
    public record Noncurrent(Optional<Integer> days, Optional<Integer> newerKept) {

        public static final int MAX_KEPT_IN_S3 = 100;

        /** Half of the versions of a key that a lifecycle pass examines, which leaves the rest for delete markers. */
        public static final int MAX_KEPT = 500;

        public Noncurrent {
            boolean valid =
                    newerKept.map(number -> number >= 1 && number <= MAX_KEPT).orElse(days.isPresent());
            if (!valid || days.filter(number -> number < 1).isPresent()) {
                throw new IllegalArgumentException(
                        "NoncurrentDays must be at least 1, and NewerNoncurrentVersions must be 1 to " + MAX_KEPT);
            }
        }
    }

    /**
     * The change of a version's storage class.
     *
     * @param noncurrent true if the action applies to noncurrent versions, whose days count from when they became so
     * @param days present unless {@code date} is
     * @param newerKept the number of newest noncurrent versions that keep their class regardless of age
     */
    public record Transition(
            String storageClass,
            boolean noncurrent,
            Optional<Integer> days,
            Optional<Instant> date,
            Optional<Integer> newerKept) {

        public Transition {
            if (days.isPresent() == date.isPresent() || days.orElse(0) < 0) {
                throw new IllegalArgumentException("A transition needs either Days (at least 0) or Date");
            }
        }
    }

    public LifecycleRule {
        transitions = List.copyOf(transitions);
        Objects.requireNonNull(filter);
        boolean hasAction = expiration.isPresent()
                || noncurrent.isPresent()
                || abortUploadsAfterDays.isPresent()
                || !transitions.isEmpty();
        if (!hasAction || abortUploadsAfterDays.filter(number -> number < 1).isPresent()) {
            throw new IllegalArgumentException(
                    "Rule " + id + " has no action, or its DaysAfterInitiation is less than 1");
        }
    }
}
