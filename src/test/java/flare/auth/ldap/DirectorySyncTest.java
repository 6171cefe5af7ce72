package flare.auth.ldap;

import static flare.auth.ldap.TestDirectory.dn;
import static flare.auth.ldap.TestDirectory.groupDn;
import static flare.auth.ldap.TestDirectory.password;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.unboundid.ldap.sdk.ResultCode;
import flare.auth.iam.RootAccount;
import flare.auth.iam.SessionIssuer;
import flare.auth.iam.SessionRequest;
import flare.auth.iam.TemporaryCredentials;
import flare.auth.iam.UserAccounts;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.background.housekeeping.DirectorySync;
import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.UserInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DirectorySyncTest extends DirectoryFixture {

    private static final String KEY = "ANNAS-KEY";

    private final UserAccounts accounts =
            new UserAccounts(new RootAccount(new AccessKeyId("root-key"), SecretKey.of("root-secret")), users, clock);
    private TemporaryCredentials session;

    @BeforeEach
    void logInAndCreateKey() {
        UserInfo anna = logIn("anna");
        await(users.addKey(anna.id(), new AccessCredentials(KEY, "a secret without expiry")));
        session = await(new SessionIssuer(users, clock)
                .issueForUser(anna, new SessionRequest(Duration.ofHours(1), Optional.empty(), Optional.empty())));
    }

    /** Runs one pass, and returns its alarm. */
    private Optional<String> sync(Optional<LdapDirectory> configured) {
        // The fast clock ends each step after one user.
        AtomicLong nanos = new AtomicLong();
        Worker worker = new DirectorySync(
                configured,
                new DirectoryUsers(users),
                new BlockingMetadata(metadata, Duration.ofSeconds(20)),
                () -> nanos.addAndGet(Duration.ofSeconds(5).toNanos()));
        while (worker.step() instanceof Worker.Step.Busy) {
            assertThat(worker.stats().done()).isLessThan(100);
        }
        return worker.stats().alarm().map(Alarm::text);
    }

    private Optional<String> sync() {
        return sync(Optional.of(directory));
    }

    private Optional<String> rejectionOfKey() {
        return await(accounts.find(new AccessKeyId(KEY))).orElseThrow().disabledReason();
    }

    private void useSession() {
        await(accounts.findTemporary(session.accessKey(), session.sessionToken()));
    }

    @Test
    void writesNothingWithoutAChange() {
        long revision = user("anna").revision();

        assertThat(sync()).isEmpty();

        assertThat(user("anna").revision()).isEqualTo(revision);
        useSession();
    }

    @ParameterizedTest
    @CsvSource({
        "userAccountControl, 514, disabled",
        "nsAccountLock, true, disabled",
        "pwdAccountLockedTime, 000001010000Z, disabled",
        "accountExpires, 132000000000000000, expired"
    })
    void suspendsKeysAndEndsSessionsOfDisabledPerson(String attribute, String value, String reason) throws Exception {
        ldap.set("anna", attribute, value);
        sync();
        assertThat(rejectionOfKey()).get().asString().contains("suspended", reason);
        assertFails(attempt("anna", password("anna")), DirectoryException.Kind.DENIED, reason);

        ldap.set("anna", attribute);
        sync();
        assertThat(rejectionOfKey()).isEmpty();
        assertThat(user("anna").groups()).containsExactly(STAFF);
        assertThatThrownBy(this::useSession).hasMessageContaining("sessions were ended");
    }

    @ParameterizedTest
    @CsvSource({
        "userAccountControl, 66048",
        "pwdAccountLockedTime, 20270101000000Z",
        "accountExpires, 0",
        "accountExpires, 9223372036854775807"
    })
    void keepsPersonWhoIsNotDisabled(String attribute, String value) throws Exception {
        ldap.set("anna", attribute, value);
        sync();
        assertThat(rejectionOfKey()).isEmpty();
    }

    @Test
    void personWithAReusedNameInheritsNothing() throws Exception {
        ldap.server.delete(dn("anna"));
        ldap.addPerson("anna");

        UserInfo second = logIn("anna");
        sync();

        assertThat(second.name().value()).isEqualTo("anna@ldap");
        assertThat(second.keys()).isEmpty();
        assertThat(rejectionOfKey()).get().asString().contains("no longer finds the account");
        assertThat(user("anna@ldap").isActive()).isTrue();
    }

    @Test
    void suspendsPersonWhomTheFilterExcludes() throws Exception {
        configure("user-filter = \"(&(uid=%s)(!(employeeType=former)))\"");
        ldap.set("anna", "employeeType", "former");
        sync();
        assertThat(rejectionOfKey()).isPresent();
    }

    @Test
    void keepsPersonWhoseEntryGainsAnotherId() throws Exception {
        configure("group-filter = \"(member=%d)\"");
        ldap.set("anna", "objectGUID", "new");

        sync();

        assertThat(rejectionOfKey()).isEmpty();
        assertThat(logIn("anna").keys()).containsKey(KEY);
    }

    @Test
    void personFromAnEarlierSearchDoesNotUndoASuspension() throws Exception {
        Person earlier =
                await(directory.search(searches -> searches.findByName("anna"))).getFirst();
        ldap.set("anna", "nsAccountLock", "true");
        sync();

        await(directory.search(searches -> directory.users().store(earlier, searches)));

        assertThat(rejectionOfKey()).isPresent();
    }

    @Test
    void followsARename() throws Exception {
        ldap.server.modifyDN(dn("anna"), "uid=anne", true);
        ldap.join("anne", "Staff");

        sync();

        assertThat(rejectionOfKey()).isEmpty();
        assertThat(user("anna").directoryAccount().orElseThrow().name()).isEqualTo("anne");
        assertThat(user("anna").groups()).containsExactly(STAFF);
    }

    @Test
    void followsGroupsAndKeepsWhatAnAdministratorDid() throws Exception {
        GroupName manual = new GroupName("manual");
        GroupName sales = new GroupName("sales");
        await(users.policies().putGroup(manual, Change.none()));
        await(users.policies().changeUser(user("anna").id(), Change.none(), Change.adding(List.of(manual))));
        await(users.enable(user("anna").id(), false));
        link(sales, groupDn("Sales, North"));
        ldap.leave("anna", "Staff");
        ldap.join("anna", "Sales, North");

        sync();

        assertThat(user("anna").groups()).containsExactly(manual, sales);
        assertThat(rejectionOfKey()).contains("User anna is disabled");
    }

    @Test
    void outageOrWrongBaseChangesNothing() {
        UserInfo before = user("anna");
        ldap.isDown = true;
        assertThat(sync()).get().asString().contains("keep their access");
        ldap.isDown = false;
        configure("user-base = \"ou=none,dc=example\"");
        assertThat(sync()).get().asString().contains("flare.ldap.user-base");

        assertThat(user("anna")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {ResultCode.SIZE_LIMIT_EXCEEDED_INT_VALUE, ResultCode.BUSY_INT_VALUE})
    void failedSearchSkipsOnlyThatUser(int code) throws Exception {
        ldap.failure = ResultCode.valueOf(code);
        ldap.addPerson("bob", "Staff");
        logIn("bob");
        ldap.server.delete(dn("bob"));
        ldap.leave("anna", "Staff");
        ldap.truncates = "memberUid=anna";

        assertThat(sync()).get().asString().contains("Cannot check user anna");

        assertThat(user("anna").groups()).containsExactly(STAFF);
        assertThat(user("bob").isActive()).isFalse();
    }

    @Test
    void slowLoginDoesNotUndoASuspension() throws Exception {
        ldap.join("anna", "Other");
        ldap.afterGroupSearch.set(() -> {
            directory.users().suspend(user("anna"), "it was disabled");
            assertDoesNotThrow(() -> ldap.set("anna", "nsAccountLock", "true"));
        });

        assertFails(attempt("anna", password("anna")), DirectoryException.Kind.DENIED);
        assertThat(rejectionOfKey()).isPresent();
    }

    @Test
    void suspendsEveryoneWhenLdapIsTurnedOff() {
        sync(Optional.empty());
        assertThat(rejectionOfKey()).get().asString().contains("no settings for LDAP");

        sync();
        assertThat(rejectionOfKey()).isEmpty();
    }

    @Test
    void linksApplyWithoutTheDirectory() {
        ldap.isDown = true;
        link(new GroupName("second"), groupDn("staff"));
        assertThat(user("anna").groups()).hasSize(2);
    }
}
