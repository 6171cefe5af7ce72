package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.model.CanonicalId;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the routes for named policies, groups, key options, trust rules and explanations. */
class IdentityRoutesTest extends IdentityRoutesFixture {

    private static final String ANNA = "/admin/users/anna";
    private static final String PHOTOS = """
            {'Version':'2012-10-17','Statement':[
             {'Effect':'Allow','Action':'s3:*Object','Resource':'arn:aws:s3:::object/*'},
             {'Sid':'Keep','Effect':'Deny','Action':'s3:DeleteObject','Resource':'arn:aws:s3:::object/old/*'},
             {'Effect':'Allow','Action':'s3:ListBucket','Resource':'arn:aws:s3:::object',
              'Condition':{'StringLike':{'s3:prefix':'home/*'},'IpAddress':{'aws:SourceIp':'192.0.2.0/24'}}}]}""";

    @BeforeEach
    void addUserAndPolicy() throws Exception {
        ok("PUT", ANNA, "{'noKey':true}");
        ok("PUT", "/admin/policies/photos", PHOTOS);
    }

    private JsonNode can(String action, String resource) throws Exception {
        return ok("GET", ANNA + "/can?action=" + action + "&resource=" + resource);
    }

    @Test
    void keepsPoliciesAndGroupsThatAreInUse() throws Exception {
        ok("PUT", "/admin/groups/ops");
        ok("PUT", "/admin/groups/ops/policies/photos");
        assertThat(texts(ok("PUT", "/admin/groups/ops/members/anna").path("members")))
                .containsExactly("anna");
        assertThat(texts(ok("PUT", "/admin/groups/ops").path("policies"))).containsExactly("photos");
        assertThat(texts(ok("GET", ANNA).path("groups"))).containsExactly("ops");
        JsonNode policy = ok("GET", "/admin/policies/photos");
        assertThat(texts(policy.path("groups"))).containsExactly("ops");
        assertThat(policy.path("document").asText()).isEqualTo(PHOTOS.replace('\'', '"'));

        errorOf(409, send("DELETE", "/admin/policies/photos", ""));
        errorOf(409, send("DELETE", "/admin/groups/ops", ""));
        ok("DELETE", "/admin/groups/ops/members/anna");
        ok("DELETE", "/admin/groups/ops");
        ok("DELETE", "/admin/policies/photos");
        assertThat(ok("GET", "/admin/groups").path("groups")).isEmpty();
        assertThat(errorOf(404, send("GET", "/admin/policies/photos", ""))).contains("does not exist");
    }

    @Test
    void listsMorePoliciesThanOnePage() throws Exception {
        for (int i = 0; i < 120; i++) {
            users.policies()
                    .putPolicy(new PolicyName("p" + i), new byte[] {'{', '}'})
                    .toCompletableFuture()
                    .join();
        }
        assertThat(ok("GET", "/admin/policies").findValuesAsText("name"))
                .hasSize(127)
                .doesNotHaveDuplicates()
                .startsWith("admin");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PUT | /admin/policies/readonly | {} | 400 | built in",
                "DELETE | /admin/policies/admin | '' | 400 | built in",
                "PUT | /admin/policies/photos | '' | 400 | is empty",
                "PUT | /admin/policies/photos | [] | 400 | Invalid policy",
                "PUT | /admin/groups/a%20b | '' | 400 | group name 'a b'",
                "PUT | /admin/users/J%C3%BCrgen | '' | 400 | user name 'Jürgen'",
                "PUT | /admin/policies/a%2Fb+c%2541 | '' | 400 | policy name 'a/b+c%41'",
                "GET | /admin/users/root | '' | 404 | is the root account",
                "GET | /admin/users/root/can?action=s3:GetObject&resource=abc/d&key=K | '' | 404 | no access key K",
                "GET | /admin/users/anna/keys/my-secret-key | '' | 404 | no access key my-...",
                "POST | /admin/users/anna/keys | {\"accessKey\":\"my-secret-key\"} | 400 | key my-... was given",
                "POST | /admin/users/anna/keys | {\"accessKey\":\"my/secret/key\",\"secretKey\":\"a\"} | 400 | key 'my/...'",
                "PUT | /admin/groups/nonesuch/members/anna | '' | 404 | group",
                "DELETE | /admin/groups/nonesuch/members/anna | '' | 404 | nonesuch",
                "PUT | /admin/users/anna/attached-policies/fotos | '' | 404 | policy",
                "DELETE | /admin/users/anna/attached-policies/fotos | '' | 404 | fotos",
                "PUT | /admin/users/bob | {\"noKey\":true,\"accessKey\":\"B\"} | 400 | without a key",
                "POST | /admin/users/anna/keys | {\"limit\":\"\"} | 400 | Invalid limit",
                "POST | /admin/users/anna/keys | {\"limit\":\"{}\"} | 400 | Invalid limit",
                "POST | /admin/users/anna/keys | {\"limit\":{}} | 400 | only these fields",
                "POST | /admin/users/anna/keys | {\"expires\":\"\"} | 400 | Invalid expiry",
                "POST | /admin/users/anna/keys | {\"expires\":\"2031-01-01T10:00\"} | 400 | with its zone",
                "POST | /admin/users/anna/keys | {\"expires\":\"2029-12-31\"} | 400 | not in the future",
                "POST | /admin/users/anna/keys | {\"accessKey\":\"ROOT\",\"secretKey\":\"12345678\"} | 409 | root account",
                "POST | /admin/users/anna/trust/add | {} | 400 | needs a provider",
                "POST | /admin/users/anna/trust/add | {\"provider\":\"k\",\"claims\":{\"sub\":null}} | 400 | a pattern",
                "POST | /admin/users/anna/trust/add | {\"provider\":\"k\",\"claims\":{\"sub\":\"*\"}} | 400 | wildcards",
                "POST | /admin/users/anna/trust/add | {\"provider\":\"k\",\"claims\":{\"ref\":\"main\"}} | 400 | strangers",
                "POST | /admin/users/anna/trust/remove | {\"provider\":\"k\",\"claims\":{\"sub\":\"a\"}} | 404 | no trust rule",
                "GET | /admin/users/anna/can?action=s3:Get*&resource=abc/d | '' | 400 | Unknown action",
                "GET | /admin/users/anna/can?action=s3:GetObject&resource=abc | '' | 400 | BUCKET/KEY",
                "GET | /admin/users/anna/can?action=s3:GetObject&resource=abc/d&context=x=y | '' | 400 | Unknown condition key",
                "GET | /admin/users/anna/can?action=s3:GetObject&resource=abc/d&key=K | '' | 404 | no access key",
            })
    void rejectsInvalidRequestAndChangesNothing(String method, String path, String body, int code, String message)
            throws Exception {
        JsonNode before = ok("GET", "/admin/users");

        assertThat(errorOf(code, send(method, path, body))).contains(message);
        assertThat(ok("GET", "/admin/users")).isEqualTo(before);
    }

    @Test
    void detachRemovesACopyOfABuiltinPolicyButReportsOtherInlinePolicies() throws Exception {
        ok("PUT", ANNA + "/policies/readwrite");
        ok("PUT", ANNA + "/attached-policies/readwrite");
        ok("PUT", ANNA + "/policies/photos", PHOTOS);

        JsonNode user = ok("DELETE", ANNA + "/attached-policies/readwrite");

        assertThat(texts(user.path("policies"))).containsExactly("photos");
        assertThat(texts(user.path("attachedPolicies"))).containsExactly("own-keys");
        assertThat(errorOf(409, send("DELETE", ANNA + "/attached-policies/photos", "")))
                .contains("inline");
    }

    @Test
    void addsAndRemovesTrustRules() throws Exception {
        String rule = "{'provider':'k8s','claims':{'sub':'system:serviceaccount:db:*'}}";
        assertThat(ok("POST", ANNA + "/trust/add", rule).path("warnings").toString())
                .contains("'k8s' has no effect");

        assertThat(ok("POST", ANNA + "/trust/add", rule).path("trust"))
                .hasToString("[" + rule.replace('\'', '"') + "]");
        assertThat(ok("POST", ANNA + "/trust/remove", rule).path("trust")).isEmpty();
    }

    @Test
    void keyOfAProviderUserExpiresWithinTheMaximumLifetime() throws Exception {
        UserProfile profile = new UserProfile(
                new CanonicalId("c".repeat(64)), new UserName("eve@corp"), Optional.empty(), Optional.empty());
        users.logInExternal(new ExternalLogin(
                        profile,
                        new ExternalIdentity("corp", "7", Map.of()),
                        Set.of(new PolicyName("photos")),
                        Set.of(),
                        ExternalLogin.Source.BROWSER))
                .toCompletableFuture()
                .join();
        String keys = "/admin/users/eve@corp/keys";

        assertThat(ok("POST", keys, "{}").path("expires").asText()).isEqualTo("2030-04-01T00:00:00Z");
        ok("POST", keys, "{'expires':'90d'}");
        assertThat(errorOf(400, send("POST", keys, "{\"expires\":\"91d\"}"))).contains("within 90 d");
    }

    @Test
    void namesTheDecidingStatement() throws Exception {
        assertThat(can("s3:GetObject", "object/a").path("allowed").asBoolean()).isFalse();
        ok("PUT", "/admin/groups/ops");
        ok("PUT", "/admin/groups/ops/policies/photos");
        ok("PUT", "/admin/groups/ops/members/anna");

        assertThat(can("getobject", "s3://object/a").path("statement").asInt()).isEqualTo(1);
        assertThat(can("s3:DeleteObject", "arn:aws:s3:::object/old/a")
                        .path("reason")
                        .asText())
                .isEqualTo("Denied by statement 2 (Keep) of policy 'photos' of group 'ops'");
        assertThat(can("s3:ListBucket", "object/home/").path("notes").toString())
                .contains("aws:sourceip has no value");
        String address = "&context=aws:SourceIp%3D192.0.2.7";
        assertThat(can("s3:ListBucket", "object/home/" + address)
                        .path("allowed")
                        .asBoolean())
                .isTrue();
        assertThat(can("s3:ListBucket", "object" + address).path("allowed").asBoolean())
                .isFalse();
        assertThat(can("s3:GetObject", "missing/a").path("notes").toString()).contains("does not exist");
    }

    @Test
    void explanationIncludesTheLimitAndExpiryOfAKey() throws Exception {
        ok("PUT", ANNA + "/attached-policies/readwrite");
        String key = ok("POST", ANNA + "/keys", "{'name':'ci','expires':'2030-01-01 03:00+01:00','limit':'readonly'}")
                .path("accessKey")
                .asText();
        assertThat(ok("GET", ANNA + "/keys/" + key).path("limit").asText()).contains("s3:GetObject");

        assertThat(can("s3:GetObject", "object/a&key=" + key).path("allowed").asBoolean())
                .isTrue();
        assertThat(can("s3:PutObject", "object/a&key=" + key).path("reason").asText())
                .contains("Denied", "limit");
        now = now.plus(Duration.ofHours(2));
        assertThat(can("s3:GetObject", "object/a&key=" + key).path("reason").asText())
                .contains("expired at 2030-01-01T02:00:00Z");
        assertThat(ok("GET", ANNA).path("keys").get(0).path("expired").asBoolean())
                .isTrue();
        ok("PUT", ANNA + "/disable");
        assertThat(can("s3:GetObject", "object/a").path("reason").asText()).contains("is disabled");
    }

    @Test
    void explainsRootUnlessAUserHasItsName() throws Exception {
        String question = "/can?action=s3:GetObject&resource=object/a";
        for (String root : new String[] {"root" + question, "ROOT" + question + "&key=ROOT"}) {
            assertThat(ok("GET", "/admin/users/" + root).path("reason").asText())
                    .isEqualTo("Allowed, because root needs no permission");
        }
        assertThat(errorOf(400, send("PUT", "/admin/users/root", "{}"))).contains("reserved for the root account");

        // Earlier versions accepted the name, and such a user keeps working.
        UserProfile profile = new UserProfile(
                new CanonicalId("c".repeat(64)), new UserName("root"), Optional.empty(), Optional.empty());
        users.create(profile, Optional.empty()).toCompletableFuture().join();
        assertThat(ok("GET", "/admin/users/root" + question).path("allowed").asBoolean())
                .isFalse();
        ok("PUT", "/admin/users/root/attached-policies/readonly");
        assertThat(ok("GET", "/admin/users/root" + question).path("allowed").asBoolean())
                .isTrue();
    }
}
