package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static flare.admin.console.ConsoleServer.ROOT_SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests users' own keys, and that no login creates a credential with more permissions or a longer life (invariant A3). */
@Tag("slow")
class OwnKeysTest {

    /** Every kind of console call that creates, revives, widens or reveals a credential. */
    private static final List<String> CREDENTIAL_CALLS = List.of(
            "POST keys {}",
            "POST keys {'expires':'1h','limit':'readonly'}",
            "POST admin/users/target/keys {}",
            "PUT admin/users/another {}",
            "PUT admin/users/target/enable",
            "PUT admin/users/target/keys/target/enable",
            "PUT admin/users/target/policies/admin",
            "PUT admin/users/target/attached-policies/admin",
            "POST admin/users/target/trust/add {'provider':'k8s','claims':{'sub':'a'}}",
            "PUT admin/groups/ops/members/target",
            "PUT admin/groups/ops/policies/admin",
            "PUT admin/policies/all {'Statement':{'Effect':'Allow','Action':'s3:*','Resource':'*'}}",
            "POST admin/apply {'text':'users.target.policies = [admin]'}",
            "GET admin/metadata/export",
            "GET admin/%6Detadata/export",
            "GET admin/users/../metadata/export",
            "GET admin/encryption/file-key");

    @TempDir
    static Path directory;

    private static Flare flare;
    private static Page root;

    @BeforeAll
    static void start() throws IOException {
        flare = ConsoleServer.withKeys(directory, "");
        root = login(ROOT_KEY, ROOT_SECRET);
        ok(root, "PUT admin/users/target {'accessKey':'target','secretKey':'target-secret'}");
        ok(root, "PUT admin/groups/ops");
    }

    @AfterAll
    static void stop() {
        flare.close();
    }

    private static Page login(String accessKey, String secretKey) throws IOException {
        Page page = new Browser().page(flare.admin(), accessKey);
        assertThat(page.login(accessKey, secretKey).status()).isEqualTo(204);
        return page;
    }

    private static Page login(JsonNode issued) throws IOException {
        return login(issued.path("accessKey").asText(), issued.path("secretKey").asText());
    }

    /** @param call the method, the path below the console, and an optional body with single quotes */
    private static Response send(Page page, String call) throws IOException {
        String[] parts = call.split(" ", 3);
        String body = parts.length > 2 ? parts[2].replace('\'', '"') : "";
        return page.send(parts[0], "/console/" + parts[1], Map.of("Content-Type", "application/json"), body);
    }

    private static JsonNode ok(Page page, String call) throws IOException {
        Response response = send(page, call);
        assertThat(response.status()).as("%s: %s", call, response.text()).isEqualTo(200);
        return response.json();
    }

    @Test
    void userManagesOnlyOwnKeys() throws IOException {
        Page anna = login(ok(root, "PUT admin/users/anna {}"));
        assertThat(ok(anna, "GET me").path("ownKeys").asBoolean()).isTrue();
        ok(anna, "POST keys {'accessKey':'anna-a+b','secretKey':'anna-secret','name':'ci','limit':'readonly'}");
        assertThat(ok(anna, "GET keys").toString()).contains("anna-a+b").doesNotContain("anna-secret", "target");
        assertThat(ok(anna, "GET keys/anna-a+b").path("limit").asText()).contains("s3:GetObject");

        assertThat(send(anna, "GET keys/target").status()).isEqualTo(404);
        assertThat(send(anna, "DELETE keys/target").status()).isEqualTo(404);
        for (String taken : List.of("target", ROOT_KEY, "anna-a+b")) {
            assertThat(send(anna, "POST keys {'accessKey':'" + taken + "','secretKey':'another-secret'}")
                            .status())
                    .as(taken)
                    .isEqualTo(409);
        }
        assertThat(ok(anna, "DELETE keys/anna-a%2Bb").path("keys")).hasSize(1);
    }

    @Test
    void userCanNeitherTakeNorDetectOtherAccessKeys() throws IOException {
        Page cleo = login(ok(root, "PUT admin/users/cleo {}"));
        String call = "POST keys {'accessKey':'%s','secretKey':'cleos-secret'}";

        for (String accessKey : List.of("target", ROOT_KEY, "unused", "cleo2", "BACKUP")) {
            Response response = send(cleo, call.formatted(accessKey));
            assertThat(response.status()).isEqualTo(409);
            assertThat(response.error())
                    .startsWith("Access key " + accessKey.substring(0, 2))
                    .contains(" is reserved")
                    .endsWith("starts with 'cleo-'");
        }
        ok(cleo, call.formatted("cleo-laptop"));
        ok(cleo, call.formatted("0J8Q1ZK93MB7XW2RT5LC"));
        ok(root, "POST admin/users/cleo/keys {'accessKey':'unused','secretKey':'cleos-secret'}");
    }

    @Test
    void needsThePermission() throws IOException {
        Page bob = login(ok(root, "PUT admin/users/bob {}"));
        ok(root, "PUT admin/users/bob/attached-policies/readwrite");
        ok(root, "DELETE admin/users/bob/attached-policies/own-keys");

        assertThat(ok(bob, "GET me").path("ownKeys").asBoolean()).isFalse();
        assertThat(send(bob, "POST keys {}").error()).contains("flare:ManageOwnKeys");
        assertThat(send(root, "POST keys {}").status()).isEqualTo(403);
    }

    @Test
    void restrictedAdministratorReachesOnlyListedRoutes() throws IOException {
        ok(root, "PUT admin/users/viewer@corp {'noKey':true}");
        ok(root, "PUT admin/users/viewer@corp/policies/admin");
        JsonNode key = ok(root, "POST admin/users/viewer@corp/keys {'expires':'1d'}");
        Page viewer = login(key);
        assertThat(ok(viewer, "GET me").path("viewOnly").asBoolean()).isTrue();
        assertThat(ok(root, "GET me").path("viewOnly").asBoolean()).isFalse();

        for (String path : List.of(
                "status",
                "figures",
                "space",
                "nodes",
                "raft",
                "rebalance",
                "repair",
                "scrub",
                "backup",
                "lifecycle",
                "uploads",
                "users?after=",
                "users/viewer%40corp",
                "users/viewer%40corp/can?action=s3:ListAllMyBuckets",
                "users/viewer%40corp/policies/admin",
                "users/target/keys/target",
                "groups/ops",
                "policies/admin")) {
            ok(viewer, "GET admin/" + path);
        }
        // These paths have no route yet. They must be closed before a route is added.
        for (String path :
                List.of("future", "status/future", "users/target/future", "users/target/keys/target/future")) {
            assertThat(send(root, "GET admin/" + path).status()).as(path).isEqualTo(404);
            assertThat(send(viewer, "GET admin/" + path).status()).as(path).isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "expiring | {'expires':'1d'}",
                "limited | {'limit':'{\\'Statement\\':{\\'Effect\\':\\'Allow\\',\\'Action\\':\\'flare:*\\',\\'Resource\\':\\'*\\'}}'}"
            })
    void restrictedAdministratorCreatesNoCredential(String name, String options) throws IOException {
        ok(root, "PUT admin/users/" + name + " {'noKey':true}");
        ok(root, "PUT admin/users/" + name + "/attached-policies/admin");
        Page restricted = login(ok(root, "POST admin/users/" + name + "/keys " + options));
        JsonNode before = ok(restricted, "GET admin/users");

        for (String call : CREDENTIAL_CALLS) {
            assertThat(send(restricted, call).status()).as(call).isEqualTo(403);
        }
        assertThat(ok(root, "GET admin/users")).isEqualTo(before);
    }
}
