package flare.auth.iam;

import flare.model.BucketInfo.Document;
import flare.model.user.DirectoryAccount;
import flare.model.user.SharedPolicy;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The authenticated identity behind a request. */
public sealed interface Principal {

    Principal ANONYMOUS = new Anonymous();
    Principal ROOT = new Root(Restrictions.NONE);

    /** Root as the caller of the admin API and of declarations, to whom no bucket policy applies. */
    Principal OPERATOR = new Root(Restrictions.NONE, true);

    String USER_ARN_PREFIX = "arn:aws:iam:::user/";

    /** The keys that {@link #conditionKeys} can return. */
    List<String> CONDITION_KEYS = List.of(
            "aws:PrincipalType",
            "aws:username",
            "aws:userid",
            "aws:PrincipalAccount",
            "aws:PrincipalArn",
            "aws:PrincipalIsAWSService",
            "aws:ViaAWSService",
            "jwt:sub",
            "jwt:preferred_username",
            "jwt:email",
            "ldap:username",
            "ldap:user",
            "ldap:groups");

    /** Returns the owner id to store on buckets and objects that this principal creates. Empty means root. */
    Optional<String> owner();

    /** Returns the restrictions of the credential that the principal was authenticated with. */
    Restrictions restrictions();

    /**
     * Returns this principal as authenticated by temporary credentials. The limits and expiry of the current credential
     * continue to apply. Throws {@link IllegalStateException} for an anonymous principal.
     */
    Principal asSession(Optional<Document> limit, Instant expires);

    /**
     * Returns false if the credential has a limit or an expiry, or is a session. Such a credential must not create or
     * change keys, because it could then obtain a key with more permissions or a longer life.
     */
    boolean mayManageKeys();

    /** Returns the policy condition keys that describe the principal. */
    static Map<String, List<String>> conditionKeys(Principal principal) {
        Map<String, List<String>> keys = new HashMap<>();
        BiConsumer<String, String> single = (key, value) -> keys.put(key, List.of(value));
        single.accept(
                "aws:PrincipalType",
                principal instanceof User ? "User" : principal instanceof Root ? "Account" : "Anonymous");
        if (principal instanceof User user) {
            single.accept("aws:username", user.info().name().value());
            single.accept("aws:userid", user.info().id().value());
            single.accept("aws:PrincipalAccount", user.info().id().value());
            single.accept(
                    "aws:PrincipalArn", USER_ARN_PREFIX + user.info().name().value());
            single.accept("aws:PrincipalIsAWSService", "false");
            single.accept("aws:ViaAWSService", "false");
            // The claims come from the user's row, so they also apply to the user's access keys.
            user.info().origin().ifPresent(origin -> {
                if (origin.isFromDirectory()) {
                    keys.putAll(DirectoryAccount.conditionKeys(origin));
                    // As in MinIO, this is the login name. No other user can have a name such as "jürgen".
                    keys.getOrDefault("ldap:username", List.of()).stream()
                            .filter(name -> !UserName.isValid(name))
                            .findFirst()
                            .ifPresent(name -> single.accept("aws:username", name));
                    return;
                }
                single.accept("jwt:sub", origin.subject());
                for (String claim : List.of("preferred_username", "email")) {
                    Optional.ofNullable(origin.claims().get(claim))
                            .ifPresent(value -> single.accept("jwt:" + claim, value));
                }
            });
        }
        return keys;
    }

    /** The sender of an unsigned request. */
    record Anonymous() implements Principal {
        @Override
        public Optional<String> owner() {
            return Optional.empty();
        }

        @Override
        public Restrictions restrictions() {
            return Restrictions.NONE;
        }

        @Override
        public boolean mayManageKeys() {
            return false;
        }

        @Override
        public Principal asSession(Optional<Document> limit, Instant expires) {
            throw new IllegalStateException("An anonymous request cannot create a session");
        }
    }

    /** The holder of the root credentials from the settings, or of a session of root. */
    record Root(Restrictions restrictions, boolean isOperator) implements Principal {

        public Root(Restrictions restrictions) {
            this(restrictions, false);
        }

        @Override
        public Optional<String> owner() {
            return Optional.empty();
        }

        @Override
        public boolean mayManageKeys() {
            return restrictions.equals(Restrictions.NONE);
        }

        @Override
        public Principal asSession(Optional<Document> limit, Instant expires) {
            return new Root(restrictions.forSession(limit, expires));
        }
    }

    /**
     * A user, as of the time at which the request was authenticated.
     *
     * @param shared the attached policies and the policies of the user's groups
     */
    record User(UserInfo info, List<SharedPolicy> shared, Restrictions restrictions) implements Principal {

        @Override
        public Optional<String> owner() {
            return Optional.of(info.id().value());
        }

        @Override
        public boolean mayManageKeys() {
            return restrictions.equals(Restrictions.NONE);
        }

        @Override
        public Principal asSession(Optional<Document> limit, Instant expires) {
            return new User(info, shared, restrictions.forSession(limit, expires));
        }
    }
}
