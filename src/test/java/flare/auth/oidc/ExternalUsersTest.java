package flare.auth.oidc;

import static flare.auth.oidc.OidcException.Kind.DENIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.iam.UserService;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.ForwardingMetadata;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.rows.Replica;
import flare.model.CanonicalId;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.telemetry.audit.AuditEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how logins and tokens change users, on the real state machine. */
@Tag("slow")
class ExternalUsersTest extends ProviderFixture {

    private static final GroupName ADMINS = new GroupName("admins");
    private static final GroupName DEVS = new GroupName("devs");
    private static final UserProfile JOB = new UserProfile(
            new CanonicalId("a".repeat(CanonicalId.LENGTH)), new UserName("job"), Optional.empty(), Optional.empty());

    /** A revocation also covers the tokens of the following minute. */
    private static final Duration TOKEN_INTERVAL = Duration.ofSeconds(ExternalIdentity.MAX_CLOCK_SKEW_SECONDS + 1);

    private static final String MAPPING =
            "groups = [\"adm=admins\", \"dev=devs\", \"cn=a,dc=corp=devs\"], policy-claim = policy";

    private Providers providers = providers(MAPPING);
    private final Replica replica;
    private final InMemoryMetadata metadata;
    private final UserService users;
    private final ExternalUsers people;

    ExternalUsersTest(@TempDir Path directory) throws IOException {
        replica = new Replica(directory);
        metadata = new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), clock::millis, 12, replica.state());
        users = new UserService(metadata, Duration.ofSeconds(5), clock);
        people = new ExternalUsers(users);
        await(users.policies().putGroup(ADMINS, Change.none()));
        await(users.policies().putGroup(DEVS, Change.none()));
    }

    @AfterEach
    void checkConsistency() throws IOException {
        try (replica) {
            assertThat(replica.fsck(100).first()).isEmpty();
        }
    }

    @Test
    void renamingAProviderDoesNotGiveADisabledPersonANewUser() {
        CanonicalId anna = await(people.logIn(withGroups("dev"))).id();
        await(users.enable(anna, false));
        await(users.create(JOB, Optional.empty()));
        await(users.changeTrustRules(
                JOB.id(), Change.adding(List.of(new TrustRule("acme", Map.of("sub", "subject-1"))))));
        String renamed = "flare.oidc.acme { issuer = \"%s\", audience = flare, %s }".formatted(mock.issuer(), MAPPING);
        providers = new Providers(settings(renamed).oidc(), clock, Runnable::run);

        assertFails(people.logIn(withGroups("dev")), DENIED, "'corp'");
        assertFails(people.logInWithToken(withGroups("dev")), DENIED, "'corp'");
        assertFails(assumeJob(newJobToken()), DENIED, "'corp'");

        await(users.remove(anna, Optional.empty()));
        assertThat(await(people.logIn(withGroups("dev"))).name().value()).endsWith("@acme");
    }

    @Test
    void anotherIssuersPersonWithTheSameSubjectDoesNotGetTheUser() throws IOException {
        CanonicalId anna = await(people.logIn(token(Map.of("groups", "dev", "preferred_username", "anna"))))
                .id();
        try (MockProvider other = new MockProvider(clock)) {
            String moved =
                    "flare.oidc.corp { issuer = \"%s\", audience = flare, %s }".formatted(other.issuer(), MAPPING);
            Providers current = new Providers(settings(moved).oidc(), clock, Runnable::run);
            Function<String, CompletionStage<UserInfo>> logIn =
                    name -> current.verify(other.token(Map.of("groups", "dev", "preferred_username", name)))
                            .thenCompose(people::logIn);

            assertFails(logIn.apply("ben"), DENIED, "another issuer");
            assertThat(await(logIn.apply("anna")).id()).isEqualTo(anna);
            assertThat(await(logIn.apply("anna-married")).id()).isEqualTo(anna);
        }
    }

    @Test
    void olderTokenChangesNothingBeforeAndAfterAnUpgrade() {
        Providers.Verified older = withGroups("adm", "dev");
        await(people.logInWithToken(older));
        UserInfo anna = await(people.logIn(withGroups("dev")));

        assertThat(await(people.logInWithToken(older))).isEqualTo(anna);
        finishUpgrade();
        assertThat(await(people.logInWithToken(older))).isEqualTo(anna);
        assertThat(groupsAfter(withGroups("adm"))).containsExactly(ADMINS);
    }

    @ParameterizedTest
    @CsvSource({"ended, false", "ended, true", "removed, false", "removed, true", "disabled, true"})
    void aRevokedPersonCannotAssumeAnotherUser(String revocation, boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        UserProfile role = new UserProfile(
                new CanonicalId("a".repeat(CanonicalId.LENGTH)),
                new UserName("role"),
                Optional.empty(),
                Optional.empty());
        await(users.create(role, Optional.empty()));
        await(users.changeTrustRules(
                role.id(), Change.adding(List.of(new TrustRule("corp", Map.of("sub", "subject-1"))))));
        CanonicalId anna = await(people.logIn(withGroups("dev"))).id();
        long now = clock.instant().getEpochSecond();
        Function<Long, CompletionStage<WebIdentities.Identity>> assume = issued -> new WebIdentities(providers, users)
                .resolve(mock.token(Map.of("iat", issued)), Optional.of(role.name()), AuditEntry.NONE);
        assertThat(await(assume.apply(now)).user().id()).isEqualTo(role.id());

        await(
                switch (revocation) {
                    case "ended" -> users.endSessions(anna);
                    case "removed" -> users.remove(anna, Optional.empty());
                    default -> users.enable(anna, false);
                });

        assertFails(assume.apply(now), DENIED, revocation);
        if (!revocation.equals("disabled")) {
            clock.move(Duration.ofMinutes(1));
            assertThat(await(assume.apply(now + TOKEN_INTERVAL.toSeconds()))
                            .user()
                            .id())
                    .isEqualTo(role.id());
        }
    }

    @ParameterizedTest
    @CsvSource({"30, true", "55, true", "60, true", "55, false"})
    void revocationsCoverTokensOfAProviderWhoseClockIsAhead(int seconds, boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        createJob();
        CanonicalId anna = await(people.logIn(withGroups("adm", "dev"))).id();
        Providers.Verified ofAnna = token(Map.of(
                "groups",
                List.of("adm", "dev"),
                "iat",
                clock.instant().getEpochSecond() + TOKEN_INTERVAL.toSeconds() + seconds));
        String ofJob = mock.token(Map.of("iat", clock.instant().getEpochSecond() + seconds));

        await(users.endSessions(JOB.id()));
        assertFails(assumeJob(ofJob), DENIED, "were ended");

        await(users.policies().changeUser(anna, Change.none(), Change.removing(List.of(ADMINS))));
        assertThat(groupsAfter(ofAnna)).containsExactly(DEVS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removalCoversTokensOfAProviderWhoseClockIsAhead(boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        CanonicalId anna = await(people.logIn(withGroups("dev"))).id();
        Providers.Verified ahead = token(
                Map.of("groups", "dev", "iat", clock.instant().getEpochSecond() + TOKEN_INTERVAL.toSeconds() + 55));

        await(users.remove(anna, Optional.empty()));

        assertFails(people.logInWithToken(ahead), DENIED, "was removed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tokenDoesNotRestoreWhatAnAdministratorRemovedLater(boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        UserInfo anna = await(people.logIn(withGroups("adm", "dev")));
        Providers.Verified unused = withGroups("adm", "dev");

        await(users.policies().changeUser(anna.id(), Change.none(), Change.removing(List.of(ADMINS))));

        assertThat(groupsAfter(unused)).containsExactly(DEVS);
        assertThat(groupsAfter(withGroups("adm", "dev"))).containsExactly(ADMINS, DEVS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tokenFromBeforeTheEndOfSessionsOnlyRemovesGroups(boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        UserInfo anna = await(people.logIn(withGroups("dev")));
        Providers.Verified unused = withGroups("adm");
        await(users.endSessions(anna.id()));

        assertFails(people.logInWithToken(unused), DENIED, "only a newer token");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endOfSessionsRejectsEarlierTokensOfAPerson(boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        Providers.Verified older = withGroups("dev");
        await(users.endSessions(await(people.logInWithToken(older)).id()));

        assertFails(people.logInWithToken(older), DENIED, "were ended");
        assertThat(groupsAfter(withGroups("dev"))).containsExactly(DEVS);
        assertFails(people.logInWithToken(older), DENIED, "were ended");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endOfSessionsRejectsEarlierTokensOfAWorkload(boolean isFinalized) {
        await(users.create(JOB, Optional.empty()));
        await(users.endSessions(JOB.id()));
        await(users.changeTrustRules(
                JOB.id(), Change.adding(List.of(new TrustRule("corp", Map.of("sub", "subject-1"))))));
        if (isFinalized) {
            finishUpgrade();
        }
        await(users.endSessions(JOB.id()));
        long now = clock.instant().getEpochSecond();
        Function<Map<String, ?>, CompletionStage<WebIdentities.Identity>> assume =
                claims -> assumeJob(mock.token(claims));

        assertFails(assume.apply(Map.of("iat", now)), DENIED, "were ended");
        assertFails(assume.apply(Map.of()), DENIED, "were ended");
        clock.move(Duration.ofMinutes(1));
        assertThat(await(assume.apply(Map.of("iat", now + TOKEN_INTERVAL.toSeconds())))
                        .user()
                        .id())
                .isEqualTo(JOB.id());
        clock.move(Duration.ofDays(1));
        assertFails(assume.apply(Map.of()), DENIED, "Configure the provider to send iat");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void revocationRejectsAnUnusedTokenWithoutAnIssueTime(boolean removes, boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        CanonicalId id =
                await(people.logInWithToken(undatedToken(Duration.ofHours(1)))).id();
        Providers.Verified unused = undatedToken(Duration.ofDays(30));
        await(removes ? users.remove(id, Optional.empty()) : users.endSessions(id));
        clock.move(Duration.ofDays(2));

        assertFails(people.logInWithToken(unused), DENIED, "token");
        assertThat(groupsAfter(withGroups("dev"))).containsExactly(DEVS);
        assertFails(people.logInWithToken(unused), DENIED, "Configure the provider to send iat");
    }

    @ParameterizedTest
    @CsvSource({"groups, false", "groups, true", "policy, false", "policy, true"})
    void tokenThatIsTooOldToAddItsDenyGetsNoSession(String claim, boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        PolicyName deny = new PolicyName("dev");
        String document = """
                {"Statement": [{"Effect": "Deny", "Action": "s3:*", "Resource": "*"}]}""";
        await(users.policies().putPolicy(deny, document.getBytes(StandardCharsets.UTF_8)));
        await(users.policies().putGroup(DEVS, Change.adding(List.of(deny))));
        Map<String, List<String>> claims =
                new HashMap<>(Map.of("groups", List.of("adm"), "policy", List.of("readonly")));
        CanonicalId id = await(people.logIn(token(claims))).id();
        claims.put(claim, List.of("adm", "readonly", "dev"));
        Providers.Verified restricted = token(claims);
        await(users.policies().changeUser(id, Change.none(), Change.removing(List.of(ADMINS))));

        assertFails(people.logInWithToken(restricted), DENIED, "Request a new token");
        assertThat(await(people.logInWithToken(token(claims))).id()).isEqualTo(id);
    }

    @Test
    void overlappingEndsOfSessionsReviveNoToken() {
        createJob();
        CompletableFuture<Void> release = new CompletableFuture<>();
        UserService delaying = serviceThatDelaysARecord(release);
        CompletionStage<Void> first = delaying.endSessions(JOB.id());
        Awaitility.await().until(() -> release.getNumberOfDependents() > 0);
        String token = newJobToken();
        CompletionStage<Void> second = delaying.endSessions(JOB.id());
        release.complete(null);
        await(first);
        await(second);

        assertFails(assumeJob(token), DENIED, "were ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"groups", "policy"})
    void referenceInsteadOfAClaimLiftsNoDeny(String claim) {
        PolicyName deny = new PolicyName("dev");
        String document = """
                {"Statement": [{"Effect": "Deny", "Action": "s3:*", "Resource": "*"}]}""";
        await(users.policies().putPolicy(deny, document.getBytes(StandardCharsets.UTF_8)));
        await(users.policies().putGroup(DEVS, Change.adding(List.of(deny))));
        CanonicalId id = await(people.logIn(token(Map.of(claim, List.of("adm", "dev", "readonly")))))
                .id();
        await(users.policies().changeUser(id, Change.adding(List.of(new PolicyName("readwrite"))), Change.none()));
        Map<String, ?> reference = Map.of("_claim_names", Map.of(claim, "src1"));

        assertFails(people.logIn(token(reference)), DENIED, "too many groups");
        assertFails(people.logInWithToken(token(reference)), DENIED, "too many groups");
        assertThat(await(users.find(id)).orElseThrow().providerGrants())
                .isEqualTo(
                        claim.equals("groups")
                                ? new ProviderGrants(Set.of(), Set.of(DEVS))
                                : new ProviderGrants(Set.of(deny), Set.of()));

        await(users.policies().changeUser(id, Change.adding(List.of(deny)), Change.adding(List.of(DEVS))));
        assertThat(await(people.logIn(token(reference))).id()).isEqualTo(id);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void firstTokenAfterAnUpgradeAddsNothingUnlessItIsRecent(boolean restarts, boolean finishes) {
        clock.move(Duration.ofSeconds(1));
        long now = clock.instant().getEpochSecond();
        String older = mock.token(
                Map.of("groups", List.of("adm", "dev"), "email", "old@example.com", "iat", now, "exp", now + 3600));
        // Earlier versions stored no issue time.
        UserInfo anna = await(people.logIn(await(providers.verify(mock.token(Map.of("groups", "dev"))))));
        clock.move(Duration.ofSeconds(restarts ? 1 : 600));
        if (restarts) {
            providers = providers(MAPPING);
        }
        if (finishes) {
            finishUpgrade();
        }

        assertThat(groupsAfter(await(providers.verify(older)))).containsExactly(DEVS);
        assertThat(await(users.find(anna.id())).orElseThrow().origin()).isEqualTo(anna.origin());
        assertThat(groupsAfter(withGroups("adm"))).containsExactly(ADMINS);
    }

    @Test
    void tokenOfUnknownOrderDoesNotRestoreAGroup() {
        finishUpgrade();
        await(people.logIn(withGroups("adm", "dev")));
        await(people.logIn(withGroups("dev")));
        long now = clock.instant().getEpochSecond();
        List<String> both = List.of("adm", "dev");

        assertThat(groupsAfter(token(Map.of("groups", both, "iat", now)))).containsExactly(DEVS);
        await(people.logIn(withGroups("dev")));
        assertThat(groupsAfter(await(providers.verify(mock.token(Map.of("groups", both))))))
                .containsExactly(DEVS);
        assertThat(groupsAfter(token(Map.of("groups", both, "iat", now + 3600))))
                .containsExactly(DEVS);
        assertThat(groupsAfter(withGroups("adm"))).containsExactly(ADMINS);
    }

    @ParameterizedTest
    @ValueSource(ints = {UserInfo.MAX_ATTACHED_POLICIES, ExternalLogin.MAX_NAMES + 1})
    void loginWithTooManyPoliciesStillRemovesLostOnes(int count) {
        List<String> names = IntStream.range(0, count).mapToObj(i -> "p" + i).toList();
        names.subList(0, UserInfo.MAX_ATTACHED_POLICIES)
                .forEach(name -> await(users.policies().putPolicy(new PolicyName(name), new byte[1])));
        CanonicalId id = await(people.logIn(token(Map.of("policy", "readwrite", "groups", "dev"))))
                .id();

        assertThatThrownBy(() -> await(people.logIn(token(Map.of("policy", names, "groups", "dev")))))
                .hasMessageContaining("the limit");

        UserInfo anna = await(users.find(id)).orElseThrow();
        assertThat(anna.attachedPolicies()).containsExactly(PolicyName.OWN_KEYS);
        assertThat(anna.groups()).containsExactly(DEVS);
    }

    @Test
    void matchesOnlyWholeGroupNames() {
        assertFails(people.logIn(token(Map.of("groups", "sales, adm"))), DENIED, "'sales, adm'");
        assertThat(groupsAfter(token(Map.of("groups", "cn=a,dc=corp")))).containsExactly(DEVS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nameOfARemovedUserReturnsOnlyToTheSamePersonWithANewToken(boolean isFinalized) {
        if (isFinalized) {
            finishUpgrade();
        }
        Providers.Verified older = withGroups("dev");
        UserInfo anna = await(people.logIn(older));
        await(users.remove(anna.id(), Optional.empty()));

        UserInfo other =
                await(people.logIn(token(Map.of("sub", "other", "preferred_username", "änna", "groups", "dev"))));

        assertThat(other.name().value()).matches("anna-[0-9a-f]{6}@corp");
        assertFails(people.logInWithToken(older), DENIED, "was removed");
        assertThat(await(people.logInWithToken(withGroups("dev"))).name()).isEqualTo(anna.name());
        assertFails(people.logInWithToken(older), DENIED, "were ended");
    }

    @Test
    void disabledLocalUserBlocksTheFirstLoginAndKeepsItsNameAfterRemoval() {
        finishUpgrade();
        CanonicalId id = new CanonicalId("a".repeat(CanonicalId.LENGTH));
        await(users.create(
                new UserProfile(id, new UserName("anna@corp"), Optional.empty(), Optional.empty()), Optional.empty()));
        await(users.enable(id, false));
        assertFails(people.logIn(withGroups("dev")), DENIED, "anna@corp is disabled");

        await(users.remove(id, Optional.empty()));
        assertThat(await(people.logIn(withGroups("dev"))).name().value()).startsWith("anna-");
    }

    @Test
    void explainsAReferenceToGroupsAndRemovesTheUnconfirmedGroups() {
        Map<String, ?> reference = Map.of("_claim_names", Map.of("groups", "src1"));
        assertFails(people.logIn(token(reference)), DENIED, "too many groups");
        UserInfo anna = await(people.logIn(withGroups("dev")));

        assertFails(people.logIn(token(reference)), DENIED, "too many groups");
        assertThat(await(users.find(anna.id())).orElseThrow().groups()).isEmpty();

        assertThat(groupsAfter(withGroups("dev"))).containsExactly(DEVS);
        assertFails(people.logInWithToken(token(Map.of("hasgroups", true))), DENIED, "too many groups");
        assertThat(await(users.find(anna.id())).orElseThrow().groups()).containsExactly(DEVS);
        assertFails(people.logInWithToken(token(reference)), DENIED, "too many groups");
        assertThat(await(users.find(anna.id())).orElseThrow().groups()).isEmpty();
    }

    @Test
    void explainsAnUnverifiedAddress() {
        Providers byAddress = providers("groups-claim = email, groups = [\"anna@example.com=admins\"]");
        String token = mock.token(Map.of("email", "anna@example.com", "email_verified", false));

        assertFails(people.logIn(await(byAddress.verify(token))), DENIED, "unverified");
    }

    @Test
    void readsRolesFromTheKeysOfAnObjectButNotForTrustRules() {
        Providers.Verified token = token(Map.of("groups", Map.of("dev", Map.of("1234", "example.com"), "adm", false)));

        assertThat(groupsAfter(token)).containsExactly(DEVS);
        assertThat(token.claims().all("groups")).isEmpty();
    }

    private void createJob() {
        await(users.create(JOB, Optional.empty()));
        await(users.changeTrustRules(
                JOB.id(), Change.adding(List.of(new TrustRule("corp", Map.of("sub", "subject-1"))))));
    }

    private String newJobToken() {
        clock.move(Duration.ofSeconds(1));
        return mock.token(Map.of("iat", clock.instant().getEpochSecond()));
    }

    private CompletionStage<WebIdentities.Identity> assumeJob(String token) {
        return new WebIdentities(providers, users).resolve(token, Optional.of(JOB.name()), AuditEntry.NONE);
    }

    /** Returns a service whose first record of a revocation waits for {@code release}. */
    private UserService serviceThatDelaysARecord(CompletionStage<Void> release) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Metadata delaying = new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                return command instanceof Command.SaveCursor && isFirst.getAndSet(false)
                        ? release.thenCompose(released -> super.submit(command, limit))
                        : super.submit(command, limit);
            }
        };
        return new UserService(delaying, Duration.ofSeconds(5), clock);
    }

    private Providers.Verified undatedToken(Duration lifetime) {
        return await(providers.verify(mock.token(
                Map.of("groups", "dev", "exp", clock.instant().plus(lifetime).getEpochSecond()))));
    }

    private void finishUpgrade() {
        await(metadata.submit(new Command.RaiseFeatureLevel(FeatureLevel.SUPPORTED)));
    }

    private Set<GroupName> groupsAfter(Providers.Verified token) {
        return await(people.logInWithToken(token)).groups();
    }

    private Providers.Verified withGroups(String... groups) {
        return token(Map.of("groups", List.of(groups)));
    }

    /** Returns a token of Anna that is newer than everything before it. */
    private Providers.Verified token(Map<String, ?> changes) {
        clock.move(TOKEN_INTERVAL);
        Map<String, Object> claims = new HashMap<>(
                Map.of("preferred_username", "anna", "iat", clock.instant().getEpochSecond()));
        claims.putAll(changes);
        return await(providers.verify(mock.token(claims)));
    }
}
