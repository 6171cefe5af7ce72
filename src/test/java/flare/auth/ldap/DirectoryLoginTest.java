package flare.auth.ldap;

import static flare.auth.ldap.TestDirectory.dn;
import static flare.auth.ldap.TestDirectory.groupDn;
import static flare.auth.ldap.TestDirectory.password;
import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.Attribute;
import flare.auth.iam.LoginFailures;
import flare.auth.iam.Principal;
import flare.auth.iam.Restrictions;
import flare.auth.ldap.DirectoryException.Kind;
import flare.model.CanonicalId;
import flare.model.Origin;
import flare.model.user.GroupName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.telemetry.audit.AuditEntry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryLoginTest extends DirectoryFixture {

    @Test
    void createsUserOnceWithTheDirectorysSpelling() {
        UserInfo first = await(attempt(" ANNA ", password("anna")));

        assertThat(first.name().value()).isEqualTo("anna");
        assertThat(first.groups()).containsExactly(STAFF);
        assertThat(Principal.conditionKeys(new Principal.User(first, List.of(), Restrictions.NONE)))
                .containsEntry("ldap:username", List.of("anna"))
                .containsEntry("ldap:user", List.of("uid=anna,ou=People,dc=example"))
                .containsEntry("ldap:groups", List.of("cn=Staff,ou=Groups,dc=example"))
                .doesNotContainKey("jwt:sub");
        assertThat(logIn("anna").revision()).isEqualTo(first.revision());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"*", "an*", "anna)(uid=*", "*)(objectClass=*", "ann\\61", "anna\0", "", " ", "nobody", "%d", "$1"
            })
    void rejectsOtherNamesLikeAWrongPassword(String name) {
        assertThat(assertFails(attempt(name, password("anna")), Kind.INVALID))
                .hasMessage(assertFails(attempt("anna", "wrong"), Kind.INVALID).getMessage());
        assertThat(ldap.passwords).doesNotContain(password("anna"));
    }

    @Test
    void neverSendsAnEmptyPassword() {
        assertFails(attempt("anna", ""), Kind.INVALID);
        assertFails(attempt("anna", "\0"), Kind.INVALID);
        assertThat(ldap.passwords).isEmpty();
    }

    @Test
    void rejectsNameWithTwoEntriesButNotOverlappingBases() throws Exception {
        configure("user-base = \"dc=example; ou=people,dc=example\"");
        assertThat(logIn("anna").groups()).containsExactly(STAFF);

        ldap.addPerson("twin", "Staff");
        ldap.set("twin", "sAMAccountName", "anna");
        assertFails(attempt("anna", password("anna")), Kind.INVALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Müller, Jörg", "a(b)*\\c", "%d %s $1", "root", "root-keys"})
    void acceptsUnusualNamesWithoutGivingThemAPlainUserName(String name) throws Exception {
        ldap.addPerson(name, "Staff");

        UserInfo user = logIn(name);

        assertThat(user.name().value()).endsWith("@ldap");
        assertThat(user.directoryAccount().orElseThrow().name()).isEqualTo(name);
        assertThat(user.groups()).containsExactly(STAFF);
    }

    @Test
    void neverTakesOverALocalUser() {
        CanonicalId local = new CanonicalId("1".repeat(CanonicalId.LENGTH));
        await(users.create(
                new UserProfile(local, new UserName("anna"), Optional.empty(), Optional.empty()), Optional.empty()));

        assertThat(logIn("anna").name().value()).isEqualTo("anna@ldap");
        assertThat(user("anna").groups()).isEmpty();
    }

    @Test
    void respectsDisabledAndRemovedLocalUsers() {
        CanonicalId local = new CanonicalId("1".repeat(CanonicalId.LENGTH));
        await(users.create(
                new UserProfile(local, new UserName("anna"), Optional.empty(), Optional.empty()), Optional.empty()));
        await(users.enable(local, false));
        assertFails(attempt("anna", password("anna")), Kind.DENIED, "User anna is disabled");

        await(users.remove(local, Optional.empty()));
        assertThat(logIn("anna").name().value()).isEqualTo("anna@ldap");
    }

    @Test
    void groupWithAnAccountNameIsNoPerson() throws Exception {
        configure("user-base = \"dc=example\"");
        ldap.server.add(
                groupDn("anna"), new Attribute("objectClass", "group"), new Attribute("sAMAccountName", "anna"));

        Optional<String> group = await(directory.search(searches -> searches.findGroupDn(groupDn("anna"))));
        assertThat(group).isPresent();
        assertThat(logIn("anna").isActive()).isTrue();
    }

    @Test
    void linksReferOnlyToPeopleAndGroupsBelowTheirBases() throws Exception {
        String unit = "ou=Teams," + TestDirectory.GROUPS;
        String misplaced = "cn=Domain Users," + TestDirectory.PEOPLE;
        ldap.server.add(unit, new Attribute("objectClass", "organizationalUnit"));
        ldap.server.add(misplaced, new Attribute("objectClass", "group"));

        List<String> found = await(directory.search(searches -> Stream.of(unit, misplaced, dn("anna"), groupDn("Staff"))
                .flatMap(dn -> searches.findDn(dn).stream())
                .toList()));

        assertThat(found).containsExactly(dn("anna"), groupDn("Staff"));
    }

    @Test
    void acceptsGroupFromAReplicationConflict() throws Exception {
        ldap.join("anna", "Sales\nCNF:1");
        assertThat(logIn("anna").directoryAccount().orElseThrow().groups())
                .contains("cn=Sales\\0aCNF:1,ou=Groups,dc=example");
    }

    @Test
    void storesNobodyWithoutALinkedGroup() throws Exception {
        ldap.addPerson("bob", "Guests");

        assertFails(attempt("bob", password("bob")), Kind.DENIED, "no permissions");
        assertThat(await(users.list("", 10)).users()).isEmpty();

        link(new GroupName("just-bob"), dn("bob"));
        assertThat(logIn("bob").groups()).containsExactly(new GroupName("just-bob"));
    }

    @Test
    void readsNameFromAFilterWithASuffixOrAlternatives() throws Exception {
        ldap.set("anna", "userPrincipalName", "Anna@corp.example");
        ldap.set("anna", "mail", "a@example.com");

        configure("user-filter = \"(userPrincipalName=%s@CORP.example)\"");
        assertThat(logIn("anna").directoryAccount().orElseThrow().name()).isEqualTo("Anna");
        configure("user-filter = \"(&(objectClass=person)(|(mail=%s)(uid=%s)))\"");
        assertThat(await(attempt("a@example.com", password("anna")))
                        .directoryAccount()
                        .orElseThrow()
                        .name())
                .isEqualTo("anna");
    }

    @Test
    void asksActiveDirectoryForNestedGroups() throws Exception {
        ldap.server.add(
                dn("carl"),
                new Attribute("objectClass", "user"),
                new Attribute("sAMAccountName", "carl"),
                new Attribute("objectGUID", new byte[] {0, '*', (byte) 0xff}));

        Person carl =
                await(directory.search(searches -> searches.findByName("carl"))).getFirst();

        assertThat(carl.subject()).isEqualTo("objectGUID:002aff");
        assertThat(await(directory.search(searches -> searches.describeGroupSearch(carl)))
                        .orElseThrow())
                .startsWith("(member:1.2.840.113556.1.4.1941:=" + dn("carl"));
    }

    @Test
    void refusesPersonInTooManyGroupsInsteadOfOmittingOne() throws Exception {
        UserInfo before = logIn("anna");
        for (int number = 0; number < UserInfo.MAX_GROUPS; number++) {
            link(new GroupName("g" + number), groupDn("Staff"));
        }
        assertThat(user("anna").disabledReason()).get().asString().contains("more than 32 groups");
        assertFails(attempt("anna", password("anna")), Kind.DENIED, "more than 32 groups");

        await(users.policies().linkGroup(new GroupName("g0"), Optional.empty()));
        await(directory.applyLinks());
        assertThat(user("anna").isActive()).isTrue();
        assertThat(user("anna").groups()).hasSize(UserInfo.MAX_GROUPS).containsAll(before.groups());
    }

    @Test
    void truncatedGroupsGrantNothing() {
        ldap.truncates = "member=";

        assertThat(assertFails(attempt("anna", password("anna")), Kind.UNUSABLE, "incomplete")
                        .clientMessage())
                .doesNotContain("dc=example");
        assertThat(await(users.list("", 10)).users()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"anna", "nobody"})
    void locksOutGuessesOfKnownAndUnknownNamesAlike(String name) {
        for (int guess = 0; guess < LoginFailures.FREE_ATTEMPTS; guess++) {
            assertFails(attempt(guess % 2 == 0 ? name : name.toUpperCase(Locale.ROOT), "guess"), Kind.INVALID);
        }

        assertFails(attempt(name, password("anna")), Kind.THROTTLED, "Try again in 6 s");
        assertThat(await(directory.logIn("anna", password("anna"), new Origin(null, true), AuditEntry.NONE))
                        .isActive())
                .isTrue();
        clock.move(Duration.ofSeconds(6));
        assertThat(logIn("anna").isActive()).isTrue();
    }

    @Test
    void limitsGuessesAcrossNames() {
        configure("url = \"" + ldap.url("plain") + "\", insecure = true");
        for (int guess = 0; guess < LoginLimits.ADDRESS_BURST; guess++) {
            assertFails(attempt("name" + guess, "Summer2027"), Kind.INVALID);
        }

        assertFails(attempt("anna", password("anna")), Kind.THROTTLED, "from this address");
        clock.move(Duration.ofSeconds(7));
        assertThat(logIn("anna").isActive()).isTrue();
    }

    @Test
    void parallelLoginsSucceedButParallelGuessesAreLimited() {
        configure("url = \"" + ldap.url("plain") + "\", insecure = true");
        List<CompletionStage<UserInfo>> logins = Stream.generate(() -> attempt("anna", password("anna")))
                .limit(20)
                .toList();
        assertThat(logins.stream().map(login -> await(login).name().value())).containsOnly("anna");

        Stream.generate(() -> attempt("anna", "guess"))
                .limit(20)
                .toList()
                .forEach(guess -> await(guess.exceptionally(failure -> user("anna"))));
        assertThat(Collections.frequency(ldap.passwords, "guess")).isEqualTo(LoginFailures.FREE_ATTEMPTS);
    }

    @Test
    void outageIsNotAFailedLogin() {
        ldap.isDown = true;
        for (int login = 0; login <= LoginFailures.FREE_ATTEMPTS; login++) {
            assertFails(attempt("anna", password("anna")), Kind.UNAVAILABLE);
        }
        ldap.isDown = false;
        assertThat(logIn("anna").isActive()).isTrue();
    }
}
