package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.s3.route.RenameSource;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RenameRequestsTest {
    private final UsersPort server = new UsersPort("flare.s3.minio-compatible = true");
    private String bucket = "";

    @BeforeEach
    void putSource() throws IOException {
        bucket = server.bucketOf(server.alice);
        assertThat(server.alice.put(bucket + "/a%20b", "x-amz-tagging", "class=secret"))
                .isEqualTo(200);
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "/a%20b", "BUCKET/a%20b", "/BUCKET/a%20b", "/BUCKET//a%20b"})
    void acceptsEachFormOfTheSource(String source) throws IOException {
        assertThat(rename(source.replace("BUCKET", bucket.substring(1)))).isEqualTo(200);
        assertThat(server.alice.get(bucket + "/a%20b")).isEqualTo(404);
        assertThat(server.alice.get(bucket + "/new")).isEqualTo(200);
    }

    @Test
    void rejectsAMissingOrAmbiguousSourceAndAFailedCondition() throws IOException {
        server.alice.put(bucket + bucket + "/a%20b");

        assertThat(rename("/")).isEqualTo(400);
        assertThat(rename(bucket.substring(1) + "/a%20b")).isEqualTo(400);
        assertThat(rename("a%20b", RenameSource.HEADER + "-if-match", "other")).isEqualTo(412);
        assertThat(server.alice.get(bucket + "/a%20b")).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "GetObject, a b, ExistingObjectTag",
        "DeleteObject, a b, ExistingObjectTag",
        "PutObject, new, RequestObjectTag",
        "PutObjectTagging, new, RequestObjectTag"
    })
    void needsThePermissionsOfACopyAndADeletion(String action, String key, String tag) throws IOException {
        String deny = "{'Effect': 'Deny', 'Principal': '*', 'Action': 's3:%s', 'Resource': 'arn:aws:s3:::%s/%s',"
                + " 'Condition': {'StringEquals': {'s3:%s/class': 'secret'}}}";
        server.root.send(
                "PUT", bucket + "?policy", UsersPort.policy(deny.formatted(action, bucket.substring(1), key, tag)));

        assertThat(rename("a%20b")).isEqualTo(403);

        server.root.put(bucket + "/a%20b");
        assertThat(rename("a%20b")).isEqualTo(200);
    }

    @Test
    void neverMistakesAKeyWithAPercentSignForAnEncodedOne() throws IOException {
        server.alice.put(bucket + "/a%2520b");

        assertThat(rename("a%20b")).isEqualTo(400);
        assertThat(rename("a%20b", "user-agent", "mountpoint-s3/1.19.0")).isEqualTo(200);

        assertThat(server.alice.get(bucket + "/a%20b")).isEqualTo(200);
        assertThat(server.alice.get(bucket + "/a%2520b")).isEqualTo(404);
    }

    @Test
    void neverMistakesAnEncodedSpaceForAPlusSign() throws IOException {
        server.alice.put(bucket + "/a%2Bb");

        for (String source : new String[] {"a+b", bucket + "/a+b", bucket + "//a+b"}) {
            assertThat(rename(source)).as(source).isEqualTo(400);
        }
        assertThat(rename(bucket + "/a%2Bb")).isEqualTo(200);

        server.alice.put(bucket + "/c%2Bd");
        assertThat(rename(bucket + "/c+d")).isEqualTo(200);
    }

    @Test
    void doesNotRevealAKeyThatTheCallerMayNotRead() throws IOException {
        server.alice.put(bucket + "/a%2520b");
        String deny =
                "{'Effect': 'Deny', 'Principal': '*', 'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::%s/a%%20b'}";
        server.root.send("PUT", bucket + "?policy", UsersPort.policy(deny.formatted(bucket.substring(1))));

        assertThat(rename("a%20b")).isEqualTo(200);
        assertThat(server.alice.get(bucket + "/a%20b")).isEqualTo(404);
        assertThat(server.root.status("DELETE", bucket + "/a%2520b", "")).isEqualTo(204);
    }

    private int rename(String source, String... headers) throws IOException {
        String[] all = Stream.concat(Stream.of(RenameSource.HEADER, source), Stream.of(headers))
                .toArray(String[]::new);
        return server.alice.status("PUT", bucket + "/new?renameObject", "", all);
    }
}
