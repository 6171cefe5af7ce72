package flare.auth.oidc;

import static flare.auth.oidc.OidcException.Kind.DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.UserService;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.IdentityCommand;
import flare.metadata.InMemoryMetadata;
import flare.metadata.StartupWrites;
import flare.metadata.UnwritableMetadata;
import flare.metadata.WorkerCursor;
import flare.metadata.rows.Replica;
import flare.model.CanonicalId;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.SessionSecret;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.telemetry.audit.AuditEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that revocations from below feature level 12 stay in force. Each test applies the commands of an earlier version at
 * level 11, and then raises the level. Commit be222317 stored a record with each revocation, and older versions stored none.
 */
@Tag("slow")
class StoredRevocationsTest extends ProviderFixture {

    // The names under which be222317 stored its records.
    private static final String ANNA_ENDED = "revocation-iddnebac-pcfj-jigl-aaji-gpdnogknmcan";
    private static final String ANNA_WITHDRAWN = "revocation-ifdjdcio-ammj-jebb-bmaf-hhlhbnnjnkhf";
    private static final String ANNA_REDUCED = "revocation-jbopfhfp-oflg-jphk-benb-kggpmabaoege";
    private static final String ANNA_NAME = "revocation-ecmgonfo-mpae-jpof-algf-pekhbheibjmf";
    private static final String JOB_ENDED = "revocation-jalgijpp-mjdn-jgig-onof-legmkhgpajga";
    private static final String UPGRADE_STOPS = "revocation-fcggfjcj-cgmf-jilp-bhma-efodlglekfkl";

    private static final GroupName ADMINS = new GroupName("admins");
    private static final GroupName DEVS = new GroupName("devs");
    private static final UserProfile ANNA = profile("a", "anna@corp");
    private static final UserProfile JOB = profile("b", "job");

    private final Providers providers = providers("groups = [\"adm=admins\", \"dev=devs\"]");
    private final Replica replica;
    private final InMemoryMetadata metadata;
    private final UserService users;
    private final ExternalUsers people;

    StoredRevocationsTest(@TempDir Path directory) throws IOException {
        replica = new Replica(directory);
        metadata = new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), clock::millis, 11, replica.state());
        users = new UserService(metadata, Duration.ofSeconds(5), clock);
        people = new ExternalUsers(users);
        metadata.replay(new IdentityCommand.ChangeGroup(ADMINS, Change.none(), true));
        metadata.replay(new IdentityCommand.ChangeGroup(DEVS, Change.none(), true));
    }

    @AfterEach
    void closeReplica() throws IOException {
        replica.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {12, FeatureLevel.SUPPORTED})
    void aRecordedEndOfSessionsRejectsOnlyEarlierTokens(int level) {
        storeLogin(DEVS);
        Providers.Verified earlier = withGroups("dev");
        metadata.replay(recordEndOfSessions(ANNA_ENDED, ANNA));
        Providers.Verified later = withGroups("dev");
        recordUpgrade();
        raiseTo(level);

        assertFails(people.logInWithToken(earlier), DENIED, "were ended");
        assertThat(groupsAfter(later)).containsExactly(DEVS);
    }

    @ParameterizedTest
    @ValueSource(ints = {12, FeatureLevel.SUPPORTED})
    void aRecordedRemovalRejectsEarlierTokensAlsoForOtherUsers(int level) {
        createJob();
        storeLogin(DEVS);
        Providers.Verified earlier = withGroups("dev");
        String forJob = newJobToken();
        store(ANNA_ENDED, "", Map.of("millis", clock.millis(), "generation", 0L));
        metadata.replay(new Command.RemoveUser(ANNA.id()));
        raiseTo(level);

        assertFails(people.logInWithToken(earlier), DENIED, "was removed");
        assertFails(assumeJob(forJob), DENIED, "was removed");
        assertThat(groupsAfter(withGroups("dev"))).containsExactly(DEVS);
        assertFails(people.logInWithToken(earlier), DENIED, "was removed");
    }

    @ParameterizedTest
    @ValueSource(ints = {12, FeatureLevel.SUPPORTED})
    void aReservedNameReturnsOnlyToTheSamePerson(int level) {
        store(ANNA_NAME, "corp/subject-1", Map.of());
        raiseTo(level);
        UserInfo other = await(people.logIn(await(
                providers.verify(mock.token(Map.of("sub", "other", "preferred_username", "anna", "groups", "dev"))))));

        assertThat(other.name().value()).matches("anna-[0-9a-f]{6}@corp");
        assertThat(await(people.logIn(withGroups("dev"))).name()).isEqualTo(ANNA.name());
    }

    @Test
    void anEarlierTokenDoesNotUndoARecordedWithdrawal() {
        storeLogin(ADMINS, DEVS);
        Providers.Verified earlier = withGroups("adm", "dev");
        store(ANNA_WITHDRAWN, "", Map.of("millis", clock.millis(), "generation", 0L));
        withdrawAdmins();
        raiseTo(FeatureLevel.SUPPORTED);

        assertThat(groupsAfter(earlier)).containsExactly(DEVS);
        assertThat(groupsAfter(withGroups("adm", "dev"))).containsExactly(ADMINS, DEVS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordedLoginThatRemovedAGroupRestrictsTokensOnlyIfItWasApplied(boolean isApplied) {
        storeLogin(DEVS, ADMINS);
        Providers.Verified sameSecond = withGroups("adm", "dev");
        store(
                ANNA_REDUCED,
                fingerprint("group/admins\ngroup/devs".getBytes(StandardCharsets.UTF_8)),
                Map.of("millis", clock.millis(), "previous-millis", 0L, "issued-millis", clock.millis()));
        if (isApplied) {
            storeLogin(DEVS);
        } else {
            withdrawAdmins();
        }
        raiseTo(FeatureLevel.SUPPORTED);

        assertThat(groupsAfter(sameSecond)).isEqualTo(isApplied ? Set.of(DEVS) : Set.of(ADMINS, DEVS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnrecordedRevocationRejectsTokensFromBeforeTheUpgrade(boolean removes) {
        storeLogin(DEVS);
        Providers.Verified earlier = withGroups("dev");
        metadata.replay(removes ? new Command.RemoveUser(ANNA.id()) : endSessions(ANNA));
        upgrade();

        assertFails(people.logInWithToken(earlier), DENIED, "Request a new token");
        assertThat(await(users.findByOrigin("corp", "subject-1")).isEmpty()).isEqualTo(removes);
        assertThat(groupsAfter(withGroups("dev"))).containsExactly(DEVS);
        assertFails(people.logInWithToken(earlier), DENIED, "Request a new token");
    }

    @Test
    void theRecordedStopOfAnOlderProcessCountsAsTheUpgrade() {
        recordUpgrade();
        storeLogin(DEVS);
        Providers.Verified earlier = withGroups("dev");
        metadata.replay(endSessions(ANNA));
        store(UPGRADE_STOPS, "", Map.of("first-millis", clock.millis(), "millis", clock.millis()));
        raiseTo(FeatureLevel.SUPPORTED);

        assertFails(people.logInWithToken(earlier), DENIED, "were ended");
    }

    @Test
    void aUserThatWasCreatedDuringARollingUpgradeRejectsTheTokensOfItsPredecessor() {
        recordUpgrade();
        storeLogin(DEVS);
        Providers.Verified earlier = withGroups("dev");
        metadata.replay(new Command.RemoveUser(ANNA.id()));
        clock.move(Duration.ofSeconds(1));
        storeLogin(DEVS);
        Providers.Verified later = withGroups("dev");
        upgrade();

        assertFails(people.logInWithToken(earlier), DENIED, "Request a new token");
        assertThat(groupsAfter(later)).containsExactly(DEVS);
    }

    @Test
    void theUpgradeKeepsOtherTokensValidButLetsThemRestoreNothing() {
        storeLogin(ADMINS, DEVS);
        Providers.Verified earlier = withGroups("adm", "dev");
        withdrawAdmins();
        upgrade();

        assertThat(groupsAfter(earlier)).containsExactly(DEVS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theRecordOfARemovedUserWithTheSameIdHidesNoUnrecordedRevocation(int secondsUntilReuse) {
        createJob();
        metadata.replay(recordEndOfSessions(JOB_ENDED, JOB));
        metadata.replay(new Command.RemoveUser(JOB.id()));
        clock.move(Duration.ofSeconds(secondsUntilReuse));
        createJob();
        String token = newJobToken();
        metadata.replay(endSessions(JOB));
        upgrade();

        assertFails(assumeJob(token), DENIED, "were ended");
    }

    @Test
    void theRecordOfAFailedRevocationHidesNoUnrecordedRevocation() {
        createJob();
        recordEndOfSessions(JOB_ENDED, JOB);
        String token = newJobToken();
        metadata.replay(endSessions(JOB));
        upgrade();

        assertFails(assumeJob(token), DENIED, "were ended");
    }

    @Test
    void aRevocationAtLevel12CorrectsARecordFromAClockThatWasFarAhead() {
        createJob();
        store(
                JOB_ENDED,
                "",
                Map.of("millis", clock.millis() + Duration.ofDays(365).toMillis()));
        raiseTo(12);
        assertFails(assumeJob(newJobToken()), DENIED, "were ended");

        await(users.endSessions(JOB.id()));
        clock.move(Duration.ofHours(1));
        assertThat(await(assumeJob(newJobToken())).user().id()).isEqualTo(JOB.id());
    }

    @Test
    void anUnrecordedRevocationRejectsALongLivedTokenWithoutAnIssueTime() {
        storeUndatedLogin();
        Providers.Verified earlier = undatedToken("subject-1", Duration.ofDays(30));
        metadata.replay(endSessions(ANNA));
        upgrade();
        await(users.raiseTokenLifetime("corp", "subject-1", Duration.ofDays(30)));
        clock.move(Duration.ofSeconds(2));

        assertFails(people.logInWithToken(earlier), DENIED, "were ended");
        assertThat(groupsAfter(undatedToken("subject-1", Duration.ofDays(30)))).containsExactly(DEVS);
        clock.move(Duration.ofDays(29));
        assertFails(people.logInWithToken(earlier), DENIED, "were ended");
    }

    @Test
    void aLongLivedTokenOfAnotherPersonLocksNobodyOut() {
        storeUndatedLogin();
        metadata.replay(endSessions(ANNA));
        upgrade();
        clock.move(Duration.ofDays(2));
        groupsAfter(undatedToken("other", Duration.ofDays(365)));

        assertThat(groupsAfter(undatedToken("subject-1", Duration.ofHours(1)))).containsExactly(DEVS);
    }

    private void storeLogin(GroupName... groups) {
        storeLogin(Map.of("iat", Long.toString(clock.instant().getEpochSecond())), Set.of(groups));
    }

    private void storeUndatedLogin() {
        storeLogin(Map.of(), Set.of(DEVS));
    }

    private void storeLogin(Map<String, String> claims, Set<GroupName> groups) {
        ExternalIdentity identity = new ExternalIdentity("corp", "subject-1", claims);
        metadata.replay(new IdentityCommand.LogInExternal(
                new ExternalLogin(ANNA, identity, Set.of(), groups, ExternalLogin.Source.UNKNOWN),
                SessionSecret.random(new SecureRandom())));
    }

    private void createJob() {
        metadata.replay(new Command.CreateUser(JOB, Optional.empty()));
        metadata.replay(new IdentityCommand.ChangeTrustRules(
                JOB.id(), Change.adding(List.of(new TrustRule("corp", Map.of("sub", "subject-1"))))));
    }

    private void withdrawAdmins() {
        metadata.replay(new IdentityCommand.ChangeUser(ANNA.id(), Change.none(), Change.removing(List.of(ADMINS))));
    }

    /** Stores the record of a user's first end of sessions, and returns the command that belongs to it. */
    private IdentityCommand.SetSessionSecret recordEndOfSessions(String name, UserProfile user) {
        IdentityCommand.SetSessionSecret command = endSessions(user);
        store(name, fingerprint(command.secret().bytes()), Map.of("millis", clock.millis(), "generation", 1L));
        return command;
    }

    private static IdentityCommand.SetSessionSecret endSessions(UserProfile user) {
        return new IdentityCommand.SetSessionSecret(user.id(), SessionSecret.random(new SecureRandom()), true);
    }

    private void store(String name, String position, Map<String, Long> numbers) {
        metadata.replay(new Command.SaveCursor(name, new WorkerCursor(position, numbers), metadata.term()));
    }

    private void upgrade() {
        recordUpgrade();
        raiseTo(FeatureLevel.SUPPORTED);
    }

    /** Uses another instance of the service, so that the tests see only the stored time. Its first write fails. */
    private void recordUpgrade() {
        clock.move(Duration.ofSeconds(1));
        UnwritableMetadata starting = new UnwritableMetadata(metadata);
        try (StartupWrites writes = new StartupWrites()) {
            new UserService(starting, Duration.ofSeconds(5), clock).recordUpgrade(writes);
            starting.acceptWrites();
            await(writes.whenCommitted());
        }
    }

    private void raiseTo(int target) {
        for (int level = 12; level <= target; level++) {
            metadata.replay(new Command.RaiseFeatureLevel(level));
        }
    }

    private Set<GroupName> groupsAfter(Providers.Verified token) {
        return await(people.logInWithToken(token)).groups();
    }

    private CompletionStage<WebIdentities.Identity> assumeJob(String token) {
        return new WebIdentities(providers, users).resolve(token, Optional.of(JOB.name()), AuditEntry.NONE);
    }

    private String newJobToken() {
        clock.move(Duration.ofSeconds(1));
        return mock.token(Map.of("iat", clock.instant().getEpochSecond()));
    }

    private Providers.Verified withGroups(String... groups) {
        clock.move(Duration.ofSeconds(1));
        return await(providers.verify(mock.token(Map.of(
                "preferred_username",
                "anna",
                "groups",
                List.of(groups),
                "iat",
                clock.instant().getEpochSecond()))));
    }

    private Providers.Verified undatedToken(String subject, Duration lifetime) {
        long expiry = clock.instant().plus(lifetime).getEpochSecond();
        return await(providers.verify(mock.token(Map.of("sub", subject, "groups", "dev", "exp", expiry))));
    }

    private static String fingerprint(byte[] bytes) {
        return UUID.nameUUIDFromBytes(bytes).toString();
    }

    private static UserProfile profile(String digit, String name) {
        return new UserProfile(
                new CanonicalId(digit.repeat(CanonicalId.LENGTH)),
                new UserName(name),
                Optional.empty(),
                Optional.empty());
    }
}
