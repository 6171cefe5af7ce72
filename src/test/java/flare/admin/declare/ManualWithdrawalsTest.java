package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.ApplyResult;
import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.auth.ldap.TestDirectory;
import flare.config.Settings;
import flare.config.oidc.OidcSettings;
import flare.metadata.InMemoryMetadata;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Applies a declaration as a start does, after an operator has changed permissions by hand. */
class ManualWithdrawalsTest {

    private static final String READ = statement("Allow", "GetObject");
    private static final String WRITE = statement("Allow", "PutObject");
    private static final String NO_DELETE = statement("Deny", "DeleteObject");
    private static final PolicyName APP = new PolicyName("app");
    private static final GroupName OPS = new GroupName("ops");

    private final InMemoryMetadata metadata = new InMemoryMetadata();
    private final UserService users = new UserService(metadata, Duration.ofSeconds(5));
    private Optional<LdapDirectory> directory = Optional.empty();

    private static String statement(String effect, String action) {
        return "{\"Effect\": \"%s\", \"Action\": \"s3:%s\", \"Resource\": \"*\"}".formatted(effect, action);
    }

    private static String policy(String... statements) {
        return "{\"Statement\": [" + String.join(",", statements) + "]}";
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @SuppressWarnings("NullAway") // Only buckets need the S3 client.
    private ApplyResult start(String text) {
        Declaration declaration = DeclarationReaderTest.read("name = a\n" + text);
        Cluster cluster = new Cluster(metadata, users, directory, null, null, true);
        return new Applier(cluster, Optional.of("root"), OidcSettings.of(Map.of()), Runnable::run)
                .applyPossibleChanges(declaration, declaration);
    }

    private UserInfo anna() {
        return join(users.find(new UserName("anna"))).orElseThrow();
    }

    @Test
    void linksAGroupToTheDirectoryAndWithdrawsTheLink() throws Exception {
        try (TestDirectory ldap = new TestDirectory()) {
            ldap.addPerson("anna", "Staff", "Ops");
            Settings settings = Settings.load(
                    ldap.settings() + "flare.s3 { root-access-key = root-key, root-secret-key = root-secret }");
            directory = Optional.of(new LdapDirectory(settings.ldap(), users, InstantSource.system()));
            String linked = "groups.ops { policies = [readonly], ldap-dn = \"CN=%s, ou=groups, dc=example\" }\n";
            Supplier<Optional<String>> link =
                    () -> join(users.policies().findGroup(OPS)).orElseThrow().ldapDn();

            ldap.isDown = true;
            start(linked.formatted("staff") + "users.anna.groups = [ops]");
            assertThat(link.get()).isEmpty();
            assertThat(anna().groups()).containsExactly(OPS);
            ldap.isDown = false;
            start(linked.formatted("staff"));
            assertThat(start(linked.formatted("staff")).changes()).isEmpty();
            start(linked.formatted("ops"));
            assertThat(link.get()).contains(TestDirectory.groupDn("Ops"));

            start("groups.ops.policies = [readonly]");
            assertThat(link.get()).isEmpty();

            start(linked.formatted("ops"));
            join(users.policies().linkGroup(OPS, Optional.empty()));
            assertThat(start(linked.formatted("ops")).warnings())
                    .singleElement()
                    .asString()
                    .contains("The link of group ops");
            assertThat(link.get()).isEmpty();
        }
    }

    @Test
    void restoresNoPolicyOrGroupThatWasRemoved() {
        String declaration = """
                groups.ops.policies = [readwrite]
                users.anna { policies = [readonly], attached-policies = [own-keys], groups = [ops] }""";
        start(declaration);
        join(users.setPolicy(anna().id(), new PolicyName("readonly"), Optional.empty()));
        join(users.policies()
                .changeUser(anna().id(), Change.removing(anna().attachedPolicies()), Change.removing(List.of(OPS))));
        join(users.policies().putGroup(OPS, Change.removing(List.of(new PolicyName("readwrite")))));

        for (int starts = 0; starts < 2; starts++) {
            ApplyResult result = start(declaration);
            assertThat(result.changes()).isEmpty();
            assertThat(result.warnings()).hasSize(4).allMatch(warning -> warning.contains("by hand"));
        }
    }

    @Test
    void keepsADenyThatWasAddedAndRestoresOneThatWasRemoved() {
        String declaration = "named-policies.guard " + policy(NO_DELETE)
                + "\nusers.anna { policies = [readwrite], attached-policies = [guard] }";
        start(declaration);
        join(users.setPolicy(anna().id(), APP, Optional.of(policy(NO_DELETE).getBytes(UTF_8))));
        join(users.setPolicy(
                anna().id(), new PolicyName("extra"), Optional.of(policy(READ).getBytes(UTF_8))));
        join(users.policies().changeUser(anna().id(), Change.removing(anna().attachedPolicies()), Change.none()));

        assertThat(start(declaration).changes())
                .map(ApplyResult.Change::action)
                .containsExactly("attach policy guard", "remove policy extra");
    }

    @Test
    void mergesAnEditedPolicyWithLaterChangesOfTheFile() {
        String declaration = "policies.app %1$s, users.anna.policies = [app], named-policies.shared %1$s";
        PolicyName shared = new PolicyName("shared");
        start(declaration.formatted(policy(READ, WRITE)));
        byte[] edited = policy(READ, NO_DELETE).getBytes(UTF_8);
        join(users.setPolicy(anna().id(), APP, Optional.of(edited)));
        join(users.policies().putPolicy(shared, edited));

        assertThat(start(declaration.formatted(policy(READ, WRITE))).changes()).isEmpty();
        start(declaration.formatted(policy(WRITE, statement("Allow", "ListBucket"))));

        assertThat(List.of(
                        Objects.requireNonNull(anna().policies().get(APP)),
                        join(users.policies().findPolicy(shared)).orElseThrow().document()))
                .allSatisfy(document -> assertThat(new String(document.bytes(), UTF_8))
                        .contains("ListBucket", "DeleteObject")
                        .doesNotContain("GetObject", "PutObject"));
    }

    @Test
    void aRejectedChangeDelaysNoRevocationAndLiftsNoDeny() {
        String guards = "named-policies.guard %1$s, policies.inline-guard %1$s\n".formatted(policy(NO_DELETE));
        start(guards + """
                policies.app %s, groups.ops.policies = [readwrite], groups.dev.policies = [readwrite]
                users.anna { policies = [app, inline-guard, readwrite], attached-policies = [guard, own-keys], groups = [ops] }
                """.formatted(policy(READ, WRITE)));

        ApplyResult result = start("""
                policies.app %s, groups.dev.policies = [missing]
                users.anna { policies = [app], attached-policies = [], groups = [missing] }
                """.formatted(policy(READ)));

        assertThat(result.problems()).isNotEmpty();
        assertThat(anna().policies()).containsOnlyKeys(APP, new PolicyName("inline-guard"));
        assertThat(new String(Objects.requireNonNull(anna().policies().get(APP)).bytes(), UTF_8))
                .doesNotContain("PutObject");
        assertThat(anna().attachedPolicies()).containsExactly(new PolicyName("guard"));
        assertThat(anna().groups()).isEmpty();
        assertThat(join(users.policies().findGroup(new GroupName("dev")))
                        .orElseThrow()
                        .assignedPolicies())
                .isEmpty();
    }
}
