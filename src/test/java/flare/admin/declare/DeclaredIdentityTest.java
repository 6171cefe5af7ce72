package flare.admin.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.doctor.Finding;
import flare.admin.doctor.ProviderNameCheck;
import flare.admin.doctor.Severity;
import flare.admin.json.ApplyResult;
import flare.auth.iam.UserService;
import flare.config.InvalidSettingException;
import flare.config.Settings;
import flare.config.oidc.OidcSettings;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.s3.TestPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies declarations of groups, named policies, trust rules and key options to in-memory metadata. */
class DeclaredIdentityTest {

    private static final String EVERYTHING = """
            named-policies.backups = backups.json
            groups.ops.policies = [backups]
            users.anna {
              groups = [ops], attached-policies = [own-keys]
              trust = [{ provider = k8s, claims.sub = one }]
              keys = [{ access-key = k, secret-key = ${SECRET}, name = ci, expires = 2020-01-31, limit = readonly }]
            }""";

    private InMemoryMetadata metadata = new InMemoryMetadata();
    private OidcSettings oidc = Settings.load("flare.oidc.k8s { issuer = \"https://k8s.example.com\", audience = a }")
            .oidc();

    private void startAtLevel(int level) {
        metadata = new InMemoryMetadata(
                new ClusterSettings(1, 64 * 1024, "round-robin"), System::currentTimeMillis, level);
    }

    private UserService users() {
        return new UserService(metadata, Duration.ofSeconds(5));
    }

    @SuppressWarnings("NullAway") // Only buckets need the S3 client.
    private Applier applier() {
        return new Applier(
                new Cluster(metadata, users(), Optional.empty(), null, null, true),
                Optional.of("root"),
                oidc,
                Runnable::run);
    }

    private ApplyResult apply(String text) {
        Declaration declaration = DeclarationReaderTest.read(text);
        return applier().applyPossibleChanges(declaration, declaration);
    }

    private List<String> applied(String text) {
        ApplyResult result = apply(text);
        assertThat(result.problems()).isEmpty();
        return result.changes().stream()
                .map(change -> change.subject() + ": " + change.action())
                .toList();
    }

    private UserInfo anna() {
        return users().find(new UserName("anna")).toCompletableFuture().join().orElseThrow();
    }

    @Test
    void createsEverythingBeforeTheCredentialsAndOnlyOnce() {
        assertThat(applied(EVERYTHING))
                .containsExactly(
                        "policy backups: create",
                        "group ops: create, attach policy backups",
                        "user anna: create",
                        "user anna: attach policy own-keys, join group ops",
                        "user anna: add key k (name ci, expires 2020-01-31T00:00:00Z, new limit)",
                        "user anna: add trust rule for k8s {sub=one}");
        assertThat(applied(EVERYTHING)).isEmpty();
        assertThat(applied("groups.ops {}, users.anna {}")).isEmpty();
    }

    @Test
    void withdrawsOmittedListsAndRestoresThemWhenTheyReturn() {
        applied("name = a\n" + EVERYTHING);
        users().policies()
                .changeUser(anna().id(), Change.adding(List.of(new PolicyName("readonly"))), Change.none())
                .toCompletableFuture()
                .join();

        assertThat(applied("name = b, users.anna {}")).isEmpty();
        assertThat(applied("name = a, users.anna {}"))
                .containsExactly(
                        "user anna: disable key k",
                        "group ops: detach policy backups",
                        "user anna: remove trust rule for k8s {sub=one}",
                        "user anna: detach policy own-keys, leave group ops");
        assertThat(anna().attachedPolicies()).containsExactly(new PolicyName("readonly"));
        assertThat(applied("name = a, users.anna {}")).isEmpty();
        assertThat(applied("name = a\n" + EVERYTHING)).contains("user anna: enable key k");
    }

    @Test
    void aUserCanMoveToAnotherDeclarationInEitherOrder() {
        applied("name = a\n" + EVERYTHING);
        applied("name = b\n" + EVERYTHING);
        assertThat(applied("name = a")).isEmpty();

        assertThat(applied("name = b")).contains("user anna: disable");
        assertThat(applied("name = c\n" + EVERYTHING)).contains("user anna: enable");
    }

    @Test
    void aWithdrawalRespectsWhatAnOperatorDidByHand() {
        applied("name = a\n" + EVERYTHING);
        applied("name = a");
        users().enable(anna().id(), true).toCompletableFuture().join();
        assertThat(applied("name = a")).isEmpty();
        assertThat(applied("name = a")).isEmpty();

        applied("name = a\n" + EVERYTHING);
        users().enable(anna().id(), false).toCompletableFuture().join();
        applied("name = a");
        applied("name = a\n" + EVERYTHING);
        assertThat(anna().enabled()).isFalse();
    }

    @Test
    void aWithdrawalNeverLiftsADeny() {
        applied("""
                name = a, users.anna { policies = [guard, readwrite] }
                policies.guard.Statement { Effect = Deny, Action = "s3:DeleteObject", Resource = "*" }""");

        assertThat(apply("name = a").problems()).singleElement().asString().contains("guard", "has a Deny");
        assertThat(anna().policies()).containsOnlyKeys(new PolicyName("guard"));
        assertThat(applied("name = a, users.anna.policies = []")).containsExactly("user anna: remove policy guard");
    }

    @Test
    void recordsTheGrantsOnceTheFeatureLevelAllowsIt(@TempDir Path directory) throws IOException {
        startAtLevel(FeatureLevel.DECLARED_GRANTS - 1);
        Path file = Files.writeString(directory.resolve("state.conf"), "name = a, users.anna.policies = [readonly]");
        Settings settings = Settings.load("flare.declare.file = \"" + file + "\"");
        DeclarationKeeper keeper = new DeclarationKeeper(
                new ConfiguredDeclaration(settings.declare(), Optional.empty(), List.of()), applier());
        keeper.apply();
        assertThat(applied("name = a")).isEmpty();

        metadata.submit(new Command.RaiseFeatureLevel(FeatureLevel.DECLARED_GRANTS), Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
        keeper.poll();

        assertThat(applied("name = a")).containsExactly("user anna: remove policy readonly");
    }

    @Test
    void listsAreExact() {
        applied(EVERYTHING);

        applied(
                "groups.ops.policies = [], groups.dev {}, users.anna { groups = [dev], attached-policies = [backups], trust = [] }");

        assertThat(anna().groups()).containsExactly(new GroupName("dev"));
        assertThat(anna().attachedPolicies()).containsExactly(new PolicyName("backups"));
        assertThat(anna().trustRules()).isEmpty();
        assertThat(users().policies().listGroups().toCompletableFuture().join())
                .hasSize(2)
                .allMatch(group -> group.policies().isEmpty());
    }

    @Test
    void keyKeepsItsRestrictionsUnlessTheyAreRemovedExplicitly() {
        applied(EVERYTHING);

        applied("users.anna.keys = [{ access-key = k, secret-key = new secret }]");
        applied("users.anna.keys = [{ access-key = k, secret-key = new secret, name = other }]");
        assertThat(anna().key("k").orElseThrow().limited()).isTrue();
        assertThat(anna().key("k").orElseThrow().expires()).contains(Instant.parse("2020-01-31T00:00:00Z"));

        assertThat(
                        applied(
                                "users.anna.keys = [{ access-key = k, secret-key = new secret, expires = never, limit = none }]"))
                .containsExactly("user anna: update key k (expires never, no limit)");
        assertThat(anna().key("k").orElseThrow().limited()).isFalse();
    }

    @Test
    void addsNoKeyWhileAGroupIsMissing() {
        assertThat(apply("users.anna { groups = [opps], keys = [{ access-key = k, secret-key = ${SECRET} }] }")
                        .problems())
                .singleElement()
                .asString()
                .contains("Group opps does not exist");
        assertThat(anna().keys()).isEmpty();
    }

    @Test
    void olderDeclarationsKeepTheirMeaning() {

        applied("""
                policies { backups = backups.json, own-keys = backups.json }
                users.anna { policies = [backups, own-keys], keys = [{ access-key = k, secret-key = ${SECRET} }] }""");

        assertThat(anna().policies().values())
                .hasSize(2)
                .containsOnly(anna().policies().get(new PolicyName("backups")));
        assertThat(anna().keys()).containsOnlyKeys("k");
        assertThat(anna().attachedPolicies()).isEmpty();
        assertThat(users().policies().listPolicies("", 10).toCompletableFuture().join())
                .isEmpty();
    }

    @Test
    void rejectsATrustRuleForAnUnknownProviderAndWarnsAboutARemovedProvider() {
        String declaration = "users.anna.trust = [{ provider = %s, claims.sub = one }]";
        assertThat(apply(declaration.formatted("k9s")).problems().toString()).contains("'k9s' is not configured");
        assertThat(anna().trustRules()).isEmpty();
        assertThat(apply(declaration.formatted("k8s")).warnings()).isEmpty();

        oidc = OidcSettings.of(Map.of());
        ApplyResult result = apply(declaration.formatted("k8s"));
        assertThat(result.problems()).isEmpty();
        assertThat(result.warnings()).singleElement().asString().contains("'k8s' has no effect");
    }

    @Test
    void limitCanNameADeclaredPolicy() {
        applied(EVERYTHING.replace("limit = readonly", "limit = backups"));

        assertThat(anna().key("k").orElseThrow().limited()).isTrue();
        assertThat(applied(EVERYTHING.replace("limit = readonly", "limit = backups.json")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", limit = none"})
    void replacesASecretButWidensNothingWhileAGroupIsMissing(String options) {
        applied(EVERYTHING);

        apply("users.anna { groups = [opps], keys = [{ access-key = k, secret-key = new secret" + options + " }] }");

        assertThat(anna().key("k").orElseThrow().credentials().secret()).isEqualTo("new secret");
        assertThat(anna().key("k").orElseThrow().limited()).isTrue();
    }

    @Test
    void reportsAChangeThatWasSkipped(@TempDir Path directory) throws IOException {
        applied("users.anna.policies = [readwrite]");
        Path file = Files.writeString(
                directory.resolve("state.conf"), "users.anna { groups = [opps], policies = [readonly] }");
        Settings settings = Settings.load("flare.declare.file = \"" + file + "\"");
        DeclarationKeeper keeper = new DeclarationKeeper(
                new ConfiguredDeclaration(settings.declare(), Optional.empty(), List.of()), applier());

        keeper.apply();

        assertThat(keeper.run().toCompletableFuture().join())
                .anyMatch(finding -> finding.severity() == Severity.FAIL
                        && finding.value().contains("add policy readonly is not applied"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "named-policies.p.Statement {RULE}",
                "policies.p.Statement {RULE}, users.anna.policies = [p]",
                "policies.p.Statement {RULE}, users.anna.keys = [{ access-key = k, secret-key = long secret, limit = p }]"
            })
    void refusesToStartWithARepeatedField(String text, @TempDir Path directory) throws IOException {
        String rule = "Effect = Deny, Resource = \"*\", Action = \"s3:PutObject\"";
        Path file = Files.writeString(
                directory.resolve("state.conf"), text.replace("RULE", "Action = \"s3:DeleteObject\", " + rule));
        Settings settings = Settings.load("flare.declare.file = \"" + file + "\"");

        assertThatThrownBy(() -> new ConfiguredDeclaration(settings.declare(), Optional.empty(), List.of()))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("Duplicate field");
    }

    @Test
    void warnsOfALocalUserThatIsNamedLikeAUserOfAProvider() {
        String declaration = """
                users { "carl@k8s".enabled = false, "dora@example" {} }
                users."ci@k8s".keys = [{ access-key = k, secret-key = ${SECRET} }]""";

        assertThat(apply(declaration).warnings()).singleElement().asString().contains("carl@k8s is a local user");
        assertThat(ProviderNameCheck.create(oidc, users())
                        .run()
                        .toCompletableFuture()
                        .join())
                .extracting(Finding::subject)
                .containsExactly("user carl@k8s");
    }

    @Test
    @SuppressWarnings("NullAway") // No encryption key is declared.
    void anIncompleteForkDoesNotHoldBackTheUsers() {
        try (TestPort port = new TestPort()) {
            port.objects.buckets.forking = true;
            Declaration declaration = DeclarationReaderTest.read("buckets.object.lifecycle = 1d, users.anna {}");
            ApplyResult result = new Applier(
                            new Cluster(metadata, users(), Optional.empty(), port.operator, null, true),
                            Optional.of("root"),
                            oidc,
                            Runnable::run)
                    .applyPossibleChanges(declaration, declaration);
            assertThat(result.changes()).anyMatch(change -> change.subject().equals("user anna") && change.applied());
        }
    }
}
