package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MinioBehaviorTest {

    private static final String COMPATIBLE = "flare.s3.minio-compatible = true\n";
    private static final String[] PUBLIC = {"x-amz-acl", "public-read"};
    private static final String IN_IRELAND =
            "<CreateBucketConfiguration><LocationConstraint>eu-west-1</LocationConstraint></CreateBucketConfiguration>";

    @Test
    void acceptsAnyRegionButStillVerifiesTheSignature() throws IOException {
        try (UsersPort server = new UsersPort(COMPATIBLE)) {
            assertThat(caller(server, "eu-west-1", SignedClient.SECRET).status("PUT", "/app", IN_IRELAND))
                    .isEqualTo(200);
            for (String region : List.of("auto", "")) {
                assertThat(caller(server, region, SignedClient.SECRET).put("/app/key"))
                        .isEqualTo(200);
                assertThat(caller(server, region, SecretKey.of("another secret"))
                                .get("/app/key"))
                        .isEqualTo(403);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", COMPATIBLE})
    void aClientCanDiscoverAConfiguredRegionAndMustThenUseIt(String mode) throws IOException {
        try (UsersPort server = new UsersPort(mode + "flare.s3.region = eu-north-1")) {
            TestCaller informed = caller(server, "eu-north-1", SignedClient.SECRET);
            String bucket = server.bucketOf(informed);

            assertThat(server.root.get("/")).isEqualTo(200);
            assertThat(server.root.send("GET", bucket + "?location", "").body())
                    .contains(">eu-north-1</LocationConstraint>");
            assertThat(server.root.put(bucket + "/key")).isEqualTo(400);
            assertThat(caller(server, "auto", SignedClient.SECRET).get("/")).isEqualTo(400);
            assertThat(informed.status("PUT", "/app", IN_IRELAND)).isEqualTo(400);
        }
    }

    @Test
    void anIgnoredAclNeedsNoPermissionAndNeverGrantsAccess() throws IOException {
        try (UsersPort server = new UsersPort(COMPATIBLE)) {
            TestCaller app = server.user(
                    "app",
                    'd',
                    Optional.of(UsersPort.policy(
                            "{'Effect': 'Allow', 'Action': ['s3:CreateBucket', 's3:PutObject'], 'Resource': '*'}")));
            String bucket = server.bucketOf(app, PUBLIC);
            assertThat(app.put(bucket + "/old", PUBLIC)).isEqualTo(200);
            assertThat(server.root.put(bucket + "/granted", "x-amz-grant-read", "id=" + UsersPort.id('a')))
                    .isEqualTo(400);

            // This enables ACLs.
            assertThat(server.root.status("DELETE", bucket + "?ownershipControls", ""))
                    .isEqualTo(204);
            assertThat(server.nobody.get(bucket)).isEqualTo(403);
            assertThat(server.nobody.get(bucket + "/old")).isEqualTo(403);
            assertThat(server.root.put(bucket + "/new", PUBLIC)).isEqualTo(200);
            assertThat(server.nobody.get(bucket + "/new")).isEqualTo(200);
        }
    }

    private static TestCaller caller(UsersPort server, String region, SecretKey secret) {
        return new TestCaller(server.port, Optional.of(new Signer(SignedClient.KEY, secret, region)));
    }
}
