package flare.model.lifecycle;

import flare.model.ObjectKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a bucket does with old versions and uploads of its own accord. Says one thing at least.
 *
 * @param id unique in its bucket
 * @param enabled else it only stands there
 * @param expiredMarkersDisabled true if the client wrote {@code ExpiredObjectDeleteMarker = false}. That is the default and has no effect,
 *     but clients compare the rule they read with the rule they wrote
 */
public record LifecycleRule(
        String id,
        boolean enabled,
        Filter filter,
        Optional<Expiration> expiration,
        Optional<Noncurrent> noncurrent,
        Optional<Integer> abortUploadsAfterDays,
        boolean expiredMarkersDisabled) {

    public static final int MAX_ID_LENGTH = 255;

    /** How the filter was written: clients compare what they get with what they sent. */
    public enum Form {
        /** A prefix without a filter around it, as rules had it first. */
        BARE_PREFIX,
        SINGLE,
        AND
    }

    /**
     * Which versions and uploads are meant: those that fit all there is in it.
     *
     * @param prefix empty: none was written, which means the same as an empty one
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

        public static Filter prefix(String prefix) {
            return new Filter(Form.SINGLE, Optional.of(prefix), Map.of(), Optional.empty(), Optional.empty());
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

    /** When a key's newest version goes; exactly one of the three. */
    public record Expiration(Optional<Integer> days, Optional<Instant> date, boolean expiredMarkers) {

        public Expiration {
            int specified = (days.isPresent() ? 1 : 0) + (date.isPresent() ? 1 : 0) + (expiredMarkers ? 1 : 0);
            if (specified != 1 || days.filter(number -> number < 1).isPresent()) {
                throw new IllegalArgumentException(
                        "an expiration has either days, at least 1, or a date, or is of delete markers");
            }
        }

        public static Expiration afterDays(int days) {
            return new Expiration(Optional.of(days), Optional.empty(), false);
        }
    }

    /**
     * When versions go that are not their key's newest.
     *
     * @param days since the next newer one came; empty: as soon as there are enough newer ones
     * @param newerKept so many of them stay, the newest, whatever their age
     */
    public record Noncurrent(Optional<Integer> days, Optional<Integer> newerKept) {

        public static final int MAX_KEPT = 100;

        public Noncurrent {
            boolean valid =
                    newerKept.map(number -> number >= 1 && number <= MAX_KEPT).orElse(days.isPresent());
            if (!valid || days.filter(number -> number < 1).isPresent()) {
                throw new IllegalArgumentException(
                        "noncurrent versions stay for at least 1 day, or at least 1 and at most " + MAX_KEPT
                                + " of them do");
            }
        }
    }

    public LifecycleRule {
        Objects.requireNonNull(filter);
        boolean hasAction = expiration.isPresent() || noncurrent.isPresent() || abortUploadsAfterDays.isPresent();
        if (!hasAction || abortUploadsAfterDays.filter(number -> number < 1).isPresent()) {
            throw new IllegalArgumentException("rule " + id + " does nothing, or aborts uploads after no day");
        }
    }

    public LifecycleRule(
            String id,
            boolean enabled,
            Filter filter,
            Optional<Expiration> expiration,
            Optional<Noncurrent> noncurrent,
            Optional<Integer> abortUploadsAfterDays) {
        this(id, enabled, filter, expiration, noncurrent, abortUploadsAfterDays, false);
    }

    /** Returns a rule with the same effect, with sorted tags and without {@link #expiredMarkersDisabled}. */
    public LifecycleRule normalized() {
        Filter sorted = new Filter(
                filter.form(),
                filter.prefix(),
                new TreeMap<>(filter.tags()),
                filter.largerThan(),
                filter.smallerThan());
        return new LifecycleRule(id, enabled, sorted, expiration, noncurrent, abortUploadsAfterDays);
    }
}
