package flare.admin.userimport;

import static flare.admin.userimport.Export.policy;
import static flare.admin.userimport.Export.statement;
import static flare.util.Futures.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.identity.LdapAdministration;
import flare.admin.json.user.UserImportRequest;
import flare.admin.json.user.UserImportResult;
import flare.admin.json.user.UserImportResult.Entry;
import flare.admin.json.user.UserImportResult.Kind;
import flare.auth.iam.UserService;
import flare.auth.policy.AccessRequest;
import flare.auth.policy.ParsedPolicies;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.RequestContext;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UserImporterTest {

    private static final List<String> KEYS = List.of("anna", "anna-get", "anna-off", "anna-old", "ben", "job");
    private static final List<String> ACTIONS = List.of("s3:GetObject", "s3:PutObject", "s3:DeleteObject");

    private final Export export = new Export()
            .put("policies", "photos", policy(statement("Allow", "s3:*", "photos/*")))
            .put("policies", "keep", policy(statement("Deny", "s3:DeleteObject", "*")))
            .put("policies", "readonly", policy(statement("Allow", "s3:GetObject", "*")))
            .put("policies", "diagnostics", policy(statement("Allow", "admin:ServerInfo", "*")))
            .user("anna", "photos")
            .user("ben", "readonly")
            .group("staff", "keep", "'anna'")
            .account("anna-get", "anna", ", 'sessionPolicy': " + policy(statement("Allow", "s3:GetObject", "*")))
            .account("anna-off", "anna", ", 'status': 'off', 'name': 'ci'")
            .account("anna-old", "anna", ", 'expiration': '2020-01-01T00:00:00.123456Z'")
            .account("job", "boss", "");

    private int writes;
    private int writesUntilOutage = Integer.MAX_VALUE;
    private UserService users = emptyCluster();

    /** Counts the writes, and fails them after a given number. */
    private UserService emptyCluster() {
        Metadata stored =
                new InMemoryMetadata(new ClusterSettings(1, 64 * 1024, "round-robin"), () -> 1, FeatureLevel.SUPPORTED);
        Metadata counting = (Metadata) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Metadata.class}, (proxy, method, arguments) -> {
                    boolean isWrite = arguments != null && arguments[0] instanceof Command<?>;
                    return isWrite && writes++ >= writesUntilOutage
                            ? CompletableFuture.failedFuture(new FlareException(Fault.UNAVAILABLE, "No leader"))
                            : method.invoke(stored, arguments);
                });
        return new UserService(counting, Duration.ofSeconds(5));
    }

    private UserImportResult run() {
        return run(export, "boss", null, false);
    }

    private UserImportResult run(Export from, @Nullable String root, @Nullable String source, boolean dryRun) {
        UserImportResult result = join(new UserImporter(
                        users,
                        new LdapAdministration(Optional.empty(), users.policies()),
                        Optional.of("flare-root"),
                        Runnable::run)
                .run(new UserImportRequest(from.zip(), root, source), dryRun));
        assertThat(result.toString()).doesNotContain("secret-of-");
        return result;
    }

    private static List<String> lines(UserImportResult result, Kind kind) {
        return result.entries(kind).stream().map(Entry::describe).toList();
    }

    private static List<String> subjects(UserImportResult result, Kind kind) {
        return result.entries(kind).stream().map(Entry::subject).toList();
    }

    private boolean allows(String accessKey, String action) {
        return join(users.findAccessKey(accessKey))
                .filter(holder -> holder.user().enabled() && holder.key().enabled())
                .filter(holder -> !holder.key().isExpiredAt(Instant.parse("2030-01-01T00:00:00Z")))
                .map(holder -> new ParsedPolicies().callerOf(holder.principal()))
                .map(caller -> new AccessRequest(caller, action, "arn:aws:s3:::photos/a", RequestContext.EMPTY))
                .filter(request -> PolicyEvaluator.explain(request).allowed())
                .isPresent();
    }

    private List<String> permissions() {
        List<String> allowed = new ArrayList<>();
        KEYS.forEach(key -> ACTIONS.stream()
                .filter(action -> allows(key, action))
                .forEach(action -> allowed.add(key + " " + action.replaceAll("s3:|Object", ""))));
        return allowed;
    }

    private UserInfo user(String name) {
        return join(users.find(new UserName(name))).orElseThrow();
    }

    private String secret(String accessKey) {
        return join(users.findAccessKey(accessKey))
                .orElseThrow()
                .key()
                .credentials()
                .secret();
    }

    private String document(String policy) {
        return new String(
                join(users.policies().findPolicy(new PolicyName(policy)))
                        .orElseThrow()
                        .document()
                        .bytes(),
                UTF_8);
    }

    private void createInFlare(String name, String accessKey) {
        UserProfile profile = new UserProfile(
                new CanonicalId("%064x".formatted(name.length())),
                new UserName(name),
                Optional.empty(),
                Optional.empty());
        join(users.create(profile, Optional.of(new AccessCredentials(accessKey, "made-in-flare"))));
    }

    @Test
    void keepsSecretsAndAttachmentsThatWereChangedInFlare() {
        run();
        join(users.declareKey(user("ben").id(), new AccessCredentials("ben", "rotated-in-flare")));
        join(users.policies()
                .changeUser(
                        user("anna").id(),
                        Change.removing(Set.of(new PolicyName("photos"))),
                        Change.removing(Set.of(new GroupName("staff")))));
        join(users.policies()
                .changeUser(user("ben").id(), Change.adding(Set.of(new PolicyName("keep"))), Change.none()));
        join(users.policies().changeGroup(new GroupName("staff"), Change.removing(Set.of(new PolicyName("keep")))));

        UserImportResult repeated = run();

        assertThat(lines(repeated, Kind.CHANGE)).isEmpty();
        assertThat(subjects(repeated, Kind.DIFFERENCE)).contains("key ben", "user anna", "user ben", "group staff");

        export.put("users", "ben", "{'secretKey': 'rotated-in-minio'}").user("anna", "photos,readonly");
        assertThat(subjects(run(), Kind.MISSING)).containsExactly("key ben");
        assertThat(secret("ben")).isEqualTo("rotated-in-flare");
        assertThat(user("anna").attachedPolicies()).containsOnly(PolicyName.OWN_KEYS, new PolicyName("minio-readonly"));
    }

    @Test
    void doesNotRecreateWhatWasRemovedInFlare() {
        run();
        join(users.remove(user("ben").id(), Optional.empty()));
        join(users.remove(user("root-keys").id(), Optional.empty()));
        join(users.removeKey(user("anna").id(), "anna-get"));

        assertThat(subjects(run(), Kind.DIFFERENCE)).contains("user ben", "key anna-get", "key job");
        assertThat(permissions()).containsExactly("anna Get", "anna Put");
    }

    @Test
    void overwritingRestoresMinioState() {
        run();
        List<String> imported = permissions();
        join(users.remove(user("ben").id(), Optional.empty()));
        join(users.declareKey(user("anna").id(), new AccessCredentials("anna", "rotated-in-flare")));
        join(users.policies()
                .changeUser(user("anna").id(), Change.none(), Change.removing(Set.of(new GroupName("staff")))));
        join(users.policies()
                .putPolicy(
                        new PolicyName("photos"),
                        document("photos").replace("s3:*", "s3:Get*").getBytes(UTF_8)));

        join(new UserImporter(
                        users,
                        new LdapAdministration(Optional.empty(), users.policies()),
                        Optional.of("flare-root"),
                        Runnable::run)
                .run(new UserImportRequest(export.zip(), "boss", null, true), false));

        assertThat(permissions()).isEqualTo(imported);
        assertThat(secret("anna")).isEqualTo(Export.secretOf("anna"));
    }

    @Test
    void reportsDifferencesOfAUserThatAnEarlierVersionHasImported() {
        CanonicalId ben = new Marks(Marks.DEFAULT_SOURCE).userId(new UserName("ben"));
        join(users.create(
                new UserProfile(ben, new UserName("ben"), Optional.empty(), Optional.empty()), Optional.empty()));
        KeyOptions marked = new KeyOptions(Optional.of(Marks.keyName("")), Optional.empty(), Optional.empty());
        join(users.putKey(ben, new AccessCredentials("ben", "rotated-somewhere"), marked, KeyMode.ADD));

        for (int round = 0; round < 2; round++) {
            assertThat(subjects(run(), Kind.MISSING)).containsExactly("user ben", "key ben");
        }
        assertThat(secret("ben")).isEqualTo("rotated-somewhere");
        assertThat(user("ben").attachedPolicies()).isEmpty();
    }

    @Test
    void doesNotEnableWhatBothTheImportAndAnOperatorHaveDisabled() {
        export.put("users", "ben", "{'secretKey': 'secret-of-ben', 'status': 'disabled'}");
        run();
        join(users.enable(user("ben").id(), true));
        join(users.enable(user("ben").id(), false));
        join(users.enableKey(user("anna").id(), "anna-off", false));

        export.user("ben", "readonly").account("anna-off", "anna", ", 'status': 'on', 'name': 'ci'");

        assertThat(lines(run(), Kind.CHANGE)).isEmpty();
    }

    @Test
    void importsEachKeyWithItsSecretAndPermissions() {
        UserImportResult result = run();

        assertThat(lines(result, Kind.MISSING)).isEmpty();
        assertThat(permissions())
                .containsExactly("anna Get", "anna Put", "anna-get Get", "ben Get", "job Get", "job Put", "job Delete");
        assertThat(KEYS).allMatch(key -> secret(key).equals(Export.secretOf(key)));
        assertThat(lines(result, Kind.DIFFERENCE))
                .anyMatch(line -> line.startsWith("policy readonly: has the name minio-readonly"))
                .anyMatch(line -> line.contains("a missing key returns 403"));
    }

    @Test
    void reportsThatAnOldExportHasNoExpiry() {
        assertThat(lines(run(), Kind.DIFFERENCE)).anyMatch(line -> line.contains("never expire in Flare"));

        List.of("anna-get", "anna-off", "job").forEach(key -> export.remove("svcaccts", key));
        assertThat(lines(run(), Kind.DIFFERENCE)).noneMatch(line -> line.contains("never expire in Flare"));
    }

    @Test
    void keepsTheStoredFormsOfItsMarks() {
        run();

        assertThat(user("anna").id().value())
                .isEqualTo("bb62a703986335be6aec378122590caf79b229a06e60f63e5921f53527454022");
        assertThat(user("root-keys").id().value())
                .isEqualTo("4d2eefed06089836acdbb56f2604f97b1e549785392f5c6e541f7df02b467630");
        assertThat(user("anna").key("anna-off").orElseThrow().name()).contains("ci (imported)");
        assertThat(document("imported-from-minio")).contains("\"Id\":\"imported-from-minio:353f0882fad865a8\"");
    }

    @Test
    void writesNothingInADryRunOrARepeatedRun() {
        UserImportResult planned = run(export, "boss", null, true);
        assertThat(writes).isZero();
        assertThat(run().entries()).isEqualTo(planned.entries());

        int before = writes;
        assertThat(lines(run(), Kind.CHANGE)).isEmpty();
        assertThat(writes).isEqualTo(before).isPositive();
    }

    @Test
    void neverGrantsMoreIfInterruptedAndCompletesTheWorkLater() {
        run();
        List<String> complete = permissions();
        int total = writes;
        for (int limit = 0; limit < total; limit++) {
            users = emptyCluster();
            writes = 0;
            writesUntilOutage = limit;
            assertThatThrownBy(this::run).hasMessageContaining("No leader");
            assertThat(permissions()).isSubsetOf(complete);

            writesUntilOutage = Integer.MAX_VALUE;
            assertThat(run().complete()).isTrue();
            assertThat(permissions()).isEqualTo(complete);
        }
    }

    @Test
    void appliesChangesAtTheSource() {
        run();
        export.put("users", "anna", "{'secretKey': 'a-new-secret'}")
                .group("staff", "keep", "'ben'")
                .user("ben", "photos")
                .put("policies", "keep", policy(statement("Deny", "s3:PutObject", "*")))
                .account("anna-get", "anna", ", 'sessionPolicy': " + policy(statement("Allow", "s3:PutObject", "*")))
                .account("anna-off", "anna", ", 'status': 'on', 'name': 'ci'")
                .account("job", "boss", ", 'status': 'off'");

        assertThat(subjects(run(), Kind.CHANGE))
                .containsExactly(
                        "policy keep", "user anna", "key anna", "key anna-get", "key anna-off", "user ben", "key job");
        assertThat(secret("anna")).isEqualTo("a-new-secret");
        assertThat(String.join(", ", permissions()))
                .isEqualTo("anna Get, anna Put, anna Delete, anna-get Put, anna-off Get, anna-off Put, anna-off Delete,"
                        + " ben Get, ben Delete");
        assertThat(user("ben").attachedPolicies()).containsExactly(PolicyName.OWN_KEYS, new PolicyName("photos"));
    }

    @Test
    void neverEnablesWhatWasDisabledInFlare() {
        run();
        join(users.enable(user("ben").id(), false));
        join(users.enableKey(user("anna").id(), "anna-get", false));
        List<String> before = permissions();

        assertThat(subjects(run(), Kind.DIFFERENCE)).contains("user ben", "key anna-get");
        assertThat(permissions()).isEqualTo(before);
    }

    @Test
    void disablesWhatWasRemovedAtTheSource() {
        run();
        join(users.addKey(user("anna").id(), new AccessCredentials("own", "made-in-flare")));
        export.remove("users", "ben").remove("user_mappings", "ben");
        export.remove("svcaccts", "anna-get").remove("svcaccts", "job");

        assertThat(subjects(run(), Kind.CHANGE)).containsExactly("user ben", "key anna-get", "key job");
        assertThat(permissions()).containsExactly("anna Get", "anna Put");
        assertThat(KEYS).allMatch(key -> secret(key).equals(Export.secretOf(key)));
        assertThat(allows("own", "s3:GetObject")).isTrue();
    }

    @Test
    void leavesIdentitiesThatWereCreatedInFlareUnchanged() {
        createInFlare("ben", "bens-key");
        createInFlare("root-keys", "anna-get");
        join(users.policies().putPolicy(new PolicyName("photos"), Export.json(policy(statement("Deny", "s3:*", "*")))));
        join(users.policies().putGroup(new GroupName("staff"), Change.none()));
        List<Object> before = List.of(user("ben"), user("root-keys"), document("photos"));
        export.account("ben-app", "ben", "").account("flare-root", "anna", "");

        assertThat(subjects(run(), Kind.MISSING))
                .containsExactly("key anna-get", "key flare-root", "user ben", "key ben-app");
        assertThat(List.<Object>of(user("ben"), user("root-keys"), document("photos")))
                .isEqualTo(before);
        assertThat(user("anna").groups()).containsExactly(new GroupName("minio-staff"));
        assertThat(user("minio-root-keys").keys()).containsOnlyKeys("job");
        assertThat(permissions()).containsExactly("anna Get", "anna Put", "job Get", "job Put", "job Delete");
        assertThat(lines(run(), Kind.CHANGE)).isEmpty();
    }

    @Test
    void keepsEditsAndAdditionsThatWereMadeInFlare() {
        run();
        String edited = document("photos").replace("s3:*", "s3:Get*");
        join(users.policies().putPolicy(new PolicyName("photos"), edited.getBytes(UTF_8)));
        join(users.policies()
                .changeUser(user("ben").id(), Change.adding(Set.of(new PolicyName("writeonly"))), Change.none()));

        assertThat(lines(run(), Kind.DIFFERENCE))
                .contains(
                        "policy photos: was edited in Flare, and keeps those edits",
                        "user ben: keeps what it was given in Flare: policy writeonly");
        export.put("policies", "photos", policy(statement("Allow", "s3:*", "*")));
        assertThat(subjects(run(), Kind.MISSING)).containsExactly("policy photos");
        assertThat(document("photos")).isEqualTo(edited);
        assertThat(allows("ben", "s3:PutObject")).isTrue();
    }

    @Test
    void importsServiceAccountsOfRootOnlyIfRootIsKnown() {
        export.account("same-root", "flare-root", "").account("ldap", "uid=kim", ", 'claims': {'ldapUser': 'uid=kim'}");

        assertThat(lines(run(export, "anna", null, false), Kind.MISSING))
                .satisfiesExactly(
                        line -> assertThat(line).contains("users and groups of LDAP", "import again"),
                        line -> assertThat(line).contains("key job", "--root-user boss"));
        assertThat(user("root-keys").keys()).containsOnlyKeys("same-root");

        export.remove("svcaccts", "same-root").remove("svcaccts", "ldap");
        run();
        assertThat(lines(run(export, null, null, false), Kind.CHANGE)).isEmpty();
        assertThat(allows("job", "s3:PutObject")).isTrue();
    }

    @Test
    void disablesUsersWhosePoliciesCannotAllBeImported() {
        run();
        export.put("policies", "keep", policy(statement("Maybe", "s3:DeleteObject", "*")));
        List<String> many = IntStream.range(0, 16).mapToObj(n -> "p" + n).toList();
        many.forEach(name -> export.put("policies", name, policy(statement("Allow", "s3:*", "*"))));
        export.user("ben", String.join(",", many));

        assertThat(subjects(run(), Kind.MISSING)).containsExactly("policy keep", "user anna", "user ben");
        assertThat(permissions()).allMatch(permission -> permission.startsWith("job"));
    }

    @Test
    void disablesTheMembersOfADisabledGroup() {
        export.put("groups", "staff", "{'status': 'disabled', 'members': ['anna']}");
        assertThat(run().complete()).isTrue();
        assertThat(user("anna").enabled()).isFalse();

        export.group("staff", "keep", "'anna'");
        assertThat(lines(run(), Kind.CHANGE))
                .containsExactly(
                        "group staff: attach keep", "group staff: enable the group", "user anna: enable the user");
    }

    @Test
    void reportsWhatFlareCannotStore() {
        export.put("users", "a:b\u001b[2J", "{'secretKey': 'secret-of-nobody'}")
                .put("users", "cleo", "{'secretKey': 'short'}")
                .put("stsuser_mappings", "uid=kim", "{'policy': 'photos'}");

        assertThat(subjects(run(), Kind.MISSING))
                .containsExactly("users and groups of LDAP", "user a:b?[2J", "key cleo");
    }

    @Test
    void keepsTheIdentitiesOfTwoServersApart() {
        run();
        List<String> before = permissions();
        Export other = new Export()
                .put("policies", "photos", policy(statement("Allow", "s3:GetObject", "*")))
                .user("zoe", "photos");

        assertThatThrownBy(() -> run(other, null, null, false)).hasMessageContaining("--source");
        assertThat(run(other, null, "lab", false).complete()).isTrue();
        assertThat(user("zoe").attachedPolicies()).contains(new PolicyName("lab-photos"));
        assertThat(permissions()).isEqualTo(before);
    }
}
