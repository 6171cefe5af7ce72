package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.config.oidc.OidcSettings;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.model.user.Users;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlanTest {

    private static final UserName ANNA = new UserName("anna");

    private final Map<String, UserKey> keys = new HashMap<>();
    private final Map<PolicyName, Document> policies = new HashMap<>();
    private boolean canPurgeHistory = true;

    private void giveKey(String accessKey, boolean declared) {
        keys.put(
                accessKey,
                new UserKey(
                        new AccessCredentials(accessKey, "old secret"),
                        Instant.EPOCH,
                        true,
                        declared,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        0));
    }

    private void givePolicy(String name) {
        policies.put(new PolicyName(name), new Document("{}".getBytes(UTF_8)));
    }

    /** Plans against a cluster that has only the user anna. */
    private List<String> plan(String text) {
        UserProfile profile =
                new UserProfile(new CanonicalId("a".repeat(64)), ANNA, Optional.empty(), Optional.empty());
        Map<String, UserName> holders = new HashMap<>();
        keys.keySet().forEach(key -> holders.put(key, ANNA));
        UserInfo anna = Users.withInlinePolicies(profile, true, Instant.EPOCH, 1, keys, policies);
        Snapshot snapshot = new Snapshot(
                FeatureLevel.SUPPORTED,
                canPurgeHistory,
                Duration.ZERO,
                Map.of(),
                Map.of(ANNA, anna),
                holders,
                Map.of(),
                Map.of(),
                Map.of(),
                List.of(),
                Query.MasterKeys.NONE);
        return Plan.of(DeclarationReaderTest.read(text), snapshot, OidcSettings.of(Map.of())).changes().stream()
                .map(change -> change.subject() + ": " + change.action()
                        + change.conflict().map(reason -> ": " + reason).orElse(""))
                .toList();
    }

    @Test
    void removesOnlyKeysThatWereDeclared() {
        giveKey("manual", false);
        giveKey("adopted", false);
        giveKey("retired", true);
        giveKey("rotated", true);
        giveKey("same", true);

        assertThat(plan("""
                        users.anna.keys = [
                          { access-key = adopted, secret-key = old secret }
                          { access-key = rotated, secret-key = new secret }
                          { access-key = same, secret-key = old secret }
                          { access-key = added, secret-key = new secret }
                        ]"""))
                .containsExactly(
                        "user anna: remove key retired",
                        "user anna: adopt key adopted",
                        "user anna: replace the secret of key rotated",
                        "user anna: add key added");
    }

    @Test
    void leavesUnnamedPartsAlone() {
        giveKey("key", true);
        givePolicy("old");

        assertThat(plan("")).isEmpty();
        assertThat(plan("users.anna {}")).isEmpty();
    }

    @Test
    void keyMovesOnlyIfItsHolderGivesItUp() {
        giveKey("key", true);
        String bob = "users.bob.keys = [{ access-key = key, secret-key = new secret }]\n";

        assertThat(plan(bob).get(1)).contains("The key belongs to user anna");
        assertThat(plan(bob + "users.anna.keys = []"))
                .containsExactly("user anna: remove key key", "user bob: create", "user bob: add key key");
    }

    @Test
    void revokesAKeyBeforeItsReplacementConflicts() {
        giveKey("leaked", true);
        for (int i = 0; i < UserInfo.MAX_KEYS; i++) {
            giveKey("manual-" + i, false);
        }

        List<String> plan = plan("users.anna.keys = [{ access-key = next, secret-key = new secret }]");

        assertThat(plan.get(0)).isEqualTo("user anna: remove key leaked");
        assertThat(plan.get(1)).startsWith("user anna: add key next: ");
    }

    @Test
    void addsPoliciesBeforeRemovingOthersUnlessTheLimitPreventsIt() {
        givePolicy("old");
        assertThat(plan("users.anna.policies = [readonly]"))
                .containsExactly("user anna: add policy readonly", "user anna: remove policy old");

        for (int i = 1; i < UserInfo.MAX_POLICIES; i++) {
            givePolicy("old" + i);
        }
        assertThat(plan("users.anna.policies = [readonly]")).endsWith("user anna: add policy readonly");
    }

    @Test
    void newBucketGetsVersioningBeforeObjectLockAndBecomesPublicLast() {
        assertThat(plan("buckets.abc { public = true, object-lock = on, quota = 1KiB }, buckets.xyz.versioning = off"))
                .containsExactly(
                        "bucket abc: create",
                        "bucket abc: set versioning to on",
                        "bucket abc: set object-lock to on",
                        "bucket abc: set quota to 1.0 KiB",
                        "bucket abc: allow anonymous downloads",
                        "bucket xyz: create");
    }

    @Test
    void publicReadKeepsTheOtherStatementsOfAPolicy() {
        BucketName bucket = new BucketName("abc");
        String deny = """
                {"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::abc/private/*"}""";
        Optional<byte[]> original = Optional.of(("{\"Statement\": " + deny + "}").getBytes(UTF_8));

        Optional<byte[]> opened = PolicyText.withPublicRead(original, bucket, true);
        assertThat(new String(opened.orElseThrow(), UTF_8)).contains("\"Deny\"", "s3:GetObject");
        assertThat(PolicyText.withPublicRead(opened, bucket, true)).isEqualTo(opened);

        byte[] closed = PolicyText.withPublicRead(opened, bucket, false).orElseThrow();
        assertThat(PolicyText.same(closed, ("{\"Statement\": [" + deny + "]}").getBytes(UTF_8)))
                .isTrue();
    }

    @Test
    void startsHistoryBeforeLifecycleRulesUnlessNobodyCouldPurgeIt() {
        String text = "buckets.logs { lifecycle = 1d, history { keep = 2w, max-bytes = 1GiB } }";
        assertThat(plan(text).get(1)).isEqualTo("bucket logs: keep history for 14 d, up to 1.0 GiB");

        canPurgeHistory = false;
        assertThat(plan(text).get(2)).contains("FLARE_ADMIN_TOKEN");
    }

    @Test
    void aRejectedChangeKeepsAStatementThatTheDeclarationOnlyExtends() {
        Optional<byte[]> stored = allowing("'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::a/*'");
        String wider =
                "'Sid': 'New', 'Action': ['s3:GetObject', 's3:PutObject'], 'Resource': ['arn:aws:s3:::a/*', 'arn:aws:s3:::b/*']";
        String condition = ", 'Condition': {'Bool': {'aws:SecureTransport': 'true'}}";

        assertThat(PolicyText.narrow(stored, allowing(wider))).isEqualTo(stored);
        assertThat(PolicyText.narrow(stored, allowing(wider + condition))).isEmpty();
        assertThat(PolicyText.narrow(allowing(wider), stored)).isEmpty();
        assertThat(PolicyText.narrow(stored, allowing("'NotAction': 's3:GetObject', 'Resource': 'arn:aws:s3:::a/*'")))
                .isEmpty();
    }

    private static Optional<byte[]> allowing(String fields) {
        String policy = "{'Statement': [{'Effect': 'Allow', " + fields + "}]}";
        return Optional.of(policy.replace('\'', '"').getBytes(UTF_8));
    }
}
