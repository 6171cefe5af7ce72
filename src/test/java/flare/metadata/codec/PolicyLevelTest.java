package flare.metadata.codec;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.FeatureLevel;
import flare.model.BucketInfo.Document;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyLevelTest {

    private static void assertLevel(String fields, int level) {
        String json = "{\"Statement\": [{" + fields.replace('\'', '"') + "}]}";
        for (Charset charset : List.of(UTF_8, UTF_16)) {
            assertThat(PolicyLevel.of(new Document(json.getBytes(charset))))
                    .as("%s in %s", json, charset)
                    .isEqualTo(level);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Action': 'flare:MinioCreateUser', 'Effect': 'Deny'",
                "'\\u0041ction': 'flare:\\u004dinioCreateUser', 'Effect': 'Deny'",
                "'Effect': 'Allow', 'NotAction': ['FLARE:*User*']"
            })
    void aDelegatedActionNeedsItsLevelWhereOlderVersionsRejectIt(String fields) {
        assertLevel(fields, FeatureLevel.DELEGATED_ACTIONS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Effect': 'Allow', 'Action': 'flare:MinioListUsers'}, {'Effect': 'Deny', 'Action': 'flare:Administer'",
                "'Action': ['*', 's3:*', 'flare:*', 'flare:Administer', 's3:*Keys']",
                "'Sid': 'flare:ManageOwnKeys', 'Resource': '*Keys'",
                "'Resource': 'arn:aws:s3:::home/${aws:username}/jwt:sub'",
                "'Condition': {'StringEquals': {'s3:prefix': 'jwt:sub'}}",
                "'Effect': 'Allow', 'Action': 's3:ListenBucketNotification'}, {'Effect': 'Deny', 'Action': 's3:List*'",
                "'Effect': 'Deny', 'Action': ['flare:Replicate', 'FLARE:*Keys', 'flare:?anage*']",
                "not JSON"
            })
    void olderSyntaxWorksAtTheBaseline(String fields) {
        assertLevel(fields, FeatureLevel.BASELINE);
    }

    @Test
    void theKeyForTheResultOfUserPoliciesNeedsItsLevel() {
        assertLevel("'Condition': {'StringNotEquals': {'FLARE:AllowedByUserPolicy': 'true'}}", 13);
    }
}
