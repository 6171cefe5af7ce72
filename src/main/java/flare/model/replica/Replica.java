package flare.model.replica;

import flare.model.ChangeStamps;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Provenance;
import flare.model.VersionId;
import flare.model.VersionLock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The properties of a version in another store that an ordinary write cannot set. The constructor throws
 * {@link FlareException} with INVALID_ARGUMENT for a value that Flare cannot store.
 *
 * @param modified the modification time, which is truncated to milliseconds
 * @param etag without quotes, or empty to use the ETag that Flare computes
 * @param lock the version's lock, whose retention may already have ended
 */
public record Replica(
        VersionId id,
        Instant modified,
        Provenance provenance,
        Optional<String> etag,
        VersionLock lock,
        ChangeStamps stamps) {

    /** The User-Agent of imports and replication. No bucket policy applies to root's requests with this value. */
    public static final String USER_AGENT = "Flare-Sync";

    /** The tolerance for a source whose clock is ahead. */
    public static final Duration MAX_AHEAD = Duration.ofMinutes(15);

    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999Z");
    /** Quotes and commas are excluded, because they delimit ETags in conditional headers. */
    private static final Pattern ETAG = Pattern.compile("[!-~&&[^\",]]{1,128}");

    public Replica {
        Objects.requireNonNull(id);
        requireInRange("modification time", modified);
        modified = Instant.ofEpochMilli(modified.toEpochMilli());
        if (provenance.orderMillis() < modified.toEpochMilli()) {
            throw invalid("The order " + provenance.orderMillis() + " of a replica must not be less than its time "
                    + modified.toEpochMilli());
        }
        if (etag.isPresent() && !ETAG.matcher(etag.get()).matches()) {
            throw invalid(
                    "The ETag of a replica must have 1 to 128 visible ASCII characters, without quotes and commas,"
                            + " but is '" + etag.get() + "'");
        }
        if (provenance.kind() != Provenance.Kind.REPLICATED && !stamps.equals(ChangeStamps.NONE)) {
            throw invalid("Only a replicated version can have a time for its tags or its legal hold");
        }
        lock.retention().ifPresent(retention -> requireInRange("retain-until date", retention.until()));
    }

    /** Returns an imported version without a lock, and without an ETag of its own. */
    public static Replica imported(VersionId id, Instant modified, long orderMillis) {
        return new Replica(
                id,
                modified,
                new Provenance(Provenance.Kind.IMPORTED, orderMillis),
                Optional.empty(),
                VersionLock.NONE,
                ChangeStamps.NONE);
    }

    /** Returns a replicated version without a lock, stamps or an ETag of its own. */
    public static Replica replicated(VersionId id, Instant modified, long orderMillis) {
        return new Replica(
                id,
                modified,
                new Provenance(Provenance.Kind.REPLICATED, orderMillis),
                Optional.empty(),
                VersionLock.NONE,
                ChangeStamps.NONE);
    }

    public boolean isReplicated() {
        return provenance.kind() == Provenance.Kind.REPLICATED;
    }

    public Replica withStamps(ChangeStamps other) {
        return new Replica(id, modified, provenance, etag, lock, other);
    }

    public Replica withEtag(String other) {
        return new Replica(id, modified, provenance, Optional.of(other), lock, stamps);
    }

    public Replica withLock(VersionLock other) {
        return new Replica(id, modified, provenance, etag, other, stamps);
    }

    private static void requireInRange(String name, Instant time) {
        if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
            throw invalid("The " + name + " of a replica must be in the years 1970 to 9999, but is " + time);
        }
    }

    private static FlareException invalid(String message) {
        return new FlareException(Fault.INVALID_ARGUMENT, message);
    }
}
