package flare.admin.userimport;

import static flare.admin.userimport.Export.policy;
import static flare.admin.userimport.Export.statement;
import static flare.auth.ldap.TestDirectory.dn;
import static flare.auth.ldap.TestDirectory.groupDn;
import static flare.util.Futures.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import flare.admin.identity.LdapAdministration;
import flare.admin.json.user.UserImportRequest;
import flare.admin.json.user.UserImportResult;
import flare.admin.json.user.UserImportResult.Entry;
import flare.admin.json.user.UserImportResult.Kind;
import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.auth.ldap.TestDirectory;
import flare.auth.policy.AccessRequest;
import flare.auth.policy.ParsedPolicies;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.RequestContext;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import flare.model.Origin;
import flare.model.user.GroupName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LdapImportTest {

    private final Export export = new Export()
            .put("policies", "home", policy(statement("Allow", "s3:*", "homes/${aws:username}/*")))
            .put("policies", "keep", policy(statement("Deny", "s3:DeleteObject", "*")))
            .put("policies", "readonly", policy(statement("Allow", "s3:GetObject", "*")))
            .put("group_mappings", groupDn("Staff"), "{'policy': 'home,keep'}")
            .put("stsuser_mappings", dn("anna"), "{'policy': 'readonly'}");

    private final UserService users = new UserService(
            new InMemoryMetadata(new ClusterSettings(1, 64 * 1024, "round-robin"), () -> 1, FeatureLevel.SUPPORTED),
            Duration.ofSeconds(5));
    private TestDirectory directory;
    private LdapAdministration ldap;

    @BeforeEach
    void start() throws Exception {
        directory = new TestDirectory();
        directory.addPerson("anna", "Staff");
        Settings settings = Settings.of(ConfigFactory.parseString(
                        directory.settings() + "flare.s3 { root-access-key = root-key, root-secret-key = root-secret }")
                .withFallback(ConfigFactory.defaultReference()));
        ldap = new LdapAdministration(
                Optional.of(new LdapDirectory(settings.ldap(), users, InstantSource.system())), users.policies());
        account("anna-key", "anna", "");
    }

    @AfterEach
    void stop() {
        directory.close();
    }

    @Test
    void importsMappingsAndKeysOnce() throws Exception {
        directory.addPerson("jürgen", "Staff");
        account("j-key", "jürgen", "");
        account("anna-off", "anna", ", 'status': 'off'");
        account(
                "anna-get",
                "anna",
                ", 'expiration': '2099-01-01T00:00:00Z', 'sessionPolicy': "
                        + policy(statement("Allow", "s3:GetObject", "homes/*")));

        UserImportResult planned = run(export, "minio", true);
        assertThat(join(users.policies().listGroups())).isEmpty();
        UserImportResult result = run();

        assertThat(result.entries()).isEqualTo(planned.entries());
        assertThat(lines(result, Kind.MISSING)).isEmpty();
        assertThat(allowed("anna-key", "homes/anna/a")).isEqualTo("Get Put");
        assertThat(allowed("anna-key", "homes/ben/a")).isEqualTo("Get");
        assertThat(allowed("j-key", "homes/jürgen/a")).isEqualTo("Get Put");
        assertThat(allowed("anna-get", "homes/anna/a")).isEqualTo("Get");
        assertThat(allowed("anna-off", "homes/anna/a")).isEmpty();
        assertThat(join(users.findAccessKey("anna-get")).orElseThrow().key().expires())
                .isPresent();
        assertThat(lines(run(), Kind.CHANGE)).isEmpty();
    }

    @Test
    void reportsWhatTheDirectoryLacksOrSpellsDifferently() throws Exception {
        directory.addPerson("Ben", "Staff");
        directory.addPerson("carl", "Guests");
        join(ldap.link(new GroupName("guests"), groupDn("Guests")));
        account("ben-key", "ben", "");
        account("carl-key", "carl", "");
        account("gone-key", "gone", "");
        export.put("group_mappings", groupDn("Gone"), "{'policy': 'home'}")
                .put("stsuser_mappings", groupDn("Guests"), "{'policy': 'home'}");

        UserImportResult result = run();

        assertThat(result.entries(Kind.MISSING).stream().map(Entry::subject))
                .containsExactlyInAnyOrder("key gone-key", "group " + groupDn("Gone"), "user " + groupDn("Guests"));
        assertThat(lines(result, Kind.DIFFERENCE))
                .contains("'ben' in MinIO", "spelling 'Ben'", "no policy for " + dn("carl"));
        assertThat(join(users.findAccessKey("carl-key"))).isEmpty();
    }

    @Test
    void appliesWithdrawalsButNotDuringAnOutage() {
        account("anna-old", "anna", "");
        run();
        export.remove("svcaccts", "anna-old").remove("stsuser_mappings", dn("anna"));

        directory.isDown = true;
        UserImportResult result = run();
        assertThat(lines(result, Kind.MISSING)).contains("Import again when the directory is available");
        assertThat(lines(result, Kind.CHANGE)).isEmpty();

        directory.isDown = false;
        run();
        assertThat(allowed("anna-old", "homes/anna/a")).isEmpty();
        assertThat(allowed("anna-key", "homes/ben/a")).isEmpty();
        assertThat(user("anna").groups()).containsExactly(LdapAdministration.groupNameFor(groupDn("staff")));

        export.put("stsuser_mappings", dn("anna"), "{'policy': 'readonly'}");
        run();
        assertThat(allowed("anna-key", "homes/ben/a")).isEqualTo("Get");
    }

    @Test
    void keepsWhatWasWithdrawnInFlare() {
        run();
        GroupName own = LdapAdministration.groupNameFor(dn("anna"));
        join(ldap.unlink(own));
        assertThat(lines(run(), Kind.DIFFERENCE)).contains("stays without its link");
        join(users.policies().removeGroup(own));
        join(users.remove(user("anna").id(), Optional.empty()));

        UserImportResult result = run();

        assertThat(lines(result, Kind.CHANGE)).isEmpty();
        assertThat(lines(result, Kind.DIFFERENCE)).contains("key anna-key: stays removed", own + ": stays removed");
    }

    @Test
    void groupDeniesEverythingWhileOneOfItsPoliciesIsMissing() {
        run();
        export.put("policies", "broken", "{'Statement': 7}")
                .put("group_mappings", groupDn("Staff"), "{'policy': 'home,broken'}");
        assertThat(lines(run(), Kind.MISSING)).contains("denies every request");
        assertThat(allowed("anna-key", "homes/anna/a")).isEmpty();

        export.put("group_mappings", groupDn("Staff"), "{'policy': 'home'}");
        run();
        assertThat(allowed("anna-key", "homes/anna/a")).isEqualTo("Get Put Delete");
    }

    @Test
    void neverMergesALocalUserWithAPerson() throws Exception {
        directory.addPerson("ben", "Staff");
        account("ben-key", "ben", "");
        export.user("ben", "readonly");
        assertThat(lines(run(), Kind.DIFFERENCE)).contains("has another name in Flare");
        assertThat(user("ben").keys()).containsOnlyKeys("ben");
        assertThat(user("ben@ldap").keys()).containsOnlyKeys("ben-key");

        export.user("anna", "readonly");
        assertThat(lines(run(), Kind.MISSING))
                .contains("user anna: left out, because a person from the LDAP directory");
        assertThat(user("anna").keys()).containsOnlyKeys("anna-key");
    }

    @Test
    void keepsTheSourcesApart() {
        run();
        assertThatThrownBy(() -> run(new Export(), "minio", false)).hasMessageContaining("none of the DNs");
        assertThat(lines(run(new Export(), "other", false), Kind.CHANGE)).isEmpty();
    }

    @Test
    void asksForLdapSettings() {
        ldap = new LdapAdministration(Optional.empty(), users.policies());
        assertThat(lines(run(), Kind.MISSING)).hasLineCount(1).contains("MINIO_IDENTITY_LDAP_", "import again");
    }

    private void account(String accessKey, String name, String fields) {
        export.account(
                accessKey,
                dn(name),
                ", 'claims': {'ldapUser': '%s', 'ldapUsername': '%s'}%s".formatted(dn(name), name, fields));
    }

    private UserImportResult run() {
        return run(export, "minio", false);
    }

    private UserImportResult run(Export from, String source, boolean dryRun) {
        return join(new UserImporter(users, ldap, Optional.of("flare-root"), Runnable::run)
                .run(new UserImportRequest(from.zip(), null, source), dryRun));
    }

    private static String lines(UserImportResult result, Kind kind) {
        return result.entries(kind).stream().map(Entry::describe).collect(Collectors.joining("\n"));
    }

    private UserInfo user(String name) {
        return join(users.find(new UserName(name))).orElseThrow();
    }

    private String allowed(String accessKey, String object) {
        UserService.KeyHolder holder = join(users.findAccessKey(accessKey)).orElseThrow();
        RequestContext context = RequestContext.builder(
                        holder.principal(), new Origin(InetAddress.getLoopbackAddress(), true), Instant.EPOCH)
                .build();
        return Stream.of("Get", "Put", "Delete")
                .filter(action -> holder.user().isActive() && holder.key().enabled())
                .filter(action -> PolicyEvaluator.explain(new AccessRequest(
                                new ParsedPolicies().callerOf(holder.principal()),
                                "s3:" + action + "Object",
                                "arn:aws:s3:::" + object,
                                context))
                        .allowed())
                .collect(Collectors.joining(" "));
    }
}
