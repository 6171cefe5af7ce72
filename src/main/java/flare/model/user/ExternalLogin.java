package flare.model.user;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A verified login at an identity provider.
 *
 * @param profile its id and name are used only if the user does not exist yet
 * @param policies the policies that the provider grants. Names that do not exist are ignored.
 * @param groups the groups that the provider grants. Names that do not exist are ignored.
 */
public record ExternalLogin(
        UserProfile profile,
        ExternalIdentity identity,
        Set<PolicyName> policies,
        Set<GroupName> groups,
        Source source) {

    /** The source of the claims, which determines whether they can be outdated. The constants' names are stored. */
    public enum Source {
        /** The source of every login below feature level 12. */
        UNKNOWN,
        /** The server has just received the claims from the provider. */
        BROWSER,
        /** A client has presented a token with an issue time. */
        TOKEN,
        /** A client has presented a token without an issue time. The identity keeps the previous login's time. */
        UNDATED_TOKEN;

        public boolean mayBeOutdated() {
            return this == TOKEN || this == UNDATED_TOKEN;
        }
    }

    public static final int MAX_NAMES = 1_000;

    public ExternalLogin {
        if (policies.size() > MAX_NAMES || groups.size() > MAX_NAMES) {
            throw new IllegalArgumentException("The login names " + policies.size() + " policies and " + groups.size()
                    + " groups, but the limit for each is " + MAX_NAMES);
        }
        policies = Collections.unmodifiableSet(new TreeSet<>(policies));
        groups = Collections.unmodifiableSet(new TreeSet<>(groups));
    }

    /** Returns true if the stored identity is from a newer token, so that this login must not change the user. */
    public boolean isSupersededBy(ExternalIdentity stored) {
        return source.mayBeOutdated() && identity.issuedMillis() < stored.issuedMillis();
    }
}
