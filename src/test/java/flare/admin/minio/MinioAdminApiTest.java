package flare.admin.minio;

import static flare.admin.minio.AdminClient.parse;
import static flare.admin.minio.AdminClient.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.WireRequest;
import flare.cli.FlareCommand;
import flare.config.Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests MinIO's admin API on a real server. The job mc-admin of compat/run compares it with MinIO itself. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MinioAdminApiTest {

    private static final String DENIED = "AccessDenied";
    private static final String EXPIRY = "2099-01-01T00:00:00Z";

    private Flare flare;
    private AdminClient root;

    @BeforeAll
    void start(@TempDir Path directory) {
        flare = start(directory, "boss");
        root = rootOf(flare, "boss");
        assertThat(root.s3("PUT", "/photos")).isEqualTo(200);
        assertThat(root.s3("PUT", "/photos/cat")).isEqualTo(200);
    }

    private static Flare start(Path directory, String rootName) {
        return Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.data.nodes = 1, flare.http.access-log = true, flare.s3.minio-api = true
                flare.s3.minio-session-policies = true
                flare.s3.root-access-key = %s, flare.s3.root-secret-key = %s
                """.formatted(directory, rootName, AdminClient.secretOf(rootName))));
    }

    private static AdminClient rootOf(Flare server, String name) {
        return new AdminClient(server.objects(), name, AdminClient.secretOf(name), Optional.empty());
    }

    @AfterAll
    void stop() {
        flare.close();
    }

    private static String allow(String actions) {
        return "{'Version': '2012-10-17', 'Statement': [{'Effect': 'Allow', 'Action': [" + actions
                + "], 'Resource': ['arn:aws:s3:::*']}]}";
    }

    @Test
    void returningToRootsOldSecretKeyDoesNotReviveItsSessions(@TempDir Path directory) throws IOException {
        AdminClient old;
        try (Flare first = start(directory, "first")) {
            old = rootOf(first, "first").session();
            assertThat(old.s3("GET", "/")).isEqualTo(200);
        }
        try (Flare second = start(directory, "second")) {
            assertThat(rootOf(second, "second").session().s3("GET", "/")).isEqualTo(200);
        }
        try (Flare again = start(directory, "first")) {
            assertThat(new AdminClient(again.objects(), old.accessKey(), old.secret(), old.token()).s3("GET", "/"))
                    .isEqualTo(400);
            assertThat(rootOf(again, "first").session().s3("GET", "/")).isEqualTo(200);
        }
    }

    @Test
    void managesKmsKeysForAdministratorsOnly() {
        root.addUser("keyless", "readwrite")
                .call("POST", "kms/key/create?key-id=app", "")
                .isError(403, DENIED, "flare:Administer");
        assertThat(root.get("kms/key/status?key-id=app")
                        .json()
                        .path("encryption-error")
                        .asText())
                .contains("does not exist");

        assertThat(root.s3("POST", "/minio/kms/v1/key/create?key-id=app")).isEqualTo(200);
        assertThat(root.get("kms/key/list?pattern=a").json().findValuesAsText("name"))
                .containsExactly("app");
        assertThat(root.get("kms/key/status?key-id=app")
                        .json()
                        .path("encryption-error")
                        .asText())
                .isEmpty();
    }

    @Test
    void addsChangesAndRemovesAUser() {
        AdminClient anna = root.addUser("anna", "readwrite", "readwrite");
        assertThat(anna.s3("PUT", "/photos/anna")).isEqualTo(200);
        assertThat(root.get("user-info?accessKey=anna")
                        .json()
                        .path("policyName")
                        .asText())
                .isEqualTo("readwrite");

        root.call("PUT", "set-user-status?accessKey=anna&status=disabled", "").ok();
        assertThat(anna.s3("GET", "/photos/cat")).isEqualTo(403);
        assertThat(root.getEncrypted("list-users").at("/anna/status").asText()).isEqualTo("disabled");

        root.callEncrypted("PUT", "add-user?accessKey=anna", "{'secretKey': 'another-secret', 'status': 'enabled'}")
                .ok();
        assertThat(root.getEncrypted("list-users").at("/anna/status").asText()).isEqualTo("disabled");
        root.call("PUT", "set-user-status?accessKey=anna&status=enabled", "").ok();
        assertThat(anna.s3("GET", "/photos/cat")).isEqualTo(403);
        assertThat(new AdminClient(flare.objects(), "anna", "another-secret", Optional.empty())
                        .s3("GET", "/photos/cat"))
                .isEqualTo(200);

        root.call("DELETE", "remove-user?accessKey=anna", "").ok();
        root.get("user-info?accessKey=anna").isError(404, "XMinioAdminNoSuchUser", "anna");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void tracesOnlyForAsLongAsTheCallerIsAnAdministrator() throws Exception {
        root.addUser("bystander", "readwrite").get("trace?s3=true").isError(403, DENIED, "flare:Administer");

        try (BufferedReader trace =
                root.addUser("tracer", "consoleAdmin").stream("trace?s3=true&err=true&threshold=0s")) {
            assertThat(root.s3("GET", "/photos/cat")).isEqualTo(200);
            assertThat(root.s3("GET", "/photos/dog")).isEqualTo(404);
            assertThat(trace.readLine()).contains("s3.GetObject", "/photos/dog", "404");

            root.call("DELETE", "remove-user?accessKey=tracer", "").ok();
            assertThatThrownBy(() -> trace.transferTo(Writer.nullWriter())).isInstanceOf(IOException.class);
        }
    }

    @Test
    void theTraceCommandNamesTheStatementThatDeniedARequest() {
        root.call(
                        "PUT",
                        "add-canned-policy?name=no-uploads",
                        allow("'s3:PutObject'").replace("Allow", "Deny"))
                .ok();
        AdminClient user = root.addUser("uploader", "readwrite", "no-uploads");
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        CompletableFuture<Integer> trace = CompletableFuture.supplyAsync(() -> FlareCommand.create()
                .setOut(writer)
                .setErr(writer)
                .execute(
                        "trace",
                        "--user",
                        "uploader",
                        "--for",
                        "3s",
                        "--admin",
                        flare.admin().toString()));
        await().until(() -> output.toString().contains("Tracing"));

        assertThat(user.s3("PUT", "/photos/new")).isEqualTo(403);

        assertThat(trace.join()).isZero();
        assertThat(output.toString())
                .contains(
                        "403 AccessDenied",
                        "s3:PutObject on arn:aws:s3:::photos/new: Denied by statement 1",
                        "no-uploads");
    }

    @Test
    void showsInlinePoliciesAndDoesNotPretendToDetachThem() {
        AdminClient migrated = root.addUser("migrated");
        AdminClient adminPort = new AdminClient(flare.admin(), "", "", Optional.empty());
        adminPort
                .send(adminPort.wire("PUT", "/admin/users/migrated/policies/readwrite"), new byte[0])
                .ok();
        assertThat(root.get("user-info?accessKey=migrated")
                        .json()
                        .path("policyName")
                        .asText())
                .isEqualTo("readwrite");

        String remedy = "flare user policy remove migrated readwrite";
        root.callEncrypted("POST", "idp/builtin/policy/detach", "{'policies': ['readwrite'], 'user': 'migrated'}")
                .isError(409, "OperationAborted", remedy);
        root.call("PUT", "set-user-or-group-policy?policyName=readonly&userOrGroup=migrated", "")
                .isError(409, "OperationAborted", remedy);
        root.call("PUT", "set-user-or-group-policy?policyName=readwrite&userOrGroup=migrated", "")
                .ok();
        assertThat(migrated.s3("GET", "/photos/cat")).isEqualTo(200);
    }

    @Test
    void grantsAPolicyThroughAGroup() {
        AdminClient ben = root.addUser("ben");
        root.call("PUT", "add-canned-policy?name=get", allow("'s3:GetObject'")).ok();
        root.call("PUT", "update-group-members", "{'group': 'readers', 'members': ['ben', 'nobody']}")
                .isError(404, "XMinioAdminNoSuchUser", "nobody");
        root.get("group?group=readers").isError(404, "XMinioAdminNoSuchGroup", "readers");
        root.call("PUT", "update-group-members", "{'group': 'readers', 'members': ['ben']}")
                .ok();
        assertThat(ben.s3("GET", "/photos/cat")).isEqualTo(403);

        root.attach("get", "group", "readers").ok();
        assertThat(ben.s3("GET", "/photos/cat")).isEqualTo(200);
        assertThat(root.getEncrypted("idp/builtin/policy-entities?policy=get").path("policyMappings"))
                .isEqualTo(parse(quoted("[{'policy': 'get', 'users': [], 'groups': ['readers']}]")));
        root.call("DELETE", "remove-canned-policy?name=get", "").isError(400, "XMinioIAMPolicyInUse", "readers");
        root.call("PUT", "update-group-members", "{'group': 'readers', 'isRemove': true}")
                .isError(400, "XMinioAdminGroupNotEmpty", "readers");
        root.call("PUT", "set-group-status?group=readers&status=disabled", "").ok();
        assertThat(ben.s3("GET", "/photos/cat")).isEqualTo(403);
        assertThat(root.get("group?group=readers").text())
                .contains("\"disabled\"")
                .doesNotContain("@minio");

        root.call("PUT", "set-user-or-group-policy?policyName=writeonly&userOrGroup=readers&isGroup=true", "")
                .ok();
        assertThat(ben.s3("PUT", "/photos/ben")).isEqualTo(403);
        root.call("PUT", "set-group-status?group=readers&status=enabled", "").ok();
        assertThat(ben.s3("GET", "/photos/cat")).isEqualTo(403);
        assertThat(ben.s3("PUT", "/photos/ben")).isEqualTo(200);
        root.call("DELETE", "remove-canned-policy?name=get", "").ok();
        root.get("info-canned-policy?name=get&v=2").isError(404, "XMinioAdminNoSuchPolicy", "get");
    }

    @Test
    void givesPoliciesTheirMinioMeaningAtEveryEntryPoint() throws IOException {
        String policy = """
                {'Version': '2012-10-17', 'Statement': [
                 {'Effect': 'Allow', 'Action': ['s3:*'], 'Resource': ['arn:aws:s3:::kept/*', 'arn:aws:s3:::vault']},
                 {'Effect': 'Deny', 'Action': ['s3:DeleteObject'], 'Resource': ['arn:aws:s3:::kept/*']},
                 {'Effect': 'Deny', 'Action': ['s3:*'], 'Resource': ['arn:aws:s3:::vault/*']}]}""";
        List.of("/kept", "/kept/a", "/vault").forEach(path -> root.s3("PUT", path));
        root.call("PUT", "add-canned-policy?name=keep", policy).ok();
        AdminClient lea = root.addUser("lea", "readwrite");
        lea.addKey("", "lea-new", ", 'policy': " + policy).ok();
        lea.addKey("", "lea-edited", "").ok();
        root.callEncrypted("POST", "update-service-account?accessKey=lea-edited", "{'newPolicy': " + policy + "}")
                .ok();

        for (AdminClient client : List.of(
                root.addUser("kim", "keep"),
                root.as("lea-new"),
                root.as("lea-edited"),
                lea.session("Policy", policy.replace('\'', '"')))) {
            assertThat(List.of(
                            client.s3("DELETE", "/kept/a?versionId=null"),
                            client.s3("GET", "/vault"),
                            client.s3("GET", "/kept")))
                    .as(client.accessKey())
                    .containsExactly(403, 403, 200);
        }
        assertThat(List.of(
                        root.get("info-canned-policy?name=keep").json(),
                        root.get("list-canned-policies").json().path("keep"),
                        parse(quoted(root.getEncrypted("info-service-account?accessKey=lea-new")
                                .path("policy")
                                .asText()))))
                .containsOnly(parse(quoted(policy)));
    }

    /** Stores a policy that allows everything, with the mark of an import. */
    private void putImported(String name) {
        AdminClient adminPort = new AdminClient(flare.admin(), "", "", Optional.empty());
        String marked = "{'Id': 'imported-from-minio:0', " + allow("'s3:*'").substring(1);
        adminPort
                .send(adminPort.wire("PUT", "/admin/policies/" + name), quoted(marked))
                .ok();
    }

    @Test
    void revokesPoliciesAndGroupsThatAnImportHasRenamed() {
        List.of("minio-readwrite", "logs", "minio-logs", "imported-from-minio").forEach(this::putImported);
        root.call("PUT", "add-canned-policy?name=logs", allow("'s3:GetObject'")).ok();
        AdminClient max = root.addUser("max", "minio-readwrite", "readwrite");
        AdminClient nia = root.addUser("nia", "logs", "minio-logs");
        root.callEncrypted("POST", "idp/builtin/policy/detach", "{'policies': ['readwrite'], 'user': 'max'}")
                .ok();
        root.callEncrypted("POST", "idp/builtin/policy/detach", "{'policies': ['logs'], 'user': 'nia'}")
                .ok();
        assertThat(max.s3("GET", "/photos/cat")).isEqualTo(403);
        assertThat(nia.s3("GET", "/photos/cat")).isEqualTo(200);

        root.call("PUT", "update-group-members", "{'group': 'ops', 'members': ['nia']}")
                .ok();
        root.call("PUT", "update-group-members", "{'group': 'minio-ops', 'members': ['max']}")
                .ok();
        root.attach("imported-from-minio", "group", "minio-ops").ok();
        assertThat(max.s3("GET", "/photos/cat")).isEqualTo(200);
        root.call("PUT", "update-group-members", "{'group': 'ops', 'members': ['max'], 'isRemove': true}")
                .ok();
        assertThat(max.s3("GET", "/photos/cat")).isEqualTo(403);
    }

    @Test
    void grantsAdministrationOnlyForAllAdminActions() {
        root.call("PUT", "add-canned-policy?name=all-admin", allow("'admin:*'")).ok();
        root.call("PUT", "add-canned-policy?name=some-admin", allow("'admin:CreateUser', 's3:*'"))
                .ok();
        root.addUser("full", "all-admin").get("groups").ok();
        root.addUser("partial", "some-admin").get("groups").isError(403, DENIED, "flare:Administer");
    }

    @Test
    void rejectsConditionsOnClaimsThatItCannotEvaluate() {
        for (String effect : List.of("Allow", "Deny")) {
            for (String key : List.of("jwt:groups", "ldap:mail")) {
                String policy = "{'Statement': [{'Effect': '" + effect + "', 'Action': 's3:*', 'Resource': '*',"
                        + " 'Condition': {'ForAnyValue:StringEquals': {'" + key + "': ['interns']}}}]}";
                AdminClient.Response response = root.call("PUT", "add-canned-policy?name=claims", policy);

                assertThat(response.status()).isEqualTo(400);
                assertThat(response.text()).contains(key, "groups");
            }
        }
    }

    @Test
    void delegatesSingleAdminActions() {
        root.call(
                        "PUT",
                        "add-canned-policy?name=helpdesk",
                        allow("'admin:CreateServiceAccount', 'admin:ListU*', 'admin:ServerInfo'"))
                .ok();
        root.call(
                        "PUT",
                        "add-canned-policy?name=no-admin",
                        allow("'admin:ListUsers'").replace("Allow", "Deny"))
                .ok();
        AdminClient helper = root.addUser("helper", "helpdesk");
        root.addUser("helped", "readonly");

        assertThat(helper.getEncrypted("list-users").has("helped")).isTrue();
        helper.get("info").ok();
        helper.addKey("helped", "backup1", "").ok();
        assertThat(root.as("backup1").s3("GET", "/photos/cat")).isEqualTo(200);
        helper.call("DELETE", "remove-user?accessKey=helped", "").isError(403, DENIED, "admin:DeleteUser");
        helper.get("list-service-accounts?user=helped").isError(403, DENIED, "other users");
        assertThat(helper.s3("GET", "/photos/cat")).isEqualTo(403);

        root.attach("no-admin", "user", "helper").ok();
        helper.get("list-users").isError(403, DENIED, "flare:Administer");
    }

    @Test
    void disablesRootsServiceAccountsWhenRootsNameChanges(@TempDir Path directory) {
        try (Flare first = start(directory, "before")) {
            rootOf(first, "before").addKey("", "old-app", "").ok();
        }
        try (Flare second = start(directory, "after")) {
            AdminClient renamed = rootOf(second, "after");
            await().until(() -> renamed.as("old-app").s3("GET", "/") == 403);
            renamed.addKey("", "new-app", "").ok();
            renamed.addKey("", "new-job", "").ok();
            assertThat(renamed.as("new-app").s3("GET", "/")).isEqualTo(200);
        }
    }

    @Test
    void doesNotMistakeAScriptsPolicyForABuiltInOne() {
        AdminClient carl = root.addUser("carl");
        root.attach("admin", "user", "carl").isError(404, "XMinioAdminNoSuchPolicy", "admin");
        root.call("PUT", "add-canned-policy?name=admin", allow("'s3:GetObject'"))
                .ok();
        root.call("PUT", "set-user-or-group-policy?policyName=admin&userOrGroup=carl", "")
                .ok();

        assertThat(carl.s3("GET", "/photos/cat")).isEqualTo(200);
        carl.get("list-users").isError(403, DENIED, "flare:Administer");

        root.attach("readonly", "user", "carl").ok();
        root.call("PUT", "add-canned-policy?name=readonly", allow("'s3:GetObject'"))
                .isError(400, "InvalidArgument", "would keep their permissions");
    }

    @Test
    void keepsTheLimitAndTheExpiryOfAServiceAccountThatIsEdited() {
        root.addUser("dora", "readwrite");
        String options = ", 'expiration': '" + EXPIRY + "', 'policy': " + allow("'s3:GetObject'");
        assertThat(root.decrypt(root.addKey("dora", "dora-app", options))
                        .at("/credentials/expiration")
                        .asText())
                .isEqualTo(EXPIRY);
        AdminClient app = root.as("dora-app");
        String update = "update-service-account?accessKey=dora-app";

        root.callEncrypted("POST", update, "{'newStatus': 'off'}").ok();
        root.callEncrypted("POST", update, "{'newName': 'reports'}").ok();
        assertThat(app.s3("GET", "/photos/cat")).isEqualTo(403);
        root.callEncrypted("POST", update, "{'newStatus': 'on'}").ok();
        assertThat(app.s3("GET", "/photos/cat")).isEqualTo(200);
        assertThat(app.s3("PUT", "/photos/dora")).isEqualTo(403);
        JsonNode listed = root.getEncrypted("list-service-accounts?user=dora").path("accounts");
        assertThat(listed).isEqualTo(parse(quoted("""
                [{'accessKey': 'dora-app', 'parentUser': 'dora', 'accountStatus': 'on', 'impliedPolicy': false,
                  'name': 'reports', 'expiration': '%s'}]""".formatted(EXPIRY))));

        root.callEncrypted("POST", update, "{'newPolicy': {'Version': '2012-10-17', 'Statement': []}}")
                .isError(400, "XMinioMalformedIAMPolicy", "Statement");
        root.callEncrypted("POST", update, "{'newPolicy': {'Version': '', 'Statement': null}}")
                .ok();
        assertThat(app.s3("PUT", "/photos/dora")).isEqualTo(200);
    }

    @Test
    void givesRootsServiceAccountsAllBucketsButNoAdministration() {
        root.addKey("", "boss-app", "").ok();
        root.addKey("boss", "boss-job", "").ok();
        assertThat(root.as("boss-app").s3("PUT", "/photos/boss")).isEqualTo(200);
        root.as("boss-app").get("list-users").isError(403, DENIED, "flare:Administer");
        assertThat(root.getEncrypted("info-service-account?accessKey=boss-job")
                        .path("parentUser")
                        .asText())
                .isEqualTo("boss");
    }

    @Test
    void limitsOrdinaryUsersToTheirOwnKeys() {
        AdminClient eve = root.addUser("eve", "readonly");
        root.addUser("finn", "readwrite").addKey("", "finn-app", "").ok();
        eve.addKey("eve", "eve-app", ", 'policy': " + allow("'s3:*'")).ok();
        assertThat(root.as("eve-app").s3("GET", "/photos/cat")).isEqualTo(200);
        assertThat(root.as("eve-app").s3("PUT", "/photos/eve")).isEqualTo(403);
        assertThat(eve.getEncrypted("list-access-keys-bulk").findValuesAsText("accessKey"))
                .containsExactly("eve-app");

        for (String other : List.of("finn", "boss", "root-keys")) {
            eve.addKey(other, "stolen", "").isError(403, DENIED, "other users");
            eve.get("list-service-accounts?user=" + other).isError(403, DENIED, "other users");
        }
        eve.addKey("eve", "boss", "").isError(400, "XMinioIAMServiceAccountNotAllowed", "root");
        eve.addKey("eve", "finn-app", "").isError(400, "XMinioIAMServiceAccountNotAllowed", "is reserved");
        eve.get("list-access-keys-bulk?all=true").isError(403, DENIED, "Access Denied.");
        eve.get("info-access-key?accessKey=finn-app").isError(404, "XMinioAdminServiceAccountNotFound", "fi...");
        eve.call("DELETE", "delete-service-account?accessKey=finn-app", "")
                .isError(404, "XMinioAdminServiceAccountNotFound", "fi...");
        eve.callEncrypted("POST", "update-service-account?accessKey=eve-app", "{'newPolicy': {}}")
                .isError(403, DENIED, "flare:Administer");
        eve.call("DELETE", "delete-service-account?accessKey=eve-app", "").ok();

        root.callEncrypted("POST", "idp/builtin/policy/detach", "{'policies': ['own-keys'], 'user': 'eve'}")
                .ok();
        eve.addKey("eve", "eve-app", "").isError(403, DENIED, "flare:ManageOwnKeys");
    }

    /** Invariant A3. The bodies are invalid, so any other status would show that a body was read before the check. */
    @Test
    void noRestrictedCredentialChangesAnything() throws IOException {
        List<AdminClient> restricted = new ArrayList<>(List.of(root.session()));
        for (AdminClient user : List.of(root.addUser("gus", "consoleAdmin"), root.addUser("hal", "readwrite"))) {
            String name = user.accessKey();
            user.addKey(name, name + "-limited", ", 'policy': " + allow("'s3:*', 'admin:*'"))
                    .ok();
            user.addKey(name, name + "-expiring", ", 'expiration': '" + EXPIRY + "'")
                    .ok();
            restricted.addAll(List.of(root.as(name + "-limited"), root.as(name + "-expiring"), user.session()));
        }
        List<String> changes = List.of(
                "PUT add-user?accessKey=gus",
                "DELETE remove-user?accessKey=hal",
                "PUT set-user-status?accessKey=hal&status=disabled",
                "PUT update-group-members",
                "PUT set-group-status?group=g&status=enabled",
                "PUT add-canned-policy?name=p",
                "DELETE remove-canned-policy?name=p",
                "POST idp/builtin/policy/attach",
                "POST idp/builtin/policy/detach",
                "PUT set-user-or-group-policy?policyName=consoleAdmin&userOrGroup=hal",
                "PUT add-service-account",
                "POST update-service-account?accessKey=gus-limited",
                "DELETE delete-service-account?accessKey=hal-limited",
                "PUT set-bucket-quota?bucket=photos");
        for (AdminClient client : restricted) {
            for (String change : changes) {
                String[] words = change.split(" ", 2);
                client.call(words[0], words[1], "").isError(403, DENIED, "cannot make changes");
            }
        }
        root.as("gus-limited").get("groups").ok();
        root.as("gus-expiring").get("groups").ok();
        root.as("hal-expiring").get("list-service-accounts").isError(403, DENIED, "without a limit or an expiry");
    }

    @Test
    void rejectsRequestsThatAreNotProperlySigned() {
        root.send(root.wire("GET", AdminClient.PREFIX + "groups"), new byte[0]).isError(403, DENIED, "must be signed");
        root.getPresigned("groups").isError(403, DENIED, "must be signed");
        root.as("nobody").get("groups").isError(403, "InvalidAccessKeyId", "nobody");
        new AdminClient(flare.objects(), "boss", "a-wrong-secret", Optional.empty())
                .get("groups")
                .isError(403, "SignatureDoesNotMatch", "boss");
        WireRequest signed = root.signer("")
                .sign(
                        root.wire("PUT", AdminClient.PREFIX + "update-group-members"),
                        Payload.of(quoted("{}")),
                        Instant.now());
        root.send(signed, quoted("{'group': 'forged'}")).isError(400, "XAmzContentSHA256Mismatch", "");
    }

    @Test
    void explainsInvalidAndUnsupportedCalls() {
        root.call("POST", "rebalance/start", "").isError(501, "NotImplemented", "`flare rebalance`");
        root.get("log").isError(501, "NotImplemented", "`flare help`");
        root.get("user-info").isError(400, "InvalidArgument", "'accessKey' is required");
        root.callEncrypted("PUT", "add-user?accessKey=boss", "{'secretKey': 'a-new-secret'}")
                .isError(400, "InvalidArgument", "root account");
        root.call("PUT", "add-user?accessKey=ida", "{'secretKey': 'not-encrypted'}")
                .isError(400, "InvalidRequest", "Cannot decrypt");
        root.call("PUT", "add-canned-policy?name=bad", "{'Statement': [,]}")
                .isError(400, "XMinioMalformedIAMPolicy", "line 1");
        root.call("PUT", "update-group-members", "{'group': 'g', 'members': 'ida'}")
                .isError(400, "InvalidArgument", "'members' must be a list");
    }

    @Test
    void setsAndClearsAQuota() {
        assertThat(root.s3("PUT", "/small")).isEqualTo(200);
        root.call("PUT", "set-bucket-quota?bucket=small", "{'quota': 1024, 'size': 0, 'quotatype': 'hard'}")
                .ok();
        assertThat(root.get("get-bucket-quota?bucket=small").json().path("size").asLong())
                .isEqualTo(1024);
        assertThat(root.send(root.signer("us-east-1"), "PUT", "/small/a", new byte[2048])
                        .text())
                .contains("QuotaExceeded");
        root.call("PUT", "set-bucket-quota?bucket=small", "{'quota': 0}").ok();
        root.send(root.signer("us-east-1"), "PUT", "/small/a", new byte[2048]).ok();
        assertThat(root.get("info").json().at("/usage/size").asLong()).isEqualTo(2048);
        root.get("get-bucket-quota?bucket=missing").isError(404, "NoSuchBucket", "");
    }

    /** Invariant A10. */
    @Test
    void noSecretAppearsInLogsMetricsOrErrors() throws IOException {
        Logger log = (Logger) LoggerFactory.getLogger("flare");
        Level level = log.getLevel();
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        log.addAppender(logged);
        log.setLevel(Level.DEBUG);
        StringBuilder seen = new StringBuilder();
        AdminClient session;
        try {
            AdminClient jo = root.addUser("jo", "readonly");
            jo.addKey("jo", "jo-app", "").ok();
            session = jo.session();
            seen.append(session.addKey("jo", "jo-job", "").text());
            seen.append(jo.addKey("jo", "jo-app", "").text());
            seen.append(root.getEncrypted("list-users")).append(jo.getEncrypted("info-access-key?accessKey=jo-app"));
            for (String body : List.of(
                    "{'secretKey': s3cret-of-jo}",
                    "{'secretKey': ['s3cret-of-jo']}",
                    "{'secretKey': 's3cret'}",
                    "{'secretKey': 's3cret-of-jo\\n'}",
                    "{'secretKey': 'long enough', 'status': 's3cret-of-jo'}")) {
                AdminClient.Response response = root.callEncrypted("PUT", "add-user?accessKey=jo", body);
                assertThat(response.status()).as(body).isEqualTo(400);
                seen.append(response.text());
            }
        } finally {
            log.setLevel(level);
            log.detachAppender(logged);
        }
        synchronized (logged) {
            for (ILoggingEvent event : logged.list) {
                seen.append(event.getFormattedMessage()).append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        }
        AdminClient adminPort = new AdminClient(flare.admin(), "", "", Optional.empty());
        seen.append(adminPort
                .send(adminPort.wire("GET", "/metrics"), new byte[0])
                .ok()
                .text());
        assertThat(seen.toString())
                .contains("add-user?accessKey=-", "operation=\"MinioAdmin\"")
                .doesNotContain("s3cret", session.secret(), session.token().orElseThrow());
    }
}
