package flare.auth.iam;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.metadata.Query;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.setting.SettingCondition;
import flare.model.user.Change;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyHolders;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.UserName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Manages named policies and groups, and assigns them to users. Reads and errors work as in {@link UserService}. The
 * service does not parse policies, so callers must validate them.
 */
public final class PolicyService {

    private static final String DENY_ALL = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Action": ["s3:*", "flare:*"], "Resource": "*"}]}
            """;

    private final IdentityStore store;
    private final UserService users;
    private final Optional<SettingCondition> condition;

    PolicyService(IdentityStore store, UserService users, Optional<SettingCondition> condition) {
        this.store = store;
        this.users = users;
        this.condition = condition;
    }

    /** Returns a view whose changes of policies and groups fail with PRECONDITION_FAILED unless the condition holds. */
    public PolicyService when(Optional<SettingCondition> required) {
        return new PolicyService(store, users, required);
    }

    /** Creates or replaces a policy. Fails with LIMIT_EXCEEDED, or with INVALID_ARGUMENT for a built-in name. */
    public CompletionStage<Void> putPolicy(PolicyName name, byte[] document) {
        return submit(new IdentityCommand.PutPolicy(name, new Document(document)));
    }

    /** Fails with NO_SUCH_POLICY, or with IN_USE if the policy is attached to a user or group. */
    public CompletionStage<Void> removePolicy(PolicyName name) {
        return submit(new IdentityCommand.RemovePolicy(name));
    }

    /** Returns a stored policy. Built-in policies are not stored. */
    public CompletionStage<Optional<NamedPolicy>> findPolicy(PolicyName name) {
        return store.read(new Query.GetPolicy(name));
    }

    /** Lists stored policies by name, starting after {@code after}, which may be empty. A short page is the last. */
    public CompletionStage<List<NamedPolicy>> listPolicies(String after, int limit) {
        return store.read(new Query.ListPolicies(after, limit));
    }

    /** Returns the users and groups that a stored or built-in policy is attached to. */
    public CompletionStage<PolicyHolders> holders(PolicyName name) {
        return store.read(new Query.GetPolicyHolders(name));
    }

    /** Creates the group if necessary, and changes its policies. Fails with NO_SUCH_POLICY or LIMIT_EXCEEDED. */
    public CompletionStage<Void> putGroup(GroupName name, Change<PolicyName> policies) {
        return submit(new IdentityCommand.ChangeGroup(name, policies, true));
    }

    /** Works like {@link #putGroup}, but fails with NO_SUCH_GROUP if the group does not exist. */
    public CompletionStage<Void> changeGroup(GroupName name, Change<PolicyName> policies) {
        return submit(new IdentityCommand.ChangeGroup(name, policies, false));
    }

    /** Sets or removes a group's DN, and leaves its members unchanged. Setting the DN creates the group if necessary. */
    public CompletionStage<Void> linkGroup(GroupName name, Optional<String> ldapDn) {
        return submit(new IdentityCommand.LinkGroup(name, ldapDn));
    }

    /** MinIO denies every request of a disabled group's members, so disabling attaches a policy that does the same. */
    public CompletionStage<Void> enableGroup(GroupName name, boolean enabled) {
        List<PolicyName> mark = List.of(PolicyName.GROUP_DISABLED);
        return enabled
                ? changeGroup(name, Change.removing(mark))
                : users.importRecords()
                        .clearDisabled("group " + name)
                        .thenCompose(cleared ->
                                putPolicy(PolicyName.GROUP_DISABLED, DENY_ALL.getBytes(StandardCharsets.UTF_8)))
                        .thenCompose(stored -> changeGroup(name, Change.adding(mark)));
    }

    /** Fails with NO_SUCH_GROUP, or with IN_USE if the group has members. */
    public CompletionStage<Void> removeGroup(GroupName name) {
        return submit(new IdentityCommand.RemoveGroup(name));
    }

    public CompletionStage<Optional<GroupInfo>> findGroup(GroupName name) {
        return store.read(new Query.GetGroup(name));
    }

    /** Returns true if at least one of the policies or groups exists. Built-in policies always exist. */
    public CompletionStage<Boolean> containsAny(ProviderGrants grants) {
        return store.read(new Query.ContainsAnyGrant(grants));
    }

    public CompletionStage<List<GroupInfo>> listGroups() {
        return store.read(new Query.ListGroups());
    }

    /** Returns the members by name, or an empty list if the group does not exist. */
    public CompletionStage<List<UserName>> members(GroupName name) {
        return store.read(new Query.ListMembers(name));
    }

    /**
     * Changes a user's attached policies and groups atomically. Fails with NO_SUCH_USER or LIMIT_EXCEEDED, or with
     * NO_SUCH_POLICY or NO_SUCH_GROUP if a name to add does not exist.
     */
    public CompletionStage<Void> changeUser(CanonicalId user, Change<PolicyName> policies, Change<GroupName> groups) {
        IdentityCommand.ChangeUser change = new IdentityCommand.ChangeUser(user, policies, groups);
        return policies.remove().isEmpty() && groups.remove().isEmpty()
                ? store.submit(change)
                : users.revoke(user, change);
    }

    private CompletionStage<Void> submit(IdentityCommand command) {
        return store.submit(Command.Conditional.of(condition, command));
    }
}
