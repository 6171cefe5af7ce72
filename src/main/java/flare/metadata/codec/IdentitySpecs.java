package flare.metadata.codec;

import flare.metadata.FeatureLevel;
import flare.metadata.IdentityCommand;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.ChangeTrustRulesOrder;
import flare.metadata.wire.LogInExternalOrder;
import flare.metadata.wire.Operation;
import flare.metadata.wire.PutKeyOrder;
import flare.metadata.wire.StoreDirectoryUserOrder;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.Change;
import flare.model.user.DirectoryAccount;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.TrustRule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Specs of the {@link IdentityCommand}s. */
final class IdentitySpecs {

    /** Limits the size of a log entry. A valid change is far smaller. */
    private static final int MAX_CHANGED = 128;

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(IdentityCommand.PutPolicy.class, Operation::getPutPolicy)
                    .since(put -> PolicyLevel.of(put.document()))
                    .checked(IdentitySpecs::check),
            CommandSpec.of(IdentityCommand.RemovePolicy.class, Operation::getRemovePolicy)
                    .checked(remove -> requireNotBuiltin(remove.name())),
            CommandSpec.of(IdentityCommand.ChangeGroup.class, Operation::getChangeGroup)
                    .checked(change -> checkSize(change.policies())),
            CommandSpec.of(IdentityCommand.RemoveGroup.class, Operation::getRemoveGroup),
            CommandSpec.of(IdentityCommand.CreateUserWithDefaults.class, Operation::getCreateUserWithDefaults)
                    .with(Trait.GROWS),
            CommandSpec.of(IdentityCommand.ChangeUser.class, Operation::getChangeUser)
                    .checked(change -> {
                        checkSize(change.policies());
                        checkSize(change.groups());
                    }),
            CommandSpec.of(
                            IdentityCommand.PutKey.class,
                            Operation::getPutKey,
                            IdentitySpecs::write,
                            IdentitySpecs::read)
                    .since(put -> PolicyLevel.of(put.options().limit()))
                    .with(Trait.GROWS),
            CommandSpec.of(
                            IdentityCommand.ChangeTrustRules.class,
                            Operation::getChangeTrustRules,
                            IdentitySpecs::write,
                            IdentitySpecs::read)
                    .checked(change -> checkSize(change.rules())),
            CommandSpec.of(IdentityCommand.RecordGrants.class, Operation::getRecordGrants)
                    .since(FeatureLevel.DECLARED_GRANTS)
                    .checked(IdentitySpecs::checkGrants),
            CommandSpec.of(IdentityCommand.LinkGroup.class, Operation::getLinkGroup)
                    .since(FeatureLevel.LDAP)
                    .checked(link -> link.ldapDn()
                            .ifPresent(dn -> CommandCheck.require(
                                    !dn.isEmpty() && dn.length() <= DirectoryAccount.MAX_DN_LENGTH,
                                    "length of the DN",
                                    dn.length()))),
            CommandSpec.of(
                            IdentityCommand.StoreDirectoryUser.class,
                            Operation::getStoreDirectoryUser,
                            store -> StoreDirectoryUserOrder.newBuilder()
                                    .setLogin(write(store.login()))
                                    .setRevision(store.revision())
                                    .build(),
                            store ->
                                    new IdentityCommand.StoreDirectoryUser(read(store.getLogin()), store.getRevision()))
                    .since(FeatureLevel.LDAP),
            CommandSpec.of(IdentityCommand.SetSessionSecret.class, Operation::getSetSessionSecret),
            CommandSpec.of(
                    IdentityCommand.LogInExternal.class,
                    Operation::getLogInExternal,
                    IdentitySpecs::write,
                    IdentitySpecs::read));

    private IdentitySpecs() {}

    private static void check(IdentityCommand.PutPolicy put) {
        requireNotBuiltin(put.name());
        int size = put.document().size();
        CommandCheck.require(
                size <= NamedPolicy.MAX_BYTES,
                "size of policy " + put.name(),
                size + " bytes, but the limit is " + NamedPolicy.MAX_BYTES);
    }

    private static void checkGrants(IdentityCommand.RecordGrants record) {
        Change<String> grants = record.grants();
        CommandCheck.require(
                grants.add().size() + grants.remove().size() <= IdentityCommand.RecordGrants.MAX_GRANTS,
                "number of grants",
                grants.add().size() + grants.remove().size());
        Stream.of(Set.of(record.declaration()), grants.add(), grants.remove())
                .flatMap(Set::stream)
                .forEach(text -> CommandCheck.require(
                        !text.isEmpty() && text.length() <= IdentityCommand.RecordGrants.MAX_LENGTH,
                        "length of a grant or of a declaration's name",
                        text.length()));
    }

    private static void requireNotBuiltin(PolicyName name) {
        if (name.isBuiltin()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Policy " + name + " is built in, so it cannot be changed or removed");
        }
    }

    private static void checkSize(Change<?> change) {
        int size = change.add().size() + change.remove().size();
        CommandCheck.require(size <= MAX_CHANGED, "number of changes", size + ", but the limit is " + MAX_CHANGED);
    }

    private static PutKeyOrder write(IdentityCommand.PutKey put) {
        PutKeyOrder.Builder message = PutKeyOrder.newBuilder()
                .setUser(put.user().value())
                .setKey(UserCodec.encode(put.key()))
                .setMode(put.mode().name());
        put.options().name().ifPresent(message::setName);
        put.options().expires().ifPresent(time -> message.setExpiresMillis(time.toEpochMilli()));
        put.options().limit().ifPresent(limit -> message.setLimit(ByteString.copyFrom(limit.bytes())));
        return message.build();
    }

    private static IdentityCommand.PutKey read(PutKeyOrder put) {
        KeyOptions options = new KeyOptions(
                put.hasName() ? Optional.of(put.getName()) : Optional.empty(),
                put.hasExpiresMillis() ? Optional.of(Instant.ofEpochMilli(put.getExpiresMillis())) : Optional.empty(),
                put.hasLimit() ? Optional.of(new Document(put.getLimit().toByteArray())) : Optional.empty());
        return new IdentityCommand.PutKey(
                new CanonicalId(put.getUser()),
                UserCodec.decode(put.getKey()),
                options,
                KeyMode.valueOf(put.getMode()));
    }

    private static ChangeTrustRulesOrder write(IdentityCommand.ChangeTrustRules change) {
        ChangeTrustRulesOrder.Builder message =
                ChangeTrustRulesOrder.newBuilder().setUser(change.user().value());
        change.rules().add().forEach(rule -> message.addAdd(IdentityCodec.encode(rule)));
        change.rules().remove().forEach(rule -> message.addRemove(IdentityCodec.encode(rule)));
        return message.build();
    }

    private static IdentityCommand.ChangeTrustRules read(ChangeTrustRulesOrder change) {
        Set<TrustRule> add = IdentityCodec.decodeAll(change.getAddList(), IdentityCodec::decode);
        Set<TrustRule> remove = IdentityCodec.decodeAll(change.getRemoveList(), IdentityCodec::decode);
        return new IdentityCommand.ChangeTrustRules(new CanonicalId(change.getUser()), new Change<>(add, remove));
    }

    private static LogInExternalOrder write(IdentityCommand.LogInExternal logIn) {
        ExternalLogin login = logIn.login();
        return LogInExternalOrder.newBuilder()
                .setProfile(UserCodec.encode(login.profile()))
                .setIdentity(IdentityCodec.encode(login.identity()))
                .addAllPolicies(IdentityCodec.encodeNames(login.policies()))
                .addAllGroups(IdentityCodec.encodeNames(login.groups()))
                .setSource(
                        login.source() == ExternalLogin.Source.UNKNOWN
                                ? ""
                                : login.source().name())
                .setSessionSecret(ByteString.copyFrom(logIn.secret().bytes()))
                .build();
    }

    private static IdentityCommand.LogInExternal read(LogInExternalOrder logIn) {
        ExternalLogin login = new ExternalLogin(
                UserCodec.decode(logIn.getProfile()),
                IdentityCodec.decode(logIn.getIdentity()),
                IdentityCodec.decodeAll(logIn.getPoliciesList(), PolicyName::new),
                IdentityCodec.decodeAll(logIn.getGroupsList(), GroupName::new),
                logIn.getSource().isEmpty()
                        ? ExternalLogin.Source.UNKNOWN
                        : ExternalLogin.Source.valueOf(logIn.getSource()));
        return new IdentityCommand.LogInExternal(
                login, new SessionSecret(logIn.getSessionSecret().toByteArray()));
    }
}
