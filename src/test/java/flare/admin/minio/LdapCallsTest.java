package flare.admin.minio;

import static flare.auth.ldap.TestDirectory.dn;
import static flare.auth.ldap.TestDirectory.groupDn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.admin.minio.AdminClient.Response;
import flare.auth.ldap.TestDirectory;
import flare.config.Settings;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the calls of {@code mc idp ldap}. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LdapCallsTest {

    private TestDirectory ldap;
    private Flare flare;
    private AdminClient root;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        ldap = new TestDirectory();
        flare = Flare.start(Settings.load(ldap.settings() + """
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.data.nodes = 1, flare.s3.minio-api = true, flare.ldap.sync-interval = 1h
                flare.s3.root-access-key = boss, flare.s3.root-secret-key = %s
                """.formatted(directory, AdminClient.secretOf("boss"))));
        root = new AdminClient(flare.objects(), "boss", AdminClient.secretOf("boss"), Optional.empty());
        assertThat(root.s3("PUT", "/photos")).isEqualTo(200);
    }

    @AfterAll
    void stop() {
        flare.close();
        ldap.close();
    }

    @Test
    void mapsPoliciesToAPersonAndAGroup() throws Exception {
        ldap.addPerson("anna", "Staff");
        addKey(root, "anna", "anna-key").isError(404, "XMinioAdminNoSuchUser", "No policy is attached");
        change("attach", "misspelled", "user", "anna").isError(404, "XMinioAdminNoSuchPolicy", "misspelled");
        change("attach", "readonly", "user", groupDn("Staff")).isError(404, "XMinioAdminNoSuchUser", "no user");
        change("attach", "readonly", "group", dn("anna")).isError(404, "XMinioAdminNoSuchGroup", "no group");
        change("attach", "readonly", "group", "CN=staff, ou=groups, dc=example").ok();
        addKey(root, "ANNA", "anna-key").ok();
        AdminClient anna = root.as("anna-key");
        assertThat(anna.s3("PUT", "/photos/a")).isEqualTo(403);

        change("attach", "readwrite", "user", "anna").ok();
        assertThat(anna.s3("PUT", "/photos/a")).isEqualTo(200);
        JsonNode mapping =
                root.getEncrypted("idp/ldap/policy-entities?user=anna").at("/userMappings/0");
        assertThat(mapping)
                .isEqualTo(AdminClient.parse(AdminClient.quoted(
                        "{'user': '%s', 'policies': ['readwrite'], 'memberOfMappings': [{'group': '%s', 'policies': ['readonly']}]}"
                                .formatted(dn("anna"), groupDn("Staff")))));

        root.attach("readwrite", "user", "anna").ok();
        change("detach", "readwrite", "user", dn("anna")).ok();
        assertThat(anna.s3("PUT", "/photos/a")).isEqualTo(403);
        assertThat(groupsOf("anna")).singleElement().asString().matches("ldap-staff-[0-9a-f]{8}");
    }

    @Test
    void detachesFromARemovedEntryAndDuringAnOutage() throws Exception {
        AdminClient bob = person("bob", "readwrite");
        ldap.server.delete(dn("bob"));
        ldap.isDown = true;
        try {
            change("attach", "readonly", "user", dn("bob")).isError(503, "ServiceUnavailable", "");
            change("detach", "readwrite", "user", dn("bob")).ok();
        } finally {
            ldap.isDown = false;
        }
        assertThat(bob.s3("PUT", "/photos/b")).isEqualTo(403);
        change("detach", "readwrite", "user", dn("misspelled")).isError(404, "XMinioAdminNoSuchUser", "misspelled");
    }

    @Test
    void leavesTheAccessOfAddedMembersUnchanged() throws Exception {
        person("carl", "readonly");
        String group = groupsOf("carl").getFirst();
        AdminClient local = root.addUser("local");
        String members = "{'group': '" + group + "', 'members': ['%s'], 'isRemove': %s}";
        root.call("PUT", "update-group-members", members.formatted("local", false))
                .ok();

        change("attach", "readwrite", "user", "carl").isError(409, "OperationAborted", group);
        change("detach", "readonly", "user", "carl").isError(409, "OperationAborted", "flare group detach " + group);
        root.call("PUT", "update-group-members", members.formatted("carl", true))
                .isError(400, "InvalidRequest", "through the directory");
        assertThat(local.s3("PUT", "/photos/c")).isEqualTo(403);
    }

    @Test
    void olderCallsAcceptLoginNamesAndDns() throws Exception {
        ldap.addPerson("dora");
        String set = "set-user-or-group-policy?isGroup=false&userOrGroup=" + URLEncoder.encode(dn("dora"), UTF_8)
                + "&policyName=";
        root.call("PUT", set + "readwrite", "").ok();
        root.addKey("dora", "dora-key", "").ok();
        assertThat(root.as("dora-key").s3("PUT", "/photos/d")).isEqualTo(200);
        root.call("PUT", set + "readonly", "").ok();
        assertThat(root.as("dora-key").s3("PUT", "/photos/d")).isEqualTo(403);
        assertThat(root.getEncrypted("list-service-accounts?user=dora").findValuesAsText("parentUser"))
                .containsExactly(dn("dora"));
    }

    @Test
    void peopleReachOnlyTheirOwnKeys() throws Exception {
        AdminClient erin = person("erin", "readwrite");
        person("fred", "readwrite");
        addKey(erin, dn("erin"), "erin-second").ok();
        addKey(erin, "fred", "erin-third").isError(403, "AccessDenied", "other users");
        assertThat(erin.getEncrypted("idp/ldap/list-access-keys-bulk")
                        .path(dn("erin"))
                        .findValuesAsText("accessKey"))
                .containsExactly("erin-key", "erin-second");
        erin.get("idp/ldap/list-access-keys-bulk?userDNs=fred").isError(403, "AccessDenied", "other users");
        erin.get("idp/ldap/policy-entities").isError(403, "AccessDenied", "flare:Administer");
        addKey(erin.session(), "erin", "erin-third").isError(403, "AccessDenied", "console");
    }

    @Test
    void keepsLocalUsersAndPeopleApart() throws Exception {
        AdminClient gina = person("gina", "readwrite");
        root.callEncrypted("PUT", "add-user?accessKey=gina", "{'secretKey': 'any-secret'}")
                .isError(409, "OperationAborted", "LDAP directory");
        root.addUser("hans");
        assertThat(person("hans", "readwrite").s3("PUT", "/photos/h")).isEqualTo(200);
        assertThat(root.as("hans").s3("PUT", "/photos/h")).isEqualTo(403);

        ldap.set("gina", "nsAccountLock", "true");
        addKey(root, "gina", "gina-second").isError(400, "InvalidArgument", "disabled in the directory");
        assertThat(gina.s3("PUT", "/photos/g")).isEqualTo(403);
        assertThat(root.get("user-info?accessKey=gina").json().path("status").asText())
                .isEqualTo("disabled");
    }

    @Test
    void delegatesOnlyWhatMinioDelegates() throws Exception {
        ldap.addPerson("ida");
        root.call(
                        "PUT",
                        "add-canned-policy?name=attacher",
                        "{'Version': '2012-10-17', 'Statement': [{'Effect': 'Allow', 'Action': ['admin:AttachUserOrGroupPolicy', 'admin:ListServiceAccounts']}]}")
                .ok();
        AdminClient attacher = root.addUser("attacher", "attacher");
        attacher.callEncrypted("POST", "idp/ldap/policy/attach", "{'policies': ['readonly'], 'user': 'ida'}")
                .isError(403, "AccessDenied", "admin:UpdatePolicyAssociation");
        attacher.get("idp/ldap/list-access-keys-bulk?all=true").isError(403, "AccessDenied", "Access Denied.");
        attacher.call("PUT", "import-iam-v2", "").isError(403, "AccessDenied", "flare:Administer");
        root.call("PUT", "import-iam-v2", "x".repeat(100_000)).isError(400, "InvalidArgument", "not a zip file");
        root.call("PUT", "idp-config/ldap/_", "").isError(501, "NotImplemented", "MINIO_IDENTITY_LDAP_SERVER_ADDR");
    }

    private AdminClient person(String name, String policy) throws Exception {
        ldap.addPerson(name);
        change("attach", policy, "user", name).ok();
        addKey(root, name, name + "-key").ok();
        return root.as(name + "-key");
    }

    private List<String> groupsOf(String user) {
        return root.get("user-info?accessKey=" + user)
                .json()
                .path("memberOf")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private Response change(String operation, String policy, String kind, String name) {
        return root.callEncrypted(
                "POST",
                "idp/ldap/policy/" + operation,
                "{'policies': ['%s'], '%s': '%s'}".formatted(policy, kind, name));
    }

    private static Response addKey(AdminClient caller, String person, String key) {
        return caller.callEncrypted(
                "PUT",
                "idp/ldap/add-service-account",
                "{'targetUser': '%s', 'accessKey': '%s', 'secretKey': '%s'}"
                        .formatted(person, key, AdminClient.secretOf(key)));
    }
}
