package flare.auth.oidc;

import static flare.auth.oidc.OidcException.Kind.DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.UserService;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.ForwardingMetadata;
import flare.metadata.IdentityCommand;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.rows.Replica;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.UserInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a login that overlaps a revocation does not undo it, before and after an upgrade is finalized. */
@Tag("slow")
@ParameterizedClass
@ValueSource(ints = {11, 12})
class ConcurrentRevocationTest extends ProviderFixture {

    private static final GroupName ADMINS = new GroupName("admins");
    private static final GroupName DEVS = new GroupName("devs");
    private static final ProviderGrants REMAINING = new ProviderGrants(Set.of(), Set.of(DEVS));

    private final Providers providers = providers("groups = [\"adm=admins\", \"dev=devs\"], policy-claim = policy");
    private final CompletableFuture<Void> loginCommit = new CompletableFuture<>();
    private final int initialLevel;
    private final Replica replica;
    private final InMemoryMetadata metadata;
    private final UserService users;
    private final UserInfo user;

    ConcurrentRevocationTest(int level, @TempDir Path directory) throws IOException {
        initialLevel = level;
        replica = new Replica(directory);
        metadata = new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), clock::millis, level, replica.state());
        users = service(metadata);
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
    @ValueSource(booleans = {false, true})
    void aLateLoginDoesNotRestoreARemovedUser(boolean changesUser) {
        CompletionStage<UserInfo> login = startDelayedLogin(changesUser ? newTokenWithName() : newToken());
        await(users.remove(user.id()));
        loginCommit.complete(null);

        assertFails(login, DENIED, "was removed");
        assertThat(await(users.find(user.name()))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateLoginDoesNotRestoreWithdrawnPermissions(boolean changesUser) {
        CompletionStage<UserInfo> login = startDelayedLogin(changesUser ? newTokenWithName() : newToken());
        await(withdraw());
        loginCommit.complete(null);

        assertThat(await(login).providerGrants()).isEqualTo(REMAINING);
        assertThat(storedGrants()).isEqualTo(REMAINING);

        logIn(newToken());
        assertThat(storedGrants()).isEqualTo(user.providerGrants());
    }

    @Test
    void overlappingLoginsLeaveTheGroupsOfOneToken() {
        CompletionStage<UserInfo> login = startDelayedLogin(newTokenWithName());
        logIn(newToken(List.of("dev")));
        loginCommit.complete(null);

        assertThat(await(login).groups())
                .isEqualTo(initialLevel < FeatureLevel.REVOCATIONS ? Set.of(ADMINS, DEVS) : Set.of(DEVS));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRetryRepairsALoginThatCommittedAfterItFailed(boolean usesOlderToken, boolean upgrades) {
        Providers.Verified older = newToken();
        List<Command<?>> late = new ArrayList<>();
        Metadata failing = new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                late.add(command);
                return CompletableFuture.failedFuture(new IOException("The outcome is unknown"));
            }
        };
        Providers.Verified token = newTokenWithName();
        assertThat(new ExternalUsers(service(failing)).logInWithToken(token)).failsWithin(Duration.ofSeconds(30));
        await(withdraw());
        late.forEach(command -> await(metadata.submit(command)));
        if (upgrades) {
            finishUpgrade();
        }

        assertThat(logIn(usesOlderToken ? older : token).providerGrants()).isEqualTo(REMAINING);
    }

    @Test
    void aLoginDoesNotApplyHalfOfAFailedReplacement() {
        Providers.Verified token = newToken();
        assertThat(replaceAdminsWith(users, "mistyped")).failsWithin(Duration.ofSeconds(30));

        assertThat(logIn(token).groups()).contains(ADMINS);
    }

    @Test
    void aLateLoginDoesNotRestoreAReplacedGroup() {
        CompletionStage<UserInfo> login = startDelayedLogin(newTokenWithName());
        await(replaceAdminsWith(users, "readonly"));
        loginCommit.complete(null);

        assertThat(await(login).groups()).containsExactly(DEVS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplacementRepairsALoginThatCommitsRightAfterIt(boolean upgrades) {
        CompletionStage<UserInfo> login = startDelayedLogin(newTokenWithName());
        Metadata interleaved = new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                CompletionStage<R> committed = super.submit(command, limit);
                if (!(command instanceof IdentityCommand.ChangeUser) || loginCommit.isDone()) {
                    return committed;
                }
                return committed.thenCompose(result -> {
                    loginCommit.complete(null);
                    return login.thenApplyAsync(done -> {
                        if (upgrades) {
                            finishUpgrade();
                        }
                        return result;
                    });
                });
            }
        };

        await(replaceAdminsWith(service(interleaved), "readonly"));

        assertThat(storedGrants().groups()).containsExactly(DEVS);
    }

    @Test
    void parallelLoginsWithOneTokenKeepTheGroupThatItAdds() {
        logIn(newToken(List.of("dev")));
        Providers.Verified token = newToken(List.of("adm"));
        CompletableFuture<Void> userRead = new CompletableFuture<>();
        Metadata slow = new ForwardingMetadata(() -> metadata) {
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
    void theNewerOfTwoOverlappingTokensSetsItsGroupsAtItsNextLogin() {
        logIn(newToken(List.of("dev")));
        CompletionStage<UserInfo> older = startDelayedLogin(newToken(Map.of("groups", "dev", "name", "New Name")));
        Providers.Verified newer = newToken(List.of("adm"));
        logIn(newer);
        loginCommit.complete(null);
        await(older);

        assertThat(logIn(newer).groups()).containsExactly(ADMINS);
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
    void aUsedTokenDoesNotRestoreAGroupIfTheProviderSendsNoIssueTimes() {
        Providers.Verified first = undatedTokenOfAnotherPerson(List.of("adm", "dev"));
        logIn(first);
        logIn(undatedTokenOfAnotherPerson(List.of("dev")));

        assertThat(logIn(first).groups()).containsExactly(DEVS);
    }

    @Test
    void keepsAGroupThatALoginThroughAnOlderVersionRestored() {
        await(withdraw());
        Providers.Verified token = newTokenWithName();
        ExternalIdentity origin = user.origin().orElseThrow();
        await(users.logInExternal(new ExternalLogin(
                user.profile(),
                new ExternalIdentity(origin.provider(), origin.subject(), Map.of()),
                Set.of(),
                Set.of(ADMINS, DEVS))));
        clock.move(Duration.ofMinutes(6));

        assertThat(logIn(token).groups()).contains(ADMINS);
    }

    @Test
    void aLateLoginKeepsAGroupThatAnAdministratorAttachedAgain() {
        CompletionStage<UserInfo> login = startDelayedLogin(newTokenWithName());
        await(withdraw());
        await(users.policies().changeUser(user.id(), Change.none(), Change.adding(Set.of(ADMINS))));
        loginCommit.complete(null);

        assertThat(await(login).groups()).containsExactlyInAnyOrder(ADMINS, DEVS);
    }

    @Test
    void aLateLoginKeepsTheUserThatANewerLoginCreated() {
        CompletionStage<UserInfo> login = startDelayedLogin(newTokenWithName());
        await(users.remove(user.id()));
        UserInfo created = logIn(newToken());
        loginCommit.complete(null);

        assertFails(login, DENIED, "was removed");
        assertThat(await(users.find(created.id()))).isPresent();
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUsedTokenDoesNotRestoreWhatAnUndatedTokenRemoved(boolean upgrades) {
        Providers.Verified used = newToken();
        logIn(used);
        if (upgrades) {
            finishUpgrade();
        }
        logIn(await(providers.verify(mock.token(Map.of("groups", "dev", "policy", "unknown")))));

        assertThat(logIn(used).providerGrants()).isEqualTo(REMAINING);
    }

    @Test
    void aWithdrawalCoversAUsedTokenOfAProviderWhoseClockIsAhead() {
        clock.move(Duration.ofSeconds(50));
        Providers.Verified used = newToken();
        clock.move(Duration.ofSeconds(-50));
        logIn(used);
        finishUpgrade();
        await(withdraw());

        assertThat(logIn(used).providerGrants()).isEqualTo(REMAINING);
    }

    @Test
    void aSessionDoesNotLackADenyThatAConcurrentLoginRemoved() {
        addDenyToAdmins();
        Providers.Verified older = newToken(List.of("dev"));
        CompletionStage<UserInfo> login = startDelayedLogin(newToken());
        logIn(older);
        loginCommit.complete(null);

        if (initialLevel < FeatureLevel.REVOCATIONS) {
            assertFails(login, DENIED, "with a Deny");
        } else {
            assertThat(await(login).groups()).contains(ADMINS);
        }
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

    private void finishUpgrade() {
        if (initialLevel < FeatureLevel.REVOCATIONS) {
            await(metadata.submit(new Command.RaiseFeatureLevel(FeatureLevel.REVOCATIONS)));
        }
    }

    private UserInfo logIn(Providers.Verified token) {
        return await(new ExternalUsers(users).logInWithToken(token));
    }

    /** Returns when the login has made its checks. Its command then waits for {@link #loginCommit}. */
    private CompletionStage<UserInfo> startDelayedLogin(Providers.Verified token) {
        CompletableFuture<Void> submitted = new CompletableFuture<>();
        Metadata slow = new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                submitted.complete(null);
                return loginCommit.thenCompose(released -> super.submit(command, limit));
            }
        };
        CompletionStage<UserInfo> login = new ExternalUsers(service(slow)).logInWithToken(token);
        await(submitted);
        return login;
    }

    private CompletionStage<Void> withdraw() {
        return users.policies()
                .changeUser(
                        user.id(),
                        Change.removing(Set.of(new PolicyName("readwrite"))),
                        Change.removing(Set.of(ADMINS)));
    }

    private CompletionStage<Void> replaceAdminsWith(UserService service, String policy) {
        return service.policies()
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

    /** A login with this token must write the user's row, because it changes the display name. */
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
}
