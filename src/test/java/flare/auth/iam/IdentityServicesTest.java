package flare.auth.iam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.metadata.ClusterSettings;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.Replica;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.SharedPolicy;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.telemetry.audit.AuditEntry;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests named policies, groups, key options and external users on the real state machine. */
class IdentityServicesTest {

    private static final CanonicalId ANNA = new CanonicalId("a".repeat(64));
    private static final PolicyName SHARED = new PolicyName("shared");
    private static final GroupName OPS = new GroupName("ops");
    private static final String SECRET = "a secret for tests";
    private static final KeyOptions LIMITED =
            new KeyOptions(Optional.empty(), Optional.empty(), Optional.of(new Document(new byte[9])));

    private final Replica replica;
    private final UserService users;
    private final PolicyService policies;

    IdentityServicesTest(@TempDir Path directory) throws IOException {
        replica = new Replica(directory);
        users = service(new InMemoryMetadata(
                new ClusterSettings(1, 1 << 20, "x"), () -> 1_000, FeatureLevel.SUPPORTED, replica.state()));
        policies = users.policies();
        await(users.createWithDefaults(profile(ANNA, "anna"), Optional.of(key("ANNA"))));
    }

    @AfterEach
    void checkConsistency() throws IOException {
        try (replica) {
            assertThat(replica.fsck(100).first()).isEmpty();
        }
    }

    private static UserService service(Metadata metadata) {
        return new UserService(metadata, Duration.ofSeconds(5));
    }

    private static UserProfile profile(CanonicalId id, String name) {
        return new UserProfile(id, new UserName(name), Optional.empty(), Optional.empty());
    }

    private static AccessCredentials key(String accessKey) {
        return new AccessCredentials(accessKey, SECRET);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static void assertFails(CompletionStage<?> stage, Fault fault, String message) {
        assertThatThrownBy(() -> await(stage))
                .cause()
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        FlareException.class, error -> assertThat(error.fault()).isEqualTo(fault));
    }

    private List<SharedPolicy> effective() {
        return await(users.findAccessKey("ANNA")).orElseThrow().principal().shared();
    }

    private CompletionStage<UserInfo> logIn(char id, String name, Set<GroupName> groups) {
        UserProfile profile = profile(new CanonicalId(String.valueOf(id).repeat(64)), name);
        return users.logInExternal(new ExternalLogin(
                profile,
                new ExternalIdentity("corp", "1234", Map.of()),
                Set.of(),
                groups,
                ExternalLogin.Source.BROWSER));
    }

    @Test
    void cachedPoliciesFollowEveryChange() {
        await(policies.putPolicy(SHARED, new byte[1]));
        await(policies.putGroup(OPS, Change.adding(List.of(SHARED))));
        assertThat(effective()).extracting(SharedPolicy::name).containsExactly(PolicyName.OWN_KEYS);

        await(policies.changeUser(ANNA, Change.removing(List.of(PolicyName.OWN_KEYS)), Change.adding(List.of(OPS))));
        assertThat(effective())
                .containsExactly(new SharedPolicy(SHARED, Optional.of(OPS), Optional.of(new Document(new byte[1]))));
        assertThat(effective()).isSameAs(effective());

        await(policies.putPolicy(SHARED, new byte[2]));
        assertThat(effective().get(0).document()).contains(new Document(new byte[2]));

        await(policies.changeGroup(OPS, Change.removing(List.of(SHARED))));
        assertThat(effective()).isEmpty();
    }

    @Test
    void cacheStaysWithinItsSizeLimit() {
        SharedPolicyCache cache = new SharedPolicyCache();
        UserInfo anna = await(users.find(ANNA)).orElseThrow();
        Random random = new Random(Seed.VALUE);
        byte[] document = new byte[NamedPolicy.MAX_BYTES];
        for (int version = 0; version < 2 * SharedPolicyCache.MAX_BYTES / document.length; version++) {
            random.nextBytes(document);
            Query.Account account = new Query.Account(
                    anna,
                    Optional.empty(),
                    version,
                    List.of(new SharedPolicy(SHARED, Optional.empty(), Optional.of(new Document(document)))));
            cache.put(account);
            assertThat(cache.get(account)).contains(account.policies());
            assertThat(cache.bytes()).isBetween((long) document.length, SharedPolicyCache.MAX_BYTES);
        }
    }

    @Test
    void rejectsChangesThatWouldLeaveADanglingName() {
        assertFails(
                policies.changeUser(ANNA, Change.adding(List.of(SHARED)), Change.none()),
                Fault.NO_SUCH_POLICY,
                "'shared' does not exist");
        assertFails(
                policies.changeUser(ANNA, Change.none(), Change.adding(List.of(OPS))),
                Fault.NO_SUCH_GROUP,
                "'ops' does not exist");
        await(policies.putPolicy(SHARED, new byte[1]));
        await(policies.putGroup(OPS, Change.adding(List.of(SHARED))));
        assertFails(policies.removePolicy(SHARED), Fault.IN_USE, "attached to group ops");
        await(policies.changeUser(ANNA, Change.adding(List.of(SHARED)), Change.adding(List.of(OPS))));
        assertFails(policies.removePolicy(SHARED), Fault.IN_USE, "attached to user anna");
        assertFails(policies.removeGroup(OPS), Fault.IN_USE, "has the member anna");
        assertFails(policies.putPolicy(new PolicyName("admin"), new byte[1]), Fault.INVALID_ARGUMENT, "built in");

        await(users.remove(ANNA, Optional.empty()));
        await(policies.removeGroup(OPS));
        await(policies.removePolicy(SHARED));
    }

    @Test
    void enforcesTheLimitsOnCounts() {
        List<PolicyName> names = IntStream.range(0, NamedPolicy.MAX_POLICIES)
                .mapToObj(i -> new PolicyName("p" + i))
                .toList();
        List<GroupName> groups = IntStream.range(0, GroupInfo.MAX_GROUPS)
                .mapToObj(i -> new GroupName("g" + i))
                .toList();
        names.forEach(name -> await(policies.putPolicy(name, new byte[1])));
        groups.forEach(name -> await(policies.putGroup(name, Change.none())));
        IntStream.range(1, UserInfo.MAX_KEYS).forEach(i -> await(users.addKey(ANNA, key("K" + i))));
        List<TrustRule> rules = IntStream.range(0, 17)
                .mapToObj(i -> new TrustRule("ci", Map.of("sub", "job" + i)))
                .toList();

        assertFails(policies.putPolicy(SHARED, new byte[1]), Fault.LIMIT_EXCEEDED, "1000 named policies");
        assertFails(policies.putGroup(OPS, Change.none()), Fault.LIMIT_EXCEEDED, "1000 groups");
        assertFails(
                policies.putGroup(groups.get(0), Change.adding(names.subList(0, 17))),
                Fault.LIMIT_EXCEEDED,
                "17 policies");
        assertFails(
                policies.changeUser(ANNA, Change.adding(names.subList(0, 16)), Change.none()),
                Fault.LIMIT_EXCEEDED,
                "17 attached policies");
        assertFails(
                policies.changeUser(ANNA, Change.none(), Change.adding(groups.subList(0, 33))),
                Fault.LIMIT_EXCEEDED,
                "33 groups");
        assertFails(logIn('b', "bob@corp", Set.copyOf(groups.subList(0, 33))), Fault.LIMIT_EXCEEDED, "33 groups");
        assertFails(users.addKey(ANNA, key("more")), Fault.LIMIT_EXCEEDED, "100 access keys");
        assertFails(users.changeTrustRules(ANNA, Change.adding(rules)), Fault.LIMIT_EXCEEDED, "17 trust rules");
        assertThat(await(users.find(new UserName("bob@corp")))).isEmpty();
    }

    @Test
    void loginReplacesOnlyWhatTheProviderGranted() {
        GroupName manual = new GroupName("manual");
        assertFails(logIn('b', "bob@corp", Set.of(OPS)), Fault.ACCESS_DENIED, "no policy or group");
        await(policies.putGroup(OPS, Change.none()));
        await(policies.putGroup(manual, Change.none()));
        assertFails(logIn('b', "anna", Set.of(OPS)), Fault.USER_ALREADY_EXISTS, "anna");
        UserInfo first = await(logIn('b', "bob@corp", Set.of(OPS)));
        await(policies.changeUser(first.id(), Change.none(), Change.adding(List.of(manual))));

        UserInfo second = await(logIn('c', "renamed@corp", Set.of()));

        assertThat(first.groups()).containsExactly(OPS);
        assertThat(second.groups()).containsExactly(manual);
        assertThat(second.profile()).isEqualTo(first.profile());
        assertThat(second.sessionSecret()).isPresent().isEqualTo(first.sessionSecret());
        assertFails(users.addKey(first.id(), key("BOB")), Fault.INVALID_ARGUMENT, "must have an expiry");
    }

    @Test
    void endingSessionsReplacesTheSecretAndEndsConsoleLogins() {
        Logins logins =
                new Logins(new RootAccount(new AccessKeyId("root"), SecretKey.of(SECRET)), users, Clock.systemUTC());
        String token = logins.token(
                await(logins.logIn("ANNA", SECRET, AuditEntry.NONE)).orElseThrow());
        UserInfo without = await(users.find(ANNA)).orElseThrow();
        Optional<SessionSecret> first =
                await(users.ensureSessionSecret(without)).sessionSecret();
        assertThat(await(users.ensureSessionSecret(without)).sessionSecret())
                .isPresent()
                .isEqualTo(first);
        assertThat(await(logins.verifyToken(token))).isPresent();

        await(users.endSessions(ANNA));

        assertThat(await(users.find(ANNA)).orElseThrow().sessionSecret())
                .isPresent()
                .isNotEqualTo(first);
        assertThat(await(logins.verifyToken(token))).isEmpty();
        assertThat(await(logins.verifyToken(logins.token(
                        await(logins.logIn("ANNA", SECRET, AuditEntry.NONE)).orElseThrow()))))
                .isPresent();
    }

    @Test
    void keyWhoseLimitIsLostIsNotAccepted() throws Exception {
        await(users.putKey(ANNA, key("LIMITED"), LIMITED, KeyMode.ADD));
        await(users.declareKey(ANNA, key("LIMITED")));
        assertThat(await(users.findAccessKey("LIMITED")).orElseThrow().limit()).isEqualTo(LIMITED.limit());

        // Changing a key empties the account cache, which does not notice a damaged row.
        await(users.declareKey(ANNA, key("OTHER")));
        replica.change(Family.ACCESS_KEY, Keys.name("LIMITED"), Keys.name(ANNA.value()));

        assertThatThrownBy(() -> await(users.findAccessKey("LIMITED"))).hasMessageContaining("does not match");
        assertThat(replica.fsck(100).first())
                .containsExactly("user anna: the row of access key LIMITED is missing or wrong");
        await(users.removeKey(ANNA, "LIMITED"));
    }

    @Test
    void rejectsTrustRulesThatAcceptAnyWorkload() {
        for (Map<String, String> claims :
                List.of(Map.<String, String>of(), Map.of("aud", "flare"), Map.of("sub", "*"), Map.of("sub", "?*"))) {
            assertThatThrownBy(() -> new TrustRule("ci", claims))
                    .as("%s", claims)
                    .hasMessageContaining("would accept");
        }
    }
}
