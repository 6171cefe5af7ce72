package flare.auth.oidc;

import static flare.auth.oidc.OidcException.Kind.DENIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.iam.UserService;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.ForwardingMetadata;
import flare.metadata.IdentityCommand;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.Session;
import flare.metadata.rows.Replica;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a login that overlaps a revocation does not undo it. */
@Tag("slow")
class ConcurrentRevocationTest extends ProviderFixture {

    enum Revocation {
        REMOVAL,
        WITHDRAWAL,
        REPLACEMENT
    }

    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(200);
    private static final GroupName ADMINS = new GroupName("admins");
    private static final GroupName DEVS = new GroupName("devs");
    private static final ProviderGrants REMAINING = new ProviderGrants(Set.of(), Set.of(DEVS));

    private final Providers providers =
            providers("groups = [\"adm=admins\", \"dev=devs\", \"unused=missing\"], policy-claim = policy");
    private final CompletableFuture<Void> loginCommit = new CompletableFuture<>();
    private final Replica replica;
    private final InMemoryMetadata metadata;
    private final UserService users;
    private final OtherProcess other;
    private final UserService otherUsers;
    private final UserInfo user;

    ConcurrentRevocationTest(@TempDir Path directory) throws IOException {
        replica = new Replica(directory);
        metadata = new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), clock::millis, 12, replica.state());
        users = service(metadata);
        other = new OtherProcess();
        otherUsers = service(other);
        await(users.policies().putGroup(ADMINS, Change.none()));
        await(users.policies().putGroup(DEVS, Change.none()));
        user = logIn(newToken());
    }

    @AfterEach
    void checkConsistency() throws IOException {
        try (replica) {
            assertThat(replica.fsck(100).first()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLateLoginDoesNotUndoARevocation(Revocation revocation) {
        Providers.Verified token = newTokenWithName();
        CompletionStage<UserInfo> login = startDelayedLogin(token);
        CompletionStage<Void> revoked = revoke(revocation);
        loginCommit.complete(null);
        await(revoked);
        await(login.handle((result, failure) -> true));
        assertRevoked(revocation);

        await(new ExternalUsers(users).logInWithToken(token).handle((result, failure) -> true));
        assertRevoked(revocation);
        waitOutClockSkew();
        assertThat(logIn(newToken()).groups()).contains(ADMINS);
    }

    @ParameterizedTest
    @EnumSource
    void aLoginThatCrashesAfterItsWriteDoesNotUndoARevocation(Revocation revocation) {
        other.crashesAfterLogin = true;
        startDelayedLogin(newTokenWithName());
        CompletionStage<Void> revoked = revoke(revocation);
        loginCommit.complete(null);
        other.expireSession();
        await(revoked);

        assertRevoked(revocation);
    }

    @ParameterizedTest
    @EnumSource
    void aLoginThatOutlivesItsSessionDoesNotUndoARevocation(Revocation revocation) {
        other.crashesAfterLogin = true;
        startDelayedLogin(newTokenWithName());
        other.expireSession();
        other.session = metadata.openSession("api-2");
        await(revoke(revocation));
        loginCommit.complete(null);

        assertRevoked(revocation);
    }

    @ParameterizedTest
    @EnumSource
    void aLoginThatCommitsAfterItsTimeoutDoesNotUndoARevocation(Revocation revocation) {
        ExternalUsers impatient = new ExternalUsers(new UserService(other, SHORT_TIMEOUT, clock));
        assertFault(impatient.logInWithToken(newTokenWithName()), Fault.UNAVAILABLE, "the outcome is unknown");
        CompletionStage<Void> revoked = revoke(revocation);
        loginCommit.complete(null);
        await(revoked);

        assertRevoked(revocation);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void theNewerOfTwoOverlappingLoginsSetsTheGroups(boolean onSameNode, boolean inBrowser) {
        Providers.Verified olderToken = newTokenWithName();
        CompletionStage<UserInfo> older = startDelayedLogin(olderToken);
        ExternalUsers people = new ExternalUsers(onSameNode ? otherUsers : users);
        Providers.Verified token = newToken(List.of("dev"));
        CompletionStage<UserInfo> newer = inBrowser ? people.logIn(token) : people.logInWithToken(token);
        loginCommit.complete(null);
        await(older);
        await(newer);

        assertThat(storedGrants().groups()).containsExactly(DEVS);
        assertThat(logIn(olderToken).groups()).containsExactly(DEVS);
    }

    @Test
    void aRemovedPersonWithAnEarlierTokenWritesNothing() {
        Providers.Verified token = newToken();
        await(users.remove(user.id(), Optional.empty()));
        long index = metadata.status().appliedIndex();

        assertFails(new ExternalUsers(users).logInWithToken(token), DENIED, "was removed");
        assertThat(metadata.status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void aFirstLoginDoesNotGetTheNameOfAUserWhoIsRemovedMeanwhile() {
        String name = user.name().value().replace("@corp", "");
        CompletionStage<UserInfo> login =
                startDelayedLogin(newToken(Map.of("sub", "another", "preferred_username", name, "groups", "dev")));
        await(users.remove(user.id(), Optional.empty()));
        loginCommit.complete(null);

        assertThat(await(login).name().value()).startsWith(name + "-");
    }

    @Test
    void aFirstLoginDoesNotGetTheNameOfAUserWhoIsCreatedAndRemovedMeanwhile() {
        CompletionStage<UserInfo> delayed = startDelayedLogin(tokenOfBob("second"));
        UserInfo removed = logIn(tokenOfBob("third"));
        await(users.remove(removed.id(), Optional.empty()));
        loginCommit.complete(null);

        assertThat(await(delayed).name()).isNotEqualTo(removed.name());
    }

    @Test
    void parallelFirstLoginsOfOnePersonCreateOneUserWithTheNewerGroups() {
        CompletionStage<UserInfo> older =
                startDelayedLogin(newToken(Map.of("sub", "another", "groups", List.of("adm", "dev"))));
        CompletionStage<UserInfo> newer =
                new ExternalUsers(users).logInWithToken(newToken(Map.of("sub", "another", "groups", "dev")));
        loginCommit.complete(null);

        assertThat(await(older).id()).isEqualTo(await(newer).id());
        assertThat(await(users.findByOrigin("corp", "another")).orElseThrow().groups())
                .containsExactly(DEVS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierTokenNeverRestoresWhatAnUndatedTokenRemoved(boolean reducesAgain) {
        logIn(undatedTokenOfAnotherPerson(List.of("adm", "dev")));
        Providers.Verified reducing = newToken(Map.of("sub", "another", "groups", "unmapped"));
        Providers.Verified earlier = newToken(Map.of("sub", "another", "groups", List.of("adm", "dev")));
        clock.move(Duration.ofSeconds(1));
        CanonicalId id = logIn(undatedTokenOfAnotherPerson(List.of("dev"))).id();

        for (Providers.Verified token : List.of(reducesAgain ? reducing : earlier, earlier)) {
            await(new ExternalUsers(users).logInWithToken(token).handle((result, failure) -> true));
        }
        assertThat(await(users.find(id)).orElseThrow().groups()).doesNotContain(ADMINS);
    }

    @Test
    void aPersonWithoutPermissionsWritesNothing() {
        long index = metadata.status().appliedIndex();
        Providers.Verified token = undatedTokenOfAnotherPerson(List.of("unmapped"));

        assertFails(new ExternalUsers(users).logInWithToken(token), DENIED, "no permissions");
        assertFails(new ExternalUsers(users).logIn(token), DENIED, "no permissions");
        assertThat(metadata.status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void aPersonWhoseGroupsAndPoliciesDoNotExistWritesNothing() {
        Providers.Verified token = await(
                providers.verify(mock.token(Map.of("sub", "another", "groups", "unused", "policy", "offline_access"))));
        long index = metadata.status().appliedIndex();

        assertFails(new ExternalUsers(users).logInWithToken(token), DENIED, "no permissions");
        assertFails(new ExternalUsers(users).logIn(token), DENIED, "no permissions");
        assertThat(metadata.status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void aPersonWhoMayHaveAnUnconfirmedDenyWritesNothing() {
        addDenyToAdmins();
        Providers.Verified token = newToken(Map.of("sub", "another", "_claim_names", Map.of("groups", "src1")));
        long index = metadata.status().appliedIndex();

        assertFails(new ExternalUsers(users).logInWithToken(token), DENIED, "whether a Deny applies");
        assertThat(metadata.status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void aLocalUserThatIsCreatedAgainWithItsIdAcceptsEarlierTokens() {
        await(users.remove(createLocalUser("job@acme"), Optional.empty()));
        Optional<UserInfo> again = await(users.find(createLocalUser("job@acme")));

        assertThat(await(users.findTokenCutoffs("corp", "workload", again)))
                .isEqualTo(new UserService.TokenCutoffs(0, 0, false));
    }

    @Test
    void aPersonWhoIsBlockedByADisabledLocalUserWritesNothing() {
        await(users.enable(createLocalUser("bob@corp"), false));
        long index = metadata.status().appliedIndex();

        assertFails(new ExternalUsers(users).logInWithToken(tokenOfBob("another")), DENIED, "bob@corp is disabled");
        assertThat(metadata.status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void aFirstLoginDoesNotGetTheNameOfARemovedLocalUser() {
        await(users.remove(createLocalUser("bob@corp"), Optional.empty()));

        assertThat(logIn(tokenOfBob("another")).name().value()).startsWith("bob-");
    }

    @Test
    void aFirstLoginDoesNotGetTheNameOfALocalUserWhoIsCreatedAndRemovedMeanwhile() {
        CompletionStage<UserInfo> login = startDelayedLogin(tokenOfBob("another"));
        await(users.remove(createLocalUser("bob@corp"), Optional.empty()));
        loginCommit.complete(null);

        assertThat(await(login).name().value()).startsWith("bob-");
    }

    @Test
    void aLoginWhoseUserIsRemovedAfterItsWriteIsDenied() {
        Metadata removing = new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                return super.submit(command, limit)
                        .thenCompose(result ->
                                users.remove(user.id(), Optional.empty()).thenApply(removed -> result));
            }
        };

        assertFails(new ExternalUsers(service(removing)).logInWithToken(newToken()), DENIED, "was removed");
    }

    @Test
    void aLoginWritesOnce() {
        long index = metadata.status().appliedIndex();

        logIn(newToken());
        assertThat(metadata.status().appliedIndex()).isEqualTo(index + 1);
    }

    @Test
    void aLoginDoesNotApplyHalfOfAFailedReplacement() {
        Providers.Verified token = newToken();
        assertThat(replaceAdminsWith("mistyped")).failsWithin(Duration.ofSeconds(30));

        assertThat(logIn(token).groups()).contains(ADMINS);
    }

    @Test
    void parallelLoginsWithOneTokenKeepTheGroupThatItAdds() {
        logIn(newToken(List.of("dev")));
        Providers.Verified token = newToken(List.of("adm"));
        CompletableFuture<Void> userRead = new CompletableFuture<>();
        Metadata slow = new ForwardingMetadata(() -> other) {
            @Override
            public <R> CompletionStage<R> read(Query<R> query) {
                return super.read(query).thenCompose(result -> {
                    userRead.complete(null);
                    return loginCommit.thenApply(released -> result);
                });
            }
        };
        CompletionStage<UserInfo> second = new ExternalUsers(service(slow)).logInWithToken(token);
        await(userRead);
        logIn(token);
        loginCommit.complete(null);

        assertThat(await(second).groups()).containsExactly(ADMINS);
    }

    @Test
    void anOldTokenKeepsAGroupThatABrowserLoginRestored() {
        Providers.Verified older = newToken(List.of("dev"));
        Providers.Verified sameSecond = newToken();
        await(withdraw());
        await(new ExternalUsers(users).logIn(sameSecond));

        assertThat(logIn(older).groups()).contains(ADMINS);
    }

    @Test
    void aTokenDoesNotRestoreWhatATokenOfTheSameSecondRemoved() {
        Providers.Verified first = newToken();
        clock.move(Duration.ofSeconds(-1));
        logIn(newToken(List.of("dev")));

        assertThat(logIn(first).groups()).containsExactly(DEVS);
        assertThat(logIn(newToken()).groups()).contains(ADMINS);
    }

    @Test
    void anInterruptedLoginDoesNotLetATokenOfTheSameSecondRestoreAGroup() {
        Providers.Verified first = newToken();
        clock.move(Duration.ofSeconds(-1));
        logIn(newToken(List.of("dev")));
        startDelayedLogin(newToken(List.of("unmapped")));
        other.expireSession();

        assertThat(logIn(first).groups()).containsExactly(DEVS);
    }

    @Test
    void aUsedTokenDoesNotRestoreAGroupIfTheProviderSendsNoIssueTimes() {
        Providers.Verified first = undatedTokenOfAnotherPerson(List.of("adm", "dev"));
        logIn(first);
        logIn(undatedTokenOfAnotherPerson(List.of("dev")));

        assertThat(logIn(first).groups()).containsExactly(DEVS);
    }

    @Test
    void aLateLoginKeepsAGroupThatAnAdministratorAttachedAgain() {
        CompletionStage<UserInfo> login = startDelayedLogin(newTokenWithName());
        CompletionStage<Void> attached = withdraw()
                .thenCompose(
                        done -> users.policies().changeUser(user.id(), Change.none(), Change.adding(Set.of(ADMINS))));
        loginCommit.complete(null);
        await(attached);

        assertThat(await(login).groups()).containsExactlyInAnyOrder(ADMINS, DEVS);
        assertThat(await(users.find(user.id())).orElseThrow().groups()).contains(ADMINS);
    }

    @Test
    void aLateLoginKeepsTheUserThatANewerLoginCreated() {
        CompletionStage<UserInfo> login = startDelayedLogin(newTokenWithName());
        other.expireSession();
        await(users.remove(user.id(), Optional.empty()));
        waitOutClockSkew();
        UserInfo created = logIn(newToken());
        loginCommit.complete(null);

        assertFault(login, Fault.UNAVAILABLE, "not live");
        assertThat(await(users.find(created.id()))).contains(created);
    }

    @Test
    void aLoginThatChangesNothingStillSupersedesOlderTokens() {
        Providers.Verified older = newToken(List.of("dev"));
        logIn(newToken());

        logIn(older);
        assertThat(storedGrants()).isEqualTo(user.providerGrants());
    }

    @Test
    void aLoginAddsAClaimedPolicyOnceItExists() {
        PolicyName policy = new PolicyName("unknown");
        await(users.policies().putPolicy(policy, "{}".getBytes(StandardCharsets.UTF_8)));

        logIn(newToken());
        assertThat(storedGrants().policies()).contains(policy);
    }

    @Test
    void aUsedTokenDoesNotRestoreWhatAnUndatedTokenRemoved() {
        Providers.Verified used = newToken();
        logIn(used);
        logIn(await(providers.verify(mock.token(Map.of("groups", "dev", "policy", "unknown")))));

        assertThat(logIn(used).providerGrants()).isEqualTo(REMAINING);
    }

    @Test
    void aWithdrawalCoversAUsedTokenOfAProviderWhoseClockIsAhead() {
        clock.move(Duration.ofSeconds(50));
        Providers.Verified used = newToken();
        clock.move(Duration.ofSeconds(-50));
        logIn(used);
        await(withdraw());

        assertThat(logIn(used).providerGrants()).isEqualTo(REMAINING);
    }

    @Test
    void aConcurrentLoginWithAnOlderTokenDoesNotRemoveADeny() {
        addDenyToAdmins();
        Providers.Verified older = newToken(List.of("dev"));
        CompletionStage<UserInfo> login = startDelayedLogin(newToken());
        CompletionStage<UserInfo> concurrent = new ExternalUsers(users).logInWithToken(older);
        loginCommit.complete(null);
        await(concurrent);

        assertThat(await(login).groups()).contains(ADMINS);
        assertThat(storedGrants().groups()).contains(ADMINS);
    }

    @Test
    void aSupersededTokenGetsTheCurrentPermissions() {
        logIn(newToken(List.of("dev")));
        Providers.Verified older = newToken();
        logIn(newToken(List.of("dev")));

        assertThat(logIn(older).groups()).containsExactly(DEVS);
    }

    @Test
    void aRefusedLoginDoesNotLetAnOlderTokenAvoidItsDeny() {
        addDenyToAdmins();
        Providers.Verified older = newToken();
        Providers.Verified newer = newToken();
        await(withdraw());

        for (Providers.Verified token : List.of(newer, older)) {
            assertFails(new ExternalUsers(users).logInWithToken(token), DENIED, "with a Deny");
        }
    }

    private void addDenyToAdmins() {
        await(users.policies().enableGroup(ADMINS, false));
    }

    /** A revocation also covers the tokens of the following minute. */
    private void waitOutClockSkew() {
        clock.move(Duration.ofMinutes(1));
    }

    private UserInfo logIn(Providers.Verified token) {
        return await(new ExternalUsers(users).logInWithToken(token));
    }

    /** Returns when the login has made its checks. Its command then waits for {@link #loginCommit}. */
    private CompletionStage<UserInfo> startDelayedLogin(Providers.Verified token) {
        CompletionStage<UserInfo> login = new ExternalUsers(otherUsers).logInWithToken(token);
        assertThat(other.loginSubmitted).succeedsWithin(Duration.ofSeconds(30));
        return login;
    }

    private CanonicalId createLocalUser(String name) {
        CanonicalId id = new CanonicalId("a".repeat(CanonicalId.LENGTH));
        await(users.create(
                new UserProfile(id, new UserName(name), Optional.empty(), Optional.empty()), Optional.empty()));
        return id;
    }

    private Providers.Verified tokenOfBob(String subject) {
        return newToken(Map.of("sub", subject, "preferred_username", "bob", "groups", "dev"));
    }

    private CompletionStage<Void> revoke(Revocation revocation) {
        return switch (revocation) {
            case REMOVAL -> users.remove(user.id(), Optional.empty());
            case WITHDRAWAL -> withdraw();
            case REPLACEMENT -> replaceAdminsWith("readonly");
        };
    }

    private void assertRevoked(Revocation revocation) {
        switch (revocation) {
            case REMOVAL ->
                assertThat(await(users.findByOrigin("corp", "subject-1"))).isEmpty();
            case WITHDRAWAL -> assertThat(storedGrants()).isEqualTo(REMAINING);
            case REPLACEMENT -> assertThat(storedGrants().groups()).containsExactly(DEVS);
        }
    }

    private static void assertFault(CompletionStage<?> stage, Fault fault, String message) {
        assertThatThrownBy(() -> await(stage))
                .cause()
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        FlareException.class, error -> assertThat(error.fault()).isEqualTo(fault));
    }

    private CompletionStage<Void> withdraw() {
        return users.policies()
                .changeUser(
                        user.id(),
                        Change.removing(Set.of(new PolicyName("readwrite"))),
                        Change.removing(Set.of(ADMINS)));
    }

    private CompletionStage<Void> replaceAdminsWith(String policy) {
        return users.policies()
                .changeUser(user.id(), Change.adding(Set.of(new PolicyName(policy))), Change.removing(Set.of(ADMINS)));
    }

    private Providers.Verified undatedTokenOfAnotherPerson(List<String> groups) {
        return await(providers.verify(mock.token(Map.of("sub", "another", "groups", groups))));
    }

    private ProviderGrants storedGrants() {
        return await(users.find(user.id())).orElseThrow().providerGrants();
    }

    private UserService service(Metadata view) {
        return new UserService(view, Duration.ofSeconds(30), clock);
    }

    private Providers.Verified newToken() {
        return newToken(List.of("adm", "dev"));
    }

    private Providers.Verified newToken(List<String> groups) {
        return newToken(Map.of("groups", groups));
    }

    private Providers.Verified newTokenWithName() {
        return newToken(Map.of("groups", List.of("adm", "dev"), "name", "New Name"));
    }

    private Providers.Verified newToken(Map<String, Object> claims) {
        clock.move(Duration.ofSeconds(1));
        Map<String, Object> all = new HashMap<>(claims);
        all.put("iat", clock.instant().getEpochSecond());
        all.put("policy", List.of("readwrite", "unknown"));
        return await(providers.verify(mock.token(all)));
    }

    /** A second API process with its own session. Its first login waits for {@link #loginCommit} on the way to the log. */
    private final class OtherProcess extends ForwardingMetadata {

        final CompletableFuture<Void> loginSubmitted = new CompletableFuture<>();
        volatile Session session = metadata.openSession("api-2");
        volatile boolean crashesAfterLogin;

        OtherProcess() {
            super(() -> metadata);
        }

        void expireSession() {
            await(metadata.submit(new Command.ExpireSession(session.id(), metadata.term())));
        }

        @Override
        public Session session() {
            return session;
        }

        @Override
        public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
            if (!(command instanceof IdentityCommand.LogInExternal) || loginSubmitted.isDone()) {
                return metadata.submitInSession(session.id(), command);
            }
            loginSubmitted.complete(null);
            return loginCommit.thenCompose(released -> {
                CompletionStage<R> outcome = metadata.submitInSession(session.id(), command);
                return crashesAfterLogin ? new CompletableFuture<R>() : outcome;
            });
        }
    }
}
