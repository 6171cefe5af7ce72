package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HandlerTable;
import flare.metadata.IdentityCommand;
import flare.metadata.codec.IdentityCodec;
import flare.metadata.codec.UserCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.IdentityRows;
import flare.metadata.rows.Keys;
import flare.metadata.wire.ExternalIdentityValue;
import flare.metadata.wire.KeyPairValue;
import flare.metadata.wire.OriginRow;
import flare.metadata.wire.UserKeyRow;
import flare.metadata.wire.UserPolicyRow;
import flare.metadata.wire.UserRow;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.AccessCredentials;
import flare.model.user.AccessKeyText;
import flare.model.user.DirectoryAccount;
import flare.model.user.ExternalIdentity;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserProfile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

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
            .on(Command.SetUserPolicy.class, UserCommands::setPolicy)
            .on(IdentityCommand.CreateUserWithDefaults.class, UserCommands::createWithDefaults)
            .on(IdentityCommand.PutKey.class, UserCommands::putKey)
            .on(IdentityCommand.ChangeTrustRules.class, UserCommands::changeTrustRules)
            .on(IdentityCommand.SetSessionSecret.class, UserCommands::setSessionSecret);

    static final int MAX_USERS = 10_000;

    private final ApplyContext entry;
    private final EntryBatch batch;

    UserCommands(ApplyContext entry) {
        this.entry = entry;
        this.batch = entry.batch();
    }

    Command.Done create(Command.CreateUser create) {
        return save(register(create.profile(), create.key()));
    }

    Command.Done createWithDefaults(IdentityCommand.CreateUserWithDefaults create) {
        return save(register(create.profile(), create.key()).addAttachedPolicies(PolicyName.OWN_KEYS.value()));
    }

    /** Reserves the name and access key of a new user, and returns the row, which the caller must save. */
    UserRow.Builder register(UserProfile profile, Optional<AccessCredentials> key) {
        String id = profile.id().value();
        byte[] name = Keys.name(profile.name().value());
        ApplyContext.require(
                batch.get(Family.USER, Keys.name(id)) == null,
                Fault.USER_ALREADY_EXISTS,
                () -> "A user with canonical id " + id + " already exists");
        ApplyContext.require(
                batch.get(Family.USER_NAME, name) == null,
                Fault.USER_ALREADY_EXISTS,
                () -> "The user " + profile.name() + " already exists");
        ApplyContext.require(
                batch.counters().getUsers() < MAX_USERS,
                Fault.LIMIT_EXCEEDED,
                () -> "The limit of " + MAX_USERS + " users has been reached. Remove a user first.");
        key.ifPresent(this::requireUnused);
        UserRow.Builder user =
                UserRow.newBuilder().setProfile(UserCodec.encode(profile)).setCreatedMillis(entry.nowMillis());
        key.ifPresent(first -> add(user, first));
        batch.put(Family.USER_NAME, name, Keys.name(id));
        batch.counters().setUsers(batch.counters().getUsers() + 1);
        return user;
    }

    Command.Done remove(Command.RemoveUser remove) {
        UserRow.Builder user = get(remove.user());
        user.getKeysList()
                .forEach(key ->
                        batch.delete(Family.ACCESS_KEY, Keys.name(key.getPair().getAccessKey())));
        IdentityRows.reindex(batch, IdentityRows.indexOf(user.build()), Set.of(), Keys.FIRST);
        batch.delete(Family.USER_NAME, Keys.name(user.getProfile().getName()));
        batch.delete(Family.USER, Keys.name(remove.user().value()));
        batch.counters().setUsers(batch.counters().getUsers() - 1);
        if (entry.hasLevel(FeatureLevel.REVOCATIONS)) {
            recordRemoval(user);
        }
        return new Command.Done();
    }

    /** Reserves a name that a login at a provider could claim, because bucket policies may still grant access to it. */
    private void recordRemoval(UserRow.Builder user) {
        String name = user.getProfile().getName();
        if (user.hasOrigin()) {
            recordWithdrawal(user);
            ExternalIdentityValue identity = user.getOrigin().getIdentity();
            byte[] account = IdentityRows.removedOrigin(identity.getProvider(), identity.getSubject());
            OriginRow removal = OriginRow.newBuilder()
                    .setWithdrawnMillis(user.getOrigin().getWithdrawnMillis())
                    .build();
            batch.put(Family.IDENTITY, account, removal);
            batch.put(Family.IDENTITY, IdentityRows.removedName(name), account);
        } else if (name.contains("@") || entry.hasLevel(FeatureLevel.LDAP)) {
            batch.put(Family.IDENTITY, IdentityRows.removedName(name), Keys.FIRST);
        }
    }

    /** Keeps the tokens that the user's provider has issued so far from restoring what an administrator withdraws. */
    void recordWithdrawal(UserRow.Builder user) {
        if (user.hasOrigin() && entry.hasLevel(FeatureLevel.REVOCATIONS)) {
            // The provider's clock may be ahead.
            long issuedMillis =
                    IdentityCodec.decode(user.getOrigin().getIdentity()).issuedMillis();
            user.getOriginBuilder().setWithdrawnMillis(Math.max(revocationMillis(), issuedMillis));
        }
    }

    /** Returns the latest issue time that a provider can have given to a token so far. */
    private long revocationMillis() {
        return entry.nowMillis()
                + (entry.hasLevel(FeatureLevel.SKEWED_REVOCATIONS)
                        ? ExternalIdentity.MAX_CLOCK_SKEW_SECONDS * 1000L
                        : 0);
    }

    Command.Done enable(Command.EnableUser enable) {
        return save(get(enable.user()).setDisabled(!enable.enabled()));
    }

    Command.Done addKey(Command.AddUserKey add) {
        UserRow.Builder user = get(add.user());
        requireExpiryIfExternal(user, false);
        addWithinLimit(user, add.key());
        return save(user);
    }

    Command.Done declareKey(Command.DeclareUserKey declare) {
        UserRow.Builder user = get(declare.user());
        String accessKey = declare.key().accessKey();
        if (!hasKey(user, accessKey)) {
            requireExpiryIfExternal(user, false);
            addWithinLimit(user, declare.key());
        }
        setSecret(user, declare.key()).setDeclared(true);
        return save(user);
    }

    Command.Done putKey(IdentityCommand.PutKey put) {
        UserRow.Builder user = get(put.user());
        String accessKey = put.key().accessKey();
        KeyOptions options = put.options();
        requireExpiryIfExternal(user, options.expires().isPresent());
        if (put.mode() == KeyMode.ADD || !hasKey(user, accessKey)) {
            addWithinLimit(user, put.key());
        }
        UserKeyRow.Builder key = setSecret(user, put.key());
        key.setDeclared(key.getDeclared() || put.mode() == KeyMode.DECLARE)
                .setLimited(options.limit().isPresent())
                .clearName()
                .clearExpiresMillis();
        options.name().ifPresent(key::setName);
        options.expires().ifPresent(time -> key.setExpiresMillis(time.toEpochMilli()));
        batch.put(
                Family.ACCESS_KEY,
                Keys.name(accessKey),
                IdentityRows.accessKeyRow(put.user().value(), options.limit()));
        return save(user);
    }

    /**
     * Stores the secret of an existing key. A changed secret renews the creation time and the serial number. Session and
     * login tokens depend on those, so they stay invalid if the old secret is set again.
     */
    private UserKeyRow.Builder setSecret(UserRow.Builder user, AccessCredentials credentials) {
        UserKeyRow.Builder key = user.getKeysBuilder(indexOf(user, credentials.accessKey()));
        KeyPairValue pair = UserCodec.encode(credentials);
        if (!pair.equals(key.getPair()) && entry.hasLevel(FeatureLevel.REVOCATIONS)) {
            key.setCreatedMillis(Math.max(entry.nowMillis(), key.getCreatedMillis() + 1))
                    .setSerial(entry.version());
        }
        return key.setPair(pair);
    }

    /** Flare does not learn when an OpenID Connect provider removes an account, so the keys of such a user must expire. */
    private static void requireExpiryIfExternal(UserRow.Builder user, boolean expires) {
        ApplyContext.require(
                expires
                        || !user.hasOrigin()
                        || user.getOrigin().getIdentity().getProvider().equals(DirectoryAccount.PROVIDER),
                Fault.INVALID_ARGUMENT,
                () -> "User " + user.getProfile().getName() + " comes from an identity provider, so each access key"
                        + " must have an expiry");
    }

    private static boolean hasKey(UserRow.Builder user, String accessKey) {
        return user.getKeysList().stream()
                .anyMatch(key -> key.getPair().getAccessKey().equals(accessKey));
    }

    private void addWithinLimit(UserRow.Builder user, AccessCredentials key) {
        requireUnused(key);
        // Peers that run an older version must reach the same result, so the higher limit depends on the level.
        int limit = entry.hasLevel(FeatureLevel.IDENTITY) ? UserInfo.MAX_KEYS : UserInfo.LEGACY_MAX_KEYS;
        ApplyContext.require(
                user.getKeysCount() < limit,
                Fault.LIMIT_EXCEEDED,
                () -> "User " + user.getProfile().getName() + " has " + limit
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
        UserKeyRow.Builder key = user.getKeysBuilder(indexOf(user, enable.accessKey()));
        if (key.getDisabled() && enable.enabled() && entry.hasLevel(FeatureLevel.RENEWED_KEYS)) {
            // Session and login tokens depend on these values.
            key.setCreatedMillis(key.getCreatedMillis() + 1).setSerial(entry.version());
        }
        key.setDisabled(!enable.enabled());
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

    Command.Done changeTrustRules(IdentityCommand.ChangeTrustRules change) {
        UserRow.Builder user = get(change.user());
        Set<TrustRule> rules = change.rules()
                .applyTo(user.getTrustRulesList().stream()
                        .map(IdentityCodec::decode)
                        .toList());
        ApplyContext.require(
                rules.size() <= UserInfo.MAX_TRUST_RULES,
                Fault.LIMIT_EXCEEDED,
                () -> "User " + user.getProfile().getName() + " would have " + rules.size()
                        + " trust rules, but the limit is " + UserInfo.MAX_TRUST_RULES);
        user.clearTrustRules();
        rules.forEach(rule -> user.addTrustRules(IdentityCodec.encode(rule)));
        return save(user);
    }

    Command.Done setSessionSecret(IdentityCommand.SetSessionSecret set) {
        UserRow.Builder user = get(set.user());
        if (set.replace()) {
            user.setSessionGeneration(user.getSessionGeneration() + 1);
            recordWithdrawal(user);
            if (entry.hasLevel(FeatureLevel.REVOCATIONS)) {
                user.setSessionsEndedMillis(
                        Math.max(revocationMillis(), user.getOrigin().getWithdrawnMillis()));
            }
        } else if (!user.getSessionSecret().isEmpty()) {
            return new Command.Done();
        }
        return save(user.setSessionSecret(ByteString.copyFrom(set.secret().bytes())));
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
                .setSerial(entry.hasLevel(FeatureLevel.REVOCATIONS) ? entry.version() : 0)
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
                Fault.NO_SUCH_ACCESS_KEY,
                "User " + user.getProfile().getName() + " has no access key " + AccessKeyText.redact(accessKey));
    }

    UserRow.Builder get(CanonicalId id) {
        byte[] row = batch.get(Family.USER, Keys.name(id.value()));
        if (row == null) {
            throw new FlareException(Fault.NO_SUCH_USER, "No user has the canonical id " + id);
        }
        return EntryBatch.parse(Family.USER, row, UserRow.parser()).toBuilder();
    }

    /** Stores the user under a new revision, and updates the indexes of its policies, groups and origin. */
    Command.Done save(UserRow.Builder user) {
        byte[] id = Keys.name(user.getProfile().getId());
        UserRow before = batch.read(Family.USER, id, UserRow.parser());
        UserRow after = user.setRevision(entry.version()).build();
        IdentityRows.reindex(
                batch, before == null ? Set.of() : IdentityRows.indexOf(before), IdentityRows.indexOf(after), id);
        batch.put(Family.USER, id, after);
        return new Command.Done();
    }
}
