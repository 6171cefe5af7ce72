package flare.metadata;

import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.TrustRule;
import flare.model.user.UserProfile;
import java.util.Optional;

/**
 * The commands for named policies, groups, key options, trust rules and users from identity providers. They all need
 * {@link FeatureLevel#IDENTITY}. A command that changes a user fails with NO_SUCH_USER if the user does not exist.
 *
 * <p>No user or group ever refers to a policy or group that does not exist. Otherwise, creating one with an old name
 * would grant permissions unexpectedly.
 */
public sealed interface IdentityCommand extends Command.Identity {

    /** Creates or replaces a named policy. Fails with LIMIT_EXCEEDED, or INVALID_ARGUMENT for a built-in name. */
    record PutPolicy(PolicyName name, Document document) implements IdentityCommand {}

    /** Fails with NO_SUCH_POLICY, or with IN_USE if the policy is attached to a user or group. */
    record RemovePolicy(PolicyName name) implements IdentityCommand {}

    /**
     * Attaches and detaches policies of a group. Fails with NO_SUCH_POLICY or LIMIT_EXCEEDED.
     *
     * @param create true to create the group if it does not exist, instead of failing with NO_SUCH_GROUP
     */
    record ChangeGroup(GroupName name, Change<PolicyName> policies, boolean create) implements IdentityCommand {}

    /** Fails with NO_SUCH_GROUP, or with IN_USE if the group has members. */
    record RemoveGroup(GroupName name) implements IdentityCommand {}

    /** Works like {@link Command.CreateUser}, and also attaches {@link PolicyName#OWN_KEYS}. */
    record CreateUserWithDefaults(UserProfile profile, Optional<AccessCredentials> key) implements IdentityCommand {}

    /** Changes a user's attached policies and groups. Fails with NO_SUCH_POLICY, NO_SUCH_GROUP or LIMIT_EXCEEDED. */
    record ChangeUser(CanonicalId user, Change<PolicyName> policies, Change<GroupName> groups)
            implements IdentityCommand {}

    /**
     * Stores an access key with its options. Fails with ACCESS_KEY_ALREADY_EXISTS, LIMIT_EXCEEDED, or INVALID_ARGUMENT
     * if the user comes from an identity provider and the key does not expire.
     */
    record PutKey(CanonicalId user, AccessCredentials key, KeyOptions options, KeyMode mode)
            implements IdentityCommand {}

    /**
     * Records a declaration as the source of the added grants, and deletes the records of the removed ones. The state
     * machine does not interpret the grants.
     */
    record RecordGrants(String declaration, Change<String> grants) implements IdentityCommand {

        public static final int MAX_GRANTS = 128;

        /** The maximum length of a declaration's name and of a grant. */
        public static final int MAX_LENGTH = 4096;
    }

    /** Adds and removes trust rules. Fails with LIMIT_EXCEEDED. */
    record ChangeTrustRules(CanonicalId user, Change<TrustRule> rules) implements IdentityCommand {}

    /**
     * Stores a session secret. The sender generates the secret, because applying a command must be deterministic.
     *
     * @param replace true to end the user's sessions. If false, an existing secret is kept.
     */
    record SetSessionSecret(CanonicalId user, SessionSecret secret, boolean replace) implements IdentityCommand {}

    /**
     * Creates or updates the user of an account at an identity provider. The login's policies and groups replace those
     * of the previous login, and those that an administrator attached remain. Fails with LIMIT_EXCEEDED. For a new
     * user, it also fails with USER_ALREADY_EXISTS, or with ACCESS_DENIED if none of the policies and groups exist,
     * or with PRECONDITION_FAILED if the account's user was removed after the token was issued. From
     * {@link FeatureLevel#REVOCATIONS}, a login without a source fails with UNAVAILABLE.
     *
     * @param secret the session secret for a new user
     */
    record LogInExternal(ExternalLogin login, SessionSecret secret) implements IdentityCommand {}

    /**
     * Sets or removes a group's {@link flare.model.user.GroupInfo#ldapDn}. Setting it creates the group if necessary. The
     * members do not change. Fails with LIMIT_EXCEEDED or NO_SUCH_GROUP.
     */
    record LinkGroup(GroupName name, Optional<String> ldapDn) implements IdentityCommand {}

    /**
     * Works like {@link LogInExternal} for a person from an LDAP directory. If the account becomes suspended, the secret
     * replaces the user's session secret, which ends all sessions.
     *
     * @param revision the revision that the user must have, or 0 if it must not exist. Otherwise, the command fails with
     *     PRECONDITION_FAILED.
     */
    record StoreDirectoryUser(LogInExternal login, long revision) implements IdentityCommand {}
}
