package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.DirectoryAccount;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.TrustRule;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Generates identity commands for the users of {@link RandomUsers}. Some names are prefixes of others. */
final class RandomIdentities {

    static final String PROVIDER = "corp";
    static final List<PolicyName> POLICIES =
            List.of(new PolicyName("p"), new PolicyName("p-2"), new PolicyName("readonly"), PolicyName.OWN_KEYS);
    static final List<GroupName> GROUPS = List.of(new GroupName("g"), new GroupName("g-2"));
    private static final List<TrustRule> RULES = List.of(
            new TrustRule(PROVIDER, Map.of("sub", "a*")), new TrustRule("k8s", Map.of("sub", "b", "aud", "flare")));

    private final Random random;

    RandomIdentities(Random random) {
        this.random = random;
    }

    static String subject(int number) {
        return "subject/" + number;
    }

    Command<?> command() {
        int number = random.nextInt(RandomUsers.USERS);
        CanonicalId user = RandomUsers.id(number);
        return switch (random.nextInt(19)) {
            case 0, 1 -> new IdentityCommand.PutPolicy(one(POLICIES), document());
            case 2 -> new IdentityCommand.RemovePolicy(one(POLICIES));
            case 3, 4 -> new IdentityCommand.ChangeGroup(one(GROUPS), change(POLICIES), random.nextInt(4) > 0);
            case 5 -> new IdentityCommand.RemoveGroup(one(GROUPS));
            case 6 -> new IdentityCommand.CreateUserWithDefaults(RandomUsers.profile(number), maybe(key()));
            case 7, 8, 9 -> new IdentityCommand.ChangeUser(user, change(POLICIES), change(GROUPS));
            case 10, 11 -> new IdentityCommand.PutKey(user, key(), options(), one(List.of(KeyMode.values())));
            case 12 -> new IdentityCommand.ChangeTrustRules(user, change(RULES));
            case 13 -> new IdentityCommand.SetSessionSecret(user, SessionSecret.random(random), random.nextBoolean());
            case 14 ->
                new IdentityCommand.RecordGrants(one(List.of("first", "second")), change(List.of("a", "a/b", "c")));
            case 15 -> new IdentityCommand.LinkGroup(one(GROUPS), maybe("cn=g"));
            case 16 -> storeDirectoryUser(user);
            default -> new IdentityCommand.LogInExternal(login(user), SessionSecret.random(random));
        };
    }

    private Command<?> storeDirectoryUser(CanonicalId user) {
        DirectoryAccount account =
                new DirectoryAccount(subject(random.nextInt(2)), "n", "uid=n", List.of("cn=g"), maybe("gone"));
        ExternalLogin login = new ExternalLogin(
                login(user).profile(), account.toIdentity(), Set.of(), some(GROUPS), ExternalLogin.Source.BROWSER);
        return new IdentityCommand.StoreDirectoryUser(
                new IdentityCommand.LogInExternal(login, SessionSecret.random(random)), random.nextInt(4) / 3);
    }

    private ExternalLogin login(CanonicalId user) {
        UserName name = RandomUsers.name(random.nextInt(RandomUsers.USERS));
        ExternalIdentity identity = new ExternalIdentity(
                PROVIDER,
                subject(random.nextInt(2)),
                Map.of("email", random.nextInt(2) + "@corp", "iat", one(List.of("0", "1", "2", "99999999999"))));
        return new ExternalLogin(
                new UserProfile(user, name, maybe("shown"), maybe("a@b")),
                identity,
                some(POLICIES),
                some(GROUPS),
                one(List.of(ExternalLogin.Source.values())));
    }

    private AccessCredentials key() {
        return RandomUsers.pair(random.nextInt(RandomUsers.KEYS));
    }

    private KeyOptions options() {
        return new KeyOptions(maybe("label"), maybe(Instant.ofEpochMilli(random.nextInt(3))), maybe(document()));
    }

    private Document document() {
        return new Document(new byte[1 + random.nextInt(9)]);
    }

    private <T> Change<T> change(List<T> all) {
        return new Change<>(some(all), some(all));
    }

    private <T> Set<T> some(List<T> all) {
        return all.stream().filter(any -> random.nextInt(3) == 0).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private <T> T one(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private <T> Optional<T> maybe(T value) {
        return random.nextBoolean() ? Optional.of(value) : Optional.empty();
    }
}
