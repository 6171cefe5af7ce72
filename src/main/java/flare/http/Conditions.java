package flare.http;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.WriteCondition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The precondition headers of a request, evaluated in the order of RFC 9110 section 13.2.2. */
public final class Conditions {

    /** The error detail that names the header whose condition failed. */
    public static final String CONDITION = "Condition";

    private final @Nullable EntityTags ifMatch;
    private final @Nullable EntityTags ifNoneMatch;
    private final @Nullable Instant ifModifiedSince;
    private final @Nullable Instant ifUnmodifiedSince;
    private final boolean hasIfUnmodifiedSince;

    private Conditions(Headers headers) {
        this.ifMatch = headers.joined("if-match").map(EntityTags::parse).orElse(null);
        this.ifNoneMatch =
                headers.joined("if-none-match").map(EntityTags::parse).orElse(null);
        this.ifModifiedSince =
                headers.first("if-modified-since").flatMap(HttpDate::parse).orElse(null);
        this.ifUnmodifiedSince =
                headers.first("if-unmodified-since").flatMap(HttpDate::parse).orElse(null);
        this.hasIfUnmodifiedSince = headers.has("if-unmodified-since");
    }

    /**
     * Parses the headers. Invalid entity tags cause a {@link FlareException} with INVALID_ARGUMENT, but invalid dates
     * are ignored (RFC 9110 section 13.1.3).
     */
    public static Conditions of(Headers headers) {
        return new Conditions(headers);
    }

    /** Like {@link #of}, but rejects invalid dates. Error messages show the header names with the given prefix. */
    public static Conditions strict(Headers headers, String prefix) {
        for (String name : List.of("if-modified-since", "if-unmodified-since")) {
            Optional<String> date = headers.first(name);
            if (date.isPresent() && HttpDate.parse(date.get()).isEmpty()) {
                throw FlareException.ofArgument(
                        prefix + name,
                        date.get(),
                        "Invalid " + prefix + name + " header: '" + date.get() + "' is not an HTTP date");
            }
        }
        return new Conditions(headers);
    }

    /**
     * Evaluates the conditions for GET and HEAD, and throws {@link FlareException} with PRECONDITION_FAILED or
     * NOT_MODIFIED. As in S3, an If-Modified-Since date in the future is ignored, because a client whose clock is ahead
     * would otherwise miss updates. A future date is still honored if it equals the object's modification time, because
     * a server whose clock is ahead may have stored the object.
     */
    public void checkRead(String etag, Instant lastModified, Instant now) {
        Instant modified = lastModified.truncatedTo(ChronoUnit.SECONDS);
        if (ifMatch != null) {
            failUnless(ifMatch.matchesStrongly(etag), "If-Match");
        } else if (ifUnmodifiedSince != null) {
            failUnless(!modified.isAfter(ifUnmodifiedSince), "If-Unmodified-Since");
        }
        if (ifNoneMatch != null) {
            if (ifNoneMatch.matchesWeakly(etag)) {
                throw notModified("If-None-Match");
            }
        } else if (ifModifiedSince != null
                && !modified.isAfter(ifModifiedSince)
                && (modified.equals(ifModifiedSince) || !ifModifiedSince.isAfter(now))) {
            throw notModified("If-Modified-Since");
        }
    }

    /**
     * Returns the conditions for a write, which the state machine evaluates. If-Modified-Since does not apply to writes
     * (RFC 9110 section 13.1.3). If-Unmodified-Since is unsupported, and is rejected rather than ignored.
     */
    public WriteCondition forWrite() {
        if (hasIfUnmodifiedSince) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED, "If-Unmodified-Since is not supported for writes; use If-Match")
                    .with("Header", "If-Unmodified-Since");
        }
        return new WriteCondition(
                ifMatch == null ? List.of() : ifMatch.strongValues(),
                ifNoneMatch == null ? List.of() : ifNoneMatch.weakValues());
    }

    /**
     * Returns true if the Range header applies, because If-Range is absent or matches the ETag (RFC 9110 section
     * 13.1.5). A date never matches, because two versions may be written within one second (section 8.8.2.2).
     */
    public static boolean allowsRange(Optional<String> ifRange, String etag) {
        if (ifRange.isEmpty()) {
            return true;
        }
        return HttpDate.parse(ifRange.get()).isEmpty()
                && EntityTags.parse(ifRange.get()).strongValues().equals(List.of(etag));
    }

    private static void failUnless(boolean holds, String header) {
        if (!holds) {
            throw new FlareException(Fault.PRECONDITION_FAILED, "The " + header + " precondition failed")
                    .with(CONDITION, header);
        }
    }

    private static FlareException notModified(String header) {
        return new FlareException(Fault.NOT_MODIFIED, "The object has not been modified").with(CONDITION, header);
    }
}
