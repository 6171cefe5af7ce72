package flare.metadata.state;

import static flare.metadata.state.PolicyCommands.assign;
import static flare.metadata.state.PolicyCommands.changed;
import static flare.metadata.state.PolicyCommands.without;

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
import flare.metadata.wire.OriginRow;
import flare.metadata.wire.UserRow;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.UserName;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Applies logins at identity providers. Clients may present tokens in any order, so a token that is older than the last
 * login changes nothing, and a token that is not newer than the last withdrawal can only remove policies and groups.
 */
final class LoginCommands {

    static final HandlerTable<LoginCommands> HANDLERS = new HandlerTable<LoginCommands>()
            .on(IdentityCommand.LogInExternal.class, LoginCommands::logIn)
            .on(IdentityCommand.StoreDirectoryUser.class, LoginCommands::storeDirectoryUser);

    private record Grants(List<String> policies, List<String> groups) {

        Grants limitedTo(OriginRow origin) {
            return new Grants(
                    policies.stream().filter(origin.getPoliciesList()::contains).toList(),
                    groups.stream().filter(origin.getGroupsList()::contains).toList());
        }

        boolean includeAllOf(OriginRow origin) {
            return policies.containsAll(origin.getPoliciesList()) && groups.containsAll(origin.getGroupsList());
        }
    }

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final UserCommands users;

    LoginCommands(ApplyContext entry, UserCommands users) {
        this.entry = entry;
        this.batch = entry.batch();
        this.users = users;
    }

    Command.Done logIn(IdentityCommand.LogInExternal logIn) {
        ExternalLogin login = logIn.login();
        // A login without a source was submitted before the feature level rose, and only its account lock protected it.
        // Revocations do not take that lock at this level, so applying the login could undo one.
        ApplyContext.require(
                login.source() != ExternalLogin.Source.UNKNOWN || !entry.hasLevel(FeatureLevel.REVOCATIONS),
                Fault.UNAVAILABLE,
                () -> "The upgrade was finalized during the login. Try again");
        ExternalIdentity identity = login.identity();
        List<String> policies = IdentityCodec.encodeNames(login.policies().stream()
                .filter(name -> !name.equals(PolicyName.OWN_KEYS) && IdentityRows.hasPolicy(batch, name))
                .toList());
        List<String> groups = IdentityCodec.encodeNames(login.groups().stream()
                .filter(name -> IdentityRows.hasGroup(batch, name))
                .toList());
        Grants grants = new Grants(policies, groups);
        return find(identity)
                .map(user -> update(user, login, grants))
                .orElseGet(() -> create(login, grants, logIn.secret()));
    }

    Command.Done storeDirectoryUser(IdentityCommand.StoreDirectoryUser store) {
        ExternalIdentity identity = store.login().login().identity();
        Optional<UserRow.Builder> before = find(identity);
        ApplyContext.require(
                before.map(UserRow.Builder::getRevision).orElse(0L) == store.revision(),
                Fault.PRECONDITION_FAILED,
                () -> "The user has changed since it was compared with the directory");
        Command.Done done = logIn(store.login());
        return before.filter(user -> identity.suspension().isPresent()
                        && IdentityCodec.decode(user.getOrigin().getIdentity())
                                .suspension()
                                .isEmpty())
                .map(user -> users.setSessionSecret(new IdentityCommand.SetSessionSecret(
                        new CanonicalId(user.getProfile().getId()),
                        store.login().secret(),
                        true)))
                .orElse(done);
    }

    private Optional<UserRow.Builder> find(ExternalIdentity identity) {
        byte[] id = batch.get(Family.IDENTITY, Keys.name(IdentityRows.origin(identity.provider(), identity.subject())));
        return Optional.ofNullable(id)
                .map(found -> users.get(new CanonicalId(new String(found, StandardCharsets.UTF_8))));
    }

    private Command.Done create(ExternalLogin login, Grants grants, SessionSecret secret) {
        ExternalIdentity identity = login.identity();
        UserName name = login.profile().name();
        ApplyContext.require(
                !grants.policies().isEmpty() || !grants.groups().isEmpty(),
                Fault.ACCESS_DENIED,
                () -> "Provider " + identity.provider() + " grants " + name + " no policy or group that exists");
        byte[] account = IdentityRows.removedOrigin(identity.provider(), identity.subject());
        OriginRow removal = Objects.requireNonNullElse(
                batch.read(Family.IDENTITY, account, OriginRow.parser()), OriginRow.getDefaultInstance());
        ApplyContext.require(
                mayAddGrants(login, removal),
                Fault.PRECONDITION_FAILED,
                () -> "The token is not newer than the removal of its user");
        byte[] formerHolder = batch.get(Family.IDENTITY, IdentityRows.removedName(name.value()));
        ApplyContext.require(
                formerHolder == null || Arrays.equals(formerHolder, account),
                Fault.USER_ALREADY_EXISTS,
                () -> "The name " + name + " belonged to another user");
        UserRow.Builder user = UserRow.newBuilder()
                .setProfile(UserCodec.encode(login.profile()))
                .addAttachedPolicies(PolicyName.OWN_KEYS.value())
                .setOrigin(removal)
                .setSessionsEndedMillis(removal.getWithdrawnMillis())
                .setSessionSecret(ByteString.copyFrom(secret.bytes()));
        // Registering the user writes rows, so it must follow all other checks.
        replaceGrants(user, identity, grants);
        return users.save(users.register(login.profile(), Optional.empty()).mergeFrom(user.build()));
    }

    private Command.Done update(UserRow.Builder user, ExternalLogin login, Grants grants) {
        OriginRow before = user.getOrigin();
        if (login.isSupersededBy(IdentityCodec.decode(before.getIdentity()))) {
            return new Command.Done();
        }
        user.setProfile(UserCodec.encode(login.profile()).toBuilder()
                .setId(user.getProfile().getId())
                .setName(user.getProfile().getName()));
        replaceGrants(user, login.identity(), mayAddGrants(login, before) ? grants : grants.limitedTo(before));
        // Issue times are whole seconds, so an earlier token can have the same time as this one.
        if (login.source() != ExternalLogin.Source.UNKNOWN && !grants.includeAllOf(before)) {
            long issuedMillis = login.identity().issuedMillis();
            long withdrawnMillis = issuedMillis == 0 ? entry.nowMillis() : issuedMillis;
            user.getOriginBuilder().setWithdrawnMillis(Math.max(before.getWithdrawnMillis(), withdrawnMillis));
        }
        return users.save(user);
    }

    private static boolean mayAddGrants(ExternalLogin login, OriginRow origin) {
        return switch (login.source()) {
            case UNKNOWN, BROWSER -> true;
            case TOKEN -> login.identity().issuedMillis() > origin.getWithdrawnMillis();
            case UNDATED_TOKEN -> login.identity().issuedMillis() == 0 && origin.getWithdrawnMillis() == 0;
        };
    }

    /** Replaces the policies and groups of the previous login, and keeps those that an administrator attached. */
    private static void replaceGrants(UserRow.Builder user, ExternalIdentity identity, Grants grants) {
        OriginRow before = user.getOrigin();
        Set<String> keptPolicies = without(user.getAttachedPoliciesList(), before.getPoliciesList());
        Set<String> keptGroups = without(user.getGroupsList(), before.getGroupsList());
        assign(
                user,
                changed(keptPolicies, Change.adding(grants.policies())),
                changed(keptGroups, Change.adding(grants.groups())));
        user.setOrigin(OriginRow.newBuilder()
                .setIdentity(IdentityCodec.encode(identity))
                .addAllPolicies(without(grants.policies(), keptPolicies))
                .addAllGroups(without(grants.groups(), keptGroups))
                .setWithdrawnMillis(before.getWithdrawnMillis()));
    }
}
