package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.IdentityCommand;
import flare.metadata.codec.IdentityCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.IdentityRows;
import flare.metadata.rows.Keys;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.GroupRow;
import flare.metadata.wire.OriginRow;
import flare.metadata.wire.PolicyRow;
import flare.metadata.wire.UserRow;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.Change;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Applies the commands that change named policies and groups, or assign them to users. */
final class PolicyCommands {

    static final HandlerTable<PolicyCommands> HANDLERS = new HandlerTable<PolicyCommands>()
            .on(IdentityCommand.PutPolicy.class, PolicyCommands::putPolicy)
            .on(IdentityCommand.RemovePolicy.class, PolicyCommands::removePolicy)
            .on(IdentityCommand.ChangeGroup.class, PolicyCommands::changeGroup)
            .on(IdentityCommand.LinkGroup.class, PolicyCommands::linkGroup)
            .on(IdentityCommand.RemoveGroup.class, PolicyCommands::removeGroup)
            .on(IdentityCommand.ChangeUser.class, PolicyCommands::changeUser)
            .on(IdentityCommand.RecordGrants.class, PolicyCommands::recordGrants);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final CountersRow.Builder counters;
    private final UserCommands users;

    PolicyCommands(ApplyContext entry, UserCommands users) {
        this.entry = entry;
        this.batch = entry.batch();
        this.counters = batch.counters();
        this.users = users;
    }

    Command.Done recordGrants(IdentityCommand.RecordGrants record) {
        record.grants()
                .remove()
                .forEach(grant -> batch.delete(Family.IDENTITY, Keys.name(IdentityRows.DECLARED + grant)));
        record.grants()
                .add()
                .forEach(grant -> batch.put(
                        Family.IDENTITY, Keys.name(IdentityRows.DECLARED + grant), Keys.name(record.declaration())));
        return new Command.Done();
    }

    Command.Done putPolicy(IdentityCommand.PutPolicy put) {
        byte[] key = IdentityRows.policy(put.name().value());
        PolicyRow old = batch.read(Family.IDENTITY, key, PolicyRow.parser());
        if (old == null) {
            requireBelowLimit(counters.getPolicies(), NamedPolicy.MAX_POLICIES, "named policies");
            counters.setPolicies(counters.getPolicies() + 1);
        }
        PolicyRow row = PolicyRow.newBuilder()
                .setDocument(ByteString.copyFrom(put.document().bytes()))
                .setCreatedMillis(old == null ? entry.nowMillis() : old.getCreatedMillis())
                .setUpdatedMillis(entry.nowMillis())
                .build();
        batch.put(Family.IDENTITY, key, row);
        return raisePolicyVersion();
    }

    Command.Done removePolicy(IdentityCommand.RemovePolicy remove) {
        String name = remove.name().value();
        requirePolicy(remove.name());
        requireUnused(
                IdentityRows.usersWith(name),
                user -> "Policy " + name + " is attached to user " + user + ". Detach it first.");
        requireUnused(
                IdentityRows.groupsWith(name),
                group -> "Policy " + name + " is attached to group " + group + ". Detach it first.");
        batch.delete(Family.IDENTITY, IdentityRows.policy(name));
        counters.setPolicies(counters.getPolicies() - 1);
        return raisePolicyVersion();
    }

    Command.Done changeGroup(IdentityCommand.ChangeGroup change) {
        String name = change.name().value();
        if (!change.create()) {
            requireGroup(change.name());
        }
        GroupRow stored = batch.read(Family.IDENTITY, IdentityRows.group(name), GroupRow.parser());
        GroupRow before = stored != null
                ? stored
                : GroupRow.newBuilder().setCreatedMillis(entry.nowMillis()).build();
        change.policies().add().forEach(this::requirePolicy);
        Set<String> policies = changed(before.getPoliciesList(), change.policies());
        requireAtMost("Group " + name, policies, GroupInfo.MAX_POLICIES, "policies");
        if (stored == null) {
            requireBelowLimit(counters.getGroups(), GroupInfo.MAX_GROUPS, "groups");
            counters.setGroups(counters.getGroups() + 1);
        }
        GroupRow after = before.toBuilder()
                .clearPolicies()
                .addAllPolicies(policies)
                .setUpdatedMillis(entry.nowMillis())
                .build();
        IdentityRows.reindex(batch, IdentityRows.indexOf(name, before), IdentityRows.indexOf(name, after), Keys.FIRST);
        batch.put(Family.IDENTITY, IdentityRows.group(name), after);
        return raisePolicyVersion();
    }

    Command.Done linkGroup(IdentityCommand.LinkGroup link) {
        Command.Done done = changeGroup(new IdentityCommand.ChangeGroup(
                link.name(), Change.none(), link.ldapDn().isPresent()));
        GroupRow.Builder group = requireGroup(link.name()).toBuilder().clearLdapDn();
        link.ldapDn().ifPresent(group::setLdapDn);
        batch.put(Family.IDENTITY, IdentityRows.group(link.name().value()), group.build());
        return done;
    }

    Command.Done removeGroup(IdentityCommand.RemoveGroup remove) {
        String name = remove.name().value();
        GroupRow group = requireGroup(remove.name());
        requireUnused(
                IdentityRows.membersOf(name),
                user -> "Group " + name + " has the member " + user + ". "
                        + (group.hasLdapDn()
                                ? "Run 'flare group unlink " + name + "' first."
                                : "Remove all members first."));
        IdentityRows.reindex(batch, IdentityRows.indexOf(name, group), Set.of(), Keys.FIRST);
        batch.delete(Family.IDENTITY, IdentityRows.group(name));
        counters.setGroups(counters.getGroups() - 1);
        return raisePolicyVersion();
    }

    Command.Done changeUser(IdentityCommand.ChangeUser change) {
        UserRow.Builder user = users.get(change.user());
        change.policies().add().forEach(this::requirePolicy);
        change.groups().add().forEach(this::requireGroup);
        assign(
                user,
                changed(user.getAttachedPoliciesList(), change.policies()),
                changed(user.getGroupsList(), change.groups()));
        if (user.hasOrigin()) {
            // What an administrator attaches no longer depends on the provider, so the next login does not remove it.
            OriginRow origin = user.getOrigin();
            user.getOriginBuilder()
                    .clearPolicies()
                    .addAllPolicies(untouched(origin.getPoliciesList(), change.policies()))
                    .clearGroups()
                    .addAllGroups(untouched(origin.getGroupsList(), change.groups()));
        }
        if (!change.policies().remove().isEmpty() || !change.groups().remove().isEmpty()) {
            users.recordWithdrawal(user);
        }
        return users.save(user);
    }

    static void assign(UserRow.Builder user, Set<String> policies, Set<String> groups) {
        String subject = "User " + user.getProfile().getName();
        requireAtMost(subject, policies, UserInfo.MAX_ATTACHED_POLICIES, "attached policies");
        requireAtMost(subject, groups, UserInfo.MAX_GROUPS, "groups");
        user.clearAttachedPolicies()
                .addAllAttachedPolicies(policies)
                .clearGroups()
                .addAllGroups(groups);
    }

    static Set<String> changed(Collection<String> names, Change<?> change) {
        Set<String> changed = without(names, change.remove());
        changed.addAll(IdentityCodec.encodeNames(change.add()));
        return changed;
    }

    private static Set<String> untouched(Collection<String> names, Change<?> change) {
        return without(without(names, change.add()), change.remove());
    }

    static Set<String> without(Collection<String> names, Collection<?> removed) {
        Set<String> remaining = new TreeSet<>(names);
        IdentityCodec.encodeNames(removed).forEach(remaining::remove);
        return remaining;
    }

    private void requirePolicy(PolicyName name) {
        ApplyContext.require(
                IdentityRows.hasPolicy(batch, name),
                Fault.NO_SUCH_POLICY,
                () -> "Policy '" + name + "' does not exist");
    }

    private GroupRow requireGroup(GroupName name) {
        GroupRow group = batch.read(Family.IDENTITY, IdentityRows.group(name.value()), GroupRow.parser());
        if (group == null) {
            throw new FlareException(Fault.NO_SUCH_GROUP, "Group '" + name + "' does not exist");
        }
        return group;
    }

    private void requireUnused(String index, Function<String, String> message) {
        List<String> first = IdentityRows.names(batch, index, 1);
        ApplyContext.require(first.isEmpty(), Fault.IN_USE, () -> message.apply(first.get(0)));
    }

    private static void requireBelowLimit(long count, int limit, String kind) {
        ApplyContext.require(
                count < limit,
                Fault.LIMIT_EXCEEDED,
                () -> "The limit of " + limit + " " + kind + " has been reached. Remove one first.");
    }

    private static void requireAtMost(String subject, Set<String> names, int limit, String kind) {
        ApplyContext.require(
                names.size() <= limit,
                Fault.LIMIT_EXCEEDED,
                () -> subject + " would have " + names.size() + " " + kind + ", but the limit is " + limit);
    }

    /** Invalidates the policies that API processes have cached. */
    private Command.Done raisePolicyVersion() {
        counters.setPolicyVersion(counters.getPolicyVersion() + 1);
        return new Command.Done();
    }
}
