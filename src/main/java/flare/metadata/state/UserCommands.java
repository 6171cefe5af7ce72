package flare.metadata.state;

import com.google.protobuf.ByteString;
import flare.metadata.Command;
import flare.metadata.codec.UserCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.UserKeyRow;
import flare.metadata.wire.UserPolicyRow;
import flare.metadata.wire.UserRow;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Applies commands for users and their keys and policies. Index rows keep names and access keys unique. */
final class UserCommands {

    static final HandlerTable<UserCommands> HANDLERS = new HandlerTable<UserCommands>()
            .on(Command.CreateUser.class, UserCommands::create)
            .on(Command.RemoveUser.class, UserCommands::remove)
            .on(Command.EnableUser.class, UserCommands::enable)
            .on(Command.AddUserKey.class, UserCommands::addKey)
            .on(Command.DeclareUserKey.class, UserCommands::declareKey)
            .on(Command.RemoveUserKey.class, UserCommands::removeKey)
            .on(Command.EnableUserKey.class, UserCommands::enableKey)
            .on(Command.SetUserPolicy.class, UserCommands::setPolicy);

    static final int MAX_USERS = 10_000;

    private final ApplyContext entry;
    private final EntryBatch batch;

    UserCommands(ApplyContext entry) {
        this.entry = entry;
        this.batch = entry.batch();
    }

    Command.Done create(Command.CreateUser create) {
        String id = create.profile().id().value();
        byte[] name = Keys.name(create.profile().name().value());
        ApplyContext.require(
                batch.get(Family.USER, Keys.name(id)) == null,
                Fault.USER_ALREADY_EXISTS,
                () -> "A user with canonical id " + id + " already exists");
        ApplyContext.require(
                batch.get(Family.USER_NAME, name) == null,
                Fault.USER_ALREADY_EXISTS,
                () -> "The user " + create.profile().name() + " already exists");
        ApplyContext.require(
                batch.counters().getUsers() < MAX_USERS,
                Fault.LIMIT_EXCEEDED,
                () -> "The limit of " + MAX_USERS + " users has been reached. Remove a user first.");
        create.key().ifPresent(this::requireUnused);
        UserRow.Builder user = UserRow.newBuilder()
                .setProfile(UserCodec.encode(create.profile()))
                .setCreatedMillis(entry.nowMillis());
        create.key().ifPresent(key -> add(user, key));
        batch.put(Family.USER_NAME, name, Keys.name(id));
        batch.counters().setUsers(batch.counters().getUsers() + 1);
        return save(user);
    }

    Command.Done remove(Command.RemoveUser remove) {
        UserRow.Builder user = get(remove.user());
        user.getKeysList()
                .forEach(key ->
                        batch.delete(Family.ACCESS_KEY, Keys.name(key.getPair().getAccessKey())));
        batch.delete(Family.USER_NAME, Keys.name(user.getProfile().getName()));
        batch.delete(Family.USER, Keys.name(remove.user().value()));
        batch.counters().setUsers(batch.counters().getUsers() - 1);
        return new Command.Done();
    }

    Command.Done enable(Command.EnableUser enable) {
        return save(get(enable.user()).setDisabled(!enable.enabled()));
    }

    Command.Done addKey(Command.AddUserKey add) {
        UserRow.Builder user = get(add.user());
        addWithinLimit(user, add.key());
        return save(user);
    }

    Command.Done declareKey(Command.DeclareUserKey declare) {
        UserRow.Builder user = get(declare.user());
        String accessKey = declare.key().accessKey();
        if (user.getKeysList().stream()
                .noneMatch(key -> key.getPair().getAccessKey().equals(accessKey))) {
            addWithinLimit(user, declare.key());
        }
        user.getKeysBuilder(indexOf(user, accessKey))
                .setPair(UserCodec.encode(declare.key()))
                .setDeclared(true);
        return save(user);
    }

    private void addWithinLimit(UserRow.Builder user, AccessCredentials key) {
        requireUnused(key);
        ApplyContext.require(
                user.getKeysCount() < UserInfo.MAX_KEYS,
                Fault.LIMIT_EXCEEDED,
                () -> "User " + user.getProfile().getName() + " has " + UserInfo.MAX_KEYS
                        + " access keys, which is the limit. Remove one first.");
        add(user, key);
    }

    Command.Done removeKey(Command.RemoveUserKey remove) {
        UserRow.Builder user = get(remove.user());
        user.removeKeys(indexOf(user, remove.accessKey()));
        batch.delete(Family.ACCESS_KEY, Keys.name(remove.accessKey()));
        return save(user);
    }

    Command.Done enableKey(Command.EnableUserKey enable) {
        UserRow.Builder user = get(enable.user());
        user.getKeysBuilder(indexOf(user, enable.accessKey())).setDisabled(!enable.enabled());
        return save(user);
    }

    Command.Done setPolicy(Command.SetUserPolicy set) {
        UserRow.Builder user = get(set.user());
        List<UserPolicyRow> policies = new ArrayList<>(user.getPoliciesList());
        boolean had = policies.removeIf(named(set.name()));
        ApplyContext.require(
                had || set.document().isPresent(),
                Fault.NO_SUCH_USER_POLICY,
                () -> "User " + user.getProfile().getName() + " has no policy " + set.name());
        set.document()
                .ifPresent(document -> policies.add(UserPolicyRow.newBuilder()
                        .setName(set.name().value())
                        .setDocument(ByteString.copyFrom(document.bytes()))
                        .build()));
        ApplyContext.require(
                policies.size() <= UserInfo.MAX_POLICIES,
                Fault.LIMIT_EXCEEDED,
                () -> "User " + user.getProfile().getName() + " has " + UserInfo.MAX_POLICIES
                        + " policies, which is the limit. Remove one first.");
        int bytes = policies.stream()
                .mapToInt(policy -> policy.getDocument().size())
                .sum();
        ApplyContext.require(
                bytes <= UserInfo.MAX_ALL_POLICY_BYTES,
                Fault.LIMIT_EXCEEDED,
                () -> "The policies of user " + user.getProfile().getName() + " would total " + bytes
                        + " bytes, but the limit is " + UserInfo.MAX_ALL_POLICY_BYTES);
        policies.sort(Comparator.comparing(UserPolicyRow::getName));
        return save(user.clearPolicies().addAllPolicies(policies));
    }

    private static Predicate<UserPolicyRow> named(PolicyName name) {
        return policy -> policy.getName().equals(name.value());
    }

    private void requireUnused(AccessCredentials key) {
        ApplyContext.require(
                batch.get(Family.ACCESS_KEY, Keys.name(key.accessKey())) == null,
                Fault.ACCESS_KEY_ALREADY_EXISTS,
                () -> "The access key " + key.accessKey() + " already exists");
    }

    private void add(UserRow.Builder user, AccessCredentials key) {
        List<UserKeyRow> keys = new ArrayList<>(user.getKeysList());
        keys.add(UserKeyRow.newBuilder()
                .setPair(UserCodec.encode(key))
                .setCreatedMillis(entry.nowMillis())
                .build());
        keys.sort(Comparator.comparing(row -> row.getPair().getAccessKey()));
        user.clearKeys().addAllKeys(keys);
        batch.put(
                Family.ACCESS_KEY,
                Keys.name(key.accessKey()),
                Keys.name(user.getProfile().getId()));
    }

    private static int indexOf(UserRow.Builder user, String accessKey) {
        for (int index = 0; index < user.getKeysCount(); index++) {
            if (user.getKeys(index).getPair().getAccessKey().equals(accessKey)) {
                return index;
            }
        }
        throw new FlareException(
                Fault.NO_SUCH_ACCESS_KEY, "User " + user.getProfile().getName() + " has no access key " + accessKey);
    }

    private UserRow.Builder get(CanonicalId id) {
        byte[] row = batch.get(Family.USER, Keys.name(id.value()));
        if (row == null) {
            throw new FlareException(Fault.NO_SUCH_USER, "No user has the canonical id " + id);
        }
        return EntryBatch.parse(Family.USER, row, UserRow.parser()).toBuilder();
    }

    private Command.Done save(UserRow.Builder user) {
        batch.put(
                Family.USER,
                Keys.name(user.getProfile().getId()),
                user.setRevision(entry.version()).build());
        return new Command.Done();
    }
}
