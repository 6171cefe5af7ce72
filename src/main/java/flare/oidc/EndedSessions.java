package flare.oidc;

import flare.model.user.ExternalIdentity;
import flare.model.user.UserInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Keeps the holder of an earlier token from replacing a session that an administrator has ended. */
final class EndedSessions {

    /** Dates a token without an issue time. Rejecting all such tokens would lock the user out forever. */
    private static final Duration ASSUMED_LIFETIME = Duration.ofDays(1);

    private EndedSessions() {}

    /** Returns the user, or throws DENIED. The session must be signed with the secret of this same {@code user}. */
    static UserInfo requireLaterToken(UserInfo user, Claims claims) {
        Instant ended = Instant.ofEpochMilli(user.sessionsEndedMillis());
        Optional<Instant> issued = claims.time(ExternalIdentity.ISSUED_AT)
                .or(() -> claims.time("exp").map(expiry -> expiry.minus(ASSUMED_LIFETIME)));
        if (user.sessionsEndedMillis() != 0 && issued.filter(ended::isBefore).isEmpty()) {
            throw new OidcException(
                    OidcException.Kind.DENIED,
                    "The sessions of user " + user.name() + " were ended at " + ended
                            + ", and the token's claim iat does not show a later time. Request a new token");
        }
        return user;
    }
}
