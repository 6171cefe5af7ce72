package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.metadata.Query;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The model's users. It has no indexes, so every lookup scans all users. */
final class ModelUsers {

    private final TreeMap<CanonicalId, ModelUser> all = new TreeMap<>();
    private final ModelPolicies shared = new ModelPolicies(all.values());

    private final TreeMap<String, String> declaredGrants = new TreeMap<>();
    private final Map<UserName, ModelUser> removedByName = new HashMap<>();
    private final Map<List<String>, Long> removalMillisByAccount = new HashMap<>();

    /** The serial number for keys that the current command adds. It is 0 below feature level 12. */
    private long serial;

    private boolean renewsKeys;

    Command.Done execute(Command<?> command, long version, Instant now, int level) {
        if (command instanceof IdentityCommand.StoreDirectoryUser store) {
            return storeDirectoryUser(store, version, now, level);
        }
        serial = level >= 12 ? version : 0;
        renewsKeys = level >= 13;
        long revoked = now.toEpochMilli() + (level >= 13 ? 60_000 : 0);
        if (level >= 12 && command instanceof IdentityCommand.LogInExternal logIn) {
            ModelEntry.require(logIn.login().source() != ExternalLogin.Source.UNKNOWN, Fault.UNAVAILABLE, "no source");
        }
        if (command instanceof IdentityCommand.RecordGrants record) {
            declaredGrants.keySet().removeAll(record.grants().remove());
            record.grants().add().forEach(grant -> declaredGrants.put(grant, record.declaration()));
        } else if (command instanceof Command.RemoveUser remove) {
            ModelUser user = get(remove.user());
            all.remove(remove.user());
            if (level >= 12
                    && (user.origin.isPresent()
                            || level >= 13
                            || user.profile.name().value().contains("@"))) {
                removedByName.put(user.profile.name(), user);
                user.origin.ifPresent(
                        origin -> removalMillisByAccount.put(account(origin), Math.max(revoked, user.issuedMillis())));
            }
        } else if (!shared.execute(command, now) && !keepsSecret(command) && !isOlderToken(command)) {
            ModelUser user =
                    command instanceof IdentityCommand identity ? changeIdentity(identity, now) : change(command, now);
            ModelEntry.require(
                    user.keys.size() <= (level >= 9 ? 100 : 16)
                            && user.policies.size() <= UserInfo.MAX_POLICIES
                            && user.policies.values().stream()
                                            .mapToInt(Document::size)
                                            .sum()
                                    <= UserInfo.MAX_ALL_POLICY_BYTES
                            && user.attached.size() <= UserInfo.MAX_ATTACHED_POLICIES
                            && user.groups.size() <= UserInfo.MAX_GROUPS
                            && user.trustRules.size() <= UserInfo.MAX_TRUST_RULES,
                    Fault.LIMIT_EXCEEDED,
                    "user");
            if (level >= 12 && withdraws(command)) {
                user.withdrawnMillis = Math.max(revoked, user.issuedMillis());
                if (command instanceof IdentityCommand.SetSessionSecret) {
                    user.sessionsEndedMillis = user.withdrawnMillis;
                }
            }
            user.revision = version;
            all.put(user.profile.id(), user);
        }
        return new Command.Done();
    }

    private Command.Done storeDirectoryUser(
            IdentityCommand.StoreDirectoryUser store, long version, Instant now, int level) {
        ExternalIdentity identity = store.login().login().identity();
        Optional<UserInfo> before = findUser(user -> user.comesFrom(identity.provider(), identity.subject()))
                .map(ModelUser::info);
        ModelEntry.require(
                before.map(UserInfo::revision).orElse(0L) == store.revision(), Fault.PRECONDITION_FAILED, "revision");
        execute(store.login(), version, now, level);
        before.filter(user -> user.origin().orElseThrow().suspension().isEmpty()
                        && identity.suspension().isPresent())
                .ifPresent(user -> execute(
                        new IdentityCommand.SetSessionSecret(
                                user.id(), store.login().secret(), true),
                        version,
                        now,
                        level));
        return new Command.Done();
    }

    private static List<String> account(ExternalIdentity identity) {
        return List.of(identity.provider(), identity.subject());
    }

    private static boolean withdraws(Command<?> command) {
        return command instanceof IdentityCommand.ChangeUser change
                ? change.policies().remove().size() + change.groups().remove().size() > 0
                : command instanceof IdentityCommand.SetSessionSecret set && set.replace();
    }

    private boolean isOlderToken(Command<?> command) {
        if (!(command instanceof IdentityCommand.LogInExternal logIn)
                || !logIn.login().source().mayBeOutdated()) {
            return false;
        }
        ExternalIdentity identity = logIn.login().identity();
        return findUser(user -> user.comesFrom(identity.provider(), identity.subject())
                        && user.issuedMillis() > identity.issuedMillis())
                .isPresent();
    }

    private boolean keepsSecret(Command<?> command) {
        return command instanceof IdentityCommand.SetSessionSecret set
                && !set.replace()
                && get(set.user()).sessionSecret.isPresent();
    }

    private ModelUser change(Command<?> command, Instant now) {
        ModelUser user;
        switch (command) {
            case Command.CreateUser create -> user = create(create.profile(), create.key(), now);
            case Command.EnableUser enable -> {
                user = get(enable.user());
                user.enabled = enable.enabled();
            }
            case Command.AddUserKey add -> {
                user = get(add.user());
                putKey(user, add.key(), KeyOptions.NONE, KeyMode.ADD, now);
            }
            case Command.DeclareUserKey declare -> {
                user = get(declare.user());
                UserKey old = user.keys.get(declare.key().accessKey());
                KeyOptions kept = old == null
                        ? KeyOptions.NONE
                        : new KeyOptions(
                                old.name(), old.expires(), Optional.ofNullable(user.limits.get(old.accessKey())));
                putKey(user, declare.key(), kept, KeyMode.DECLARE, now);
            }
            case Command.RemoveUserKey remove -> {
                user = get(remove.user());
                key(user, remove.accessKey());
                user.keys.remove(remove.accessKey());
                user.limits.remove(remove.accessKey());
            }
            case Command.EnableUserKey enable -> {
                user = get(enable.user());
                UserKey old = key(user, enable.accessKey());
                boolean renewed = renewsKeys && enable.enabled() && !old.enabled();
                user.keys.put(
                        old.accessKey(),
                        new UserKey(
                                old.credentials(),
                                old.created().plusMillis(renewed ? 1 : 0),
                                enable.enabled(),
                                old.declared(),
                                old.name(),
                                old.expires(),
                                old.limited(),
                                renewed ? serial : old.serial()));
            }
            default -> {
                Command.SetUserPolicy set = (Command.SetUserPolicy) command;
                user = get(set.user());
                boolean had = user.policies.remove(set.name()) != null;
                ModelEntry.require(had || set.document().isPresent(), Fault.NO_SUCH_USER_POLICY, "policy");
                set.document().ifPresent(document -> user.policies.put(set.name(), document));
            }
        }
        return user;
    }

    private ModelUser changeIdentity(IdentityCommand command, Instant now) {
        ModelUser user;
        switch (command) {
            case IdentityCommand.CreateUserWithDefaults create -> {
                user = create(create.profile(), create.key(), now);
                user.attached.put(PolicyName.OWN_KEYS, false);
            }
            case IdentityCommand.ChangeUser change -> {
                user = get(change.user());
                change.policies().add().forEach(shared::require);
                change.groups().add().forEach(shared::require);
                assign(user.attached, change.policies());
                assign(user.groups, change.groups());
            }
            case IdentityCommand.PutKey put -> {
                user = get(put.user());
                putKey(user, put.key(), put.options(), put.mode(), now);
            }
            case IdentityCommand.ChangeTrustRules change -> {
                user = get(change.user());
                user.trustRules.removeAll(change.rules().remove());
                change.rules().add().stream()
                        .filter(rule -> !user.trustRules.contains(rule))
                        .forEach(user.trustRules::add);
            }
            case IdentityCommand.SetSessionSecret set -> {
                user = get(set.user());
                user.sessionSecret = Optional.of(set.secret());
                user.sessionGeneration += set.replace() ? 1 : 0;
            }
            default -> user = logIn((IdentityCommand.LogInExternal) command, now);
        }
        return user;
    }

    private static <T> void assign(Map<T, Boolean> names, Change<T> change) {
        change.remove().forEach(names::remove);
        change.add().forEach(name -> names.put(name, false));
    }

    private ModelUser logIn(IdentityCommand.LogInExternal command, Instant now) {
        ExternalLogin login = command.login();
        List<PolicyName> policies = login.policies().stream()
                .filter(name -> shared.has(name) && !name.equals(PolicyName.OWN_KEYS))
                .toList();
        List<GroupName> groups = login.groups().stream().filter(shared::has).toList();
        ModelUser user = findUser(known -> known.comesFrom(
                        login.identity().provider(), login.identity().subject()))
                .map(ModelUser::copy)
                .orElse(null);
        ExternalIdentity identity = login.identity();
        long issued = identity.issuedMillis();
        long withdrawn =
                user == null ? removalMillisByAccount.getOrDefault(account(identity), 0L) : user.withdrawnMillis;
        boolean mayAdd = !login.source().mayBeOutdated()
                || (login.source() == ExternalLogin.Source.TOKEN ? issued > withdrawn : issued + withdrawn == 0);
        if (user == null) {
            ModelEntry.require(!policies.isEmpty() || !groups.isEmpty(), Fault.ACCESS_DENIED, "no permissions");
            ModelEntry.require(mayAdd, Fault.PRECONDITION_FAILED, "removed");
            ModelUser former = removedByName.get(login.profile().name());
            ModelEntry.require(
                    former == null || former.comesFrom(identity.provider(), identity.subject()),
                    Fault.USER_ALREADY_EXISTS,
                    "reserved");
            user = create(login.profile(), Optional.empty(), now);
            user.attached.put(PolicyName.OWN_KEYS, false);
            user.sessionSecret = Optional.of(command.secret());
            user.sessionsEndedMillis = withdrawn;
        }
        user.profile = new UserProfile(
                user.profile.id(),
                user.profile.name(),
                login.profile().displayName(),
                login.profile().email());
        user.origin = Optional.of(login.identity());
        boolean lostPolicy = replaceProvided(user.attached, policies, mayAdd);
        boolean lostGroup = replaceProvided(user.groups, groups, mayAdd);
        user.withdrawnMillis = (lostPolicy || lostGroup) && login.source() != ExternalLogin.Source.UNKNOWN
                ? Math.max(withdrawn, issued == 0 ? now.toEpochMilli() : issued)
                : withdrawn;
        return user;
    }

    /** Returns true if a name was removed. */
    private static <T> boolean replaceProvided(Map<T, Boolean> names, List<T> provided, boolean mayAdd) {
        if (mayAdd) {
            provided.forEach(name -> names.putIfAbsent(name, true));
        }
        return names.entrySet().removeIf(name -> name.getValue() && !provided.contains(name.getKey()));
    }

    private ModelUser create(UserProfile profile, Optional<AccessCredentials> key, Instant now) {
        ModelEntry.require(
                find(user -> user.id().equals(profile.id()) || user.name().equals(profile.name()))
                        .isEmpty(),
                Fault.USER_ALREADY_EXISTS,
                "user");
        ModelUser user = new ModelUser(profile, now);
        key.ifPresent(first -> putKey(user, first, KeyOptions.NONE, KeyMode.ADD, now));
        return user;
    }

    private void putKey(ModelUser user, AccessCredentials key, KeyOptions options, KeyMode mode, Instant now) {
        String accessKey = key.accessKey();
        ModelEntry.require(
                user.origin.isEmpty()
                        || user.info().isFromDirectory()
                        || options.expires().isPresent(),
                Fault.INVALID_ARGUMENT,
                "expiry");
        UserKey old = user.keys.get(accessKey);
        if (old == null || mode == KeyMode.ADD) {
            ModelEntry.require(
                    findUser(other -> other.keys.containsKey(accessKey)).isEmpty(),
                    Fault.ACCESS_KEY_ALREADY_EXISTS,
                    "key");
            old = new UserKey(key, now, true, false, Optional.empty(), Optional.empty(), false, serial);
        }
        boolean renewed = serial != 0 && !old.credentials().equals(key);
        boolean declared = old.declared() || mode == KeyMode.DECLARE;
        user.keys.put(
                accessKey,
                new UserKey(
                        key,
                        renewed ? Collections.max(List.of(now, old.created().plusMillis(1))) : old.created(),
                        old.enabled(),
                        declared,
                        options.name(),
                        options.expires(),
                        options.limit().isPresent(),
                        renewed ? serial : old.serial()));
        user.limits.remove(accessKey);
        options.limit().ifPresent(limit -> user.limits.put(accessKey, limit));
    }

    /** Returns a copy of the user. */
    private ModelUser get(CanonicalId id) {
        return findUser(user -> user.profile.id().equals(id))
                .map(ModelUser::copy)
                .orElseThrow(() -> new FlareException(Fault.NO_SUCH_USER, "user"));
    }

    private static UserKey key(ModelUser user, String accessKey) {
        UserKey key = user.keys.get(accessKey);
        if (key == null) {
            throw new FlareException(Fault.NO_SUCH_ACCESS_KEY, "key");
        }
        return key;
    }

    private Optional<ModelUser> findUser(Predicate<ModelUser> which) {
        return all.values().stream().filter(which).findFirst();
    }

    private Optional<UserInfo> find(Predicate<UserInfo> which) {
        return infos().filter(which).findFirst();
    }

    private Stream<UserInfo> infos() {
        return all.values().stream().map(ModelUser::info);
    }

    static boolean handles(Query<?> query) {
        return query instanceof Query.FindAccessKey
                || query instanceof Query.GetAccount
                || query instanceof Query.FindExternalUser
                || query instanceof Query.GetRemovalTime
                || query instanceof Query.ListDeclaredGrants
                || query instanceof Query.GetUser
                || query instanceof Query.FindUser
                || query instanceof Query.GetDisplayNames
                || query instanceof Query.FindUserNames
                || query instanceof Query.ListUsers
                || ModelPolicies.handles(query);
    }

    Object query(Query<?> query) {
        if (ModelPolicies.handles(query)) {
            return shared.query(query);
        } else if (query instanceof Query.FindAccessKey find) {
            return findUser(user -> user.keys.containsKey(find.accessKey()))
                    .map(user -> shared.account(
                            user, Optional.ofNullable(user.limits.get(find.accessKey())), find.withPolicies()));
        } else if (query instanceof Query.GetAccount get) {
            return Optional.ofNullable(all.get(get.id()))
                    .map(user -> shared.account(user, Optional.empty(), get.withPolicies()));
        } else if (query instanceof Query.FindExternalUser find) {
            return findUser(user -> user.comesFrom(find.provider(), find.subject()))
                    .map(ModelUser::info);
        } else if (query instanceof Query.GetRemovalTime get) {
            return removalMillisByAccount.getOrDefault(List.of(get.provider(), get.subject()), 0L);
        } else if (query instanceof Query.ListDeclaredGrants list) {
            return declaredGrants.tailMap(list.after(), false).entrySet().stream()
                    .limit(list.limit())
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, Map.Entry::getValue, (first, second) -> first, TreeMap::new));
        } else if (query instanceof Query.GetUser get) {
            return find(user -> user.id().equals(get.id()));
        } else if (query instanceof Query.FindUser find) {
            return find(user -> user.name().equals(find.name()));
        } else if (query instanceof Query.GetDisplayNames names) {
            return infos().filter(user -> names.ids().contains(user.id()))
                    .collect(Collectors.toMap(
                            UserInfo::id, user -> user.profile().effectiveDisplayName()));
        }
        if (query instanceof Query.FindUserNames known) {
            return infos().map(UserInfo::name).filter(known.names()::contains).collect(Collectors.toSet());
        }
        Query.ListUsers list = (Query.ListUsers) query;
        List<UserInfo> following = infos().filter(user -> user.name().value().compareTo(list.after()) > 0)
                .sorted((a, b) -> a.name().compareTo(b.name()))
                .toList();
        List<UserInfo> page = following.stream().limit(list.limit()).toList();
        return new Query.UserPage(
                page,
                page.size() < following.size()
                        ? Optional.of(page.getLast().name().value())
                        : Optional.empty());
    }
}
