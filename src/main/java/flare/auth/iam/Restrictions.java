package flare.auth.iam;

import flare.model.BucketInfo.Document;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ways in which a credential is weaker than its owner. A limit is a policy that must also allow each request, so it
 * can only remove permissions.
 *
 * @param keyLimit the limit of the access key, which also applies to the sessions that were created with that key
 * @param sessionLimits the policies of a session and of the sessions through which it was requested
 * @param roles the users that a session has assumed, each of whom must also be allowed to make the request
 * @param expires the time at which the credential stops working
 * @param session true for temporary credentials
 */
public record Restrictions(
        Optional<Document> keyLimit,
        List<Document> sessionLimits,
        List<Principal.User> roles,
        Optional<Instant> expires,
        boolean session) {

    public static final Restrictions NONE = ofKey(Optional.empty(), Optional.empty());

    public Restrictions {
        sessionLimits = List.copyOf(sessionLimits);
        roles = List.copyOf(roles);
    }

    public static Restrictions ofKey(Optional<Document> limit, Optional<Instant> expires) {
        return new Restrictions(limit, List.of(), List.of(), expires, false);
    }

    /** Returns the restrictions of a session that is created with this credential. */
    Restrictions forSession(Optional<Document> limit, Instant end) {
        List<Document> limits =
                Stream.concat(sessionLimits.stream(), limit.stream()).toList();
        Instant earliest = expires.filter(end::isAfter).orElse(end);
        return new Restrictions(keyLimit, limits, roles, Optional.of(earliest), true);
    }

    Restrictions withRole(Principal.User role) {
        List<Principal.User> assumed =
                Stream.concat(roles.stream(), Stream.of(role)).toList();
        return new Restrictions(keyLimit, sessionLimits, assumed, expires, session);
    }
}
