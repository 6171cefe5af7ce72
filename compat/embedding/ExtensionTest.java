package example;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import flare.junit.FlareExtension;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Runs in parallel with the examples of docs/embedding.md. */
@ExtendWith(FlareExtension.class)
class ExtensionTest {

    private final FlareExtension flare;

    ExtensionTest(FlareExtension flare) {
        this.flare = flare;
    }

    private static S3Client connect(FlareExtension server, String secretKey) {
        return S3Client.builder()
                .endpointOverride(server.endpoint())
                .region(Region.of(server.region()))
                .credentialsProvider(() -> AwsBasicCredentials.create(server.accessKey(), secretKey))
                .build();
    }

    @RepeatedTest(4)
    void givesEachTestAnEmptyBucket(RepetitionInfo repetition) {
        byte[] content = new byte[5 << 20];
        new Random(repetition.getCurrentRepetition()).nextBytes(content);
        String bucket = flare.newBucket();
        try (S3Client s3 = connect(flare, flare.secretKey())) {
            s3.putObject(put -> put.bucket(bucket).key("key").ifNoneMatch("*"), RequestBody.fromBytes(content));
            byte[] read =
                    s3.getObjectAsBytes(get -> get.bucket(bucket).key("key")).asByteArray();
            assertArrayEquals(content, read);
        }
    }

    @Test
    void rejectsAWrongSecretKey(FlareExtension server) {
        try (S3Client s3 = connect(server, "a-wrong-secret-key")) {
            assertEquals(403, assertThrows(S3Exception.class, s3::listBuckets).statusCode());
        }
    }

    @Test
    void startsOneServerPerSetOfSettings() {
        FlareExtension other = FlareExtension.create("""
                flare.declare.buckets = [uploads, reports]
                flare.s3 { root-access-key = my-access-key, root-secret-key = my-secret-key }
                flare.s3 { region = eu-west-1, minio-compatible = true }
                """);
        assertEquals(flare.endpoint(), FlareExtension.create("# defaults").endpoint());
        assertNotEquals(flare.endpoint(), other.endpoint());
        try (S3Client s3 = connect(other, "my-secret-key")) {
            assertEquals(
                    "eu-west-1", s3.headBucket(head -> head.bucket("reports")).bucketRegion());
            assertEquals(
                    0, s3.listObjectsV2(list -> list.bucket(other.newBucket())).keyCount());
        }
    }

    @Test
    void acceptsAclsWithTheDocumentedSetting() throws IOException {
        FlareExtension server = FlareExtension.create("flare.s3.default-object-ownership = ObjectWriter");
        String bucket = server.newBucket();
        try (S3Client s3 = connect(server, server.secretKey())) {
            s3.putObject(put -> put.bucket(bucket).key("key").acl("public-read"), RequestBody.fromString("x"));
        }
        URI object = server.endpoint().resolve("/" + bucket + "/key");
        try (InputStream anonymous = object.toURL().openStream()) {
            assertEquals('x', anonymous.read());
        }
    }

    @Test
    void namesAMistypedSetting() {
        Exception typo = assertThrows(RuntimeException.class, FlareExtension.create("flare.s3.regoin = x")::endpoint);
        assertTrue(typo.getMessage().contains("flare.s3.regoin"), typo.getMessage());
        assertThrows(IllegalArgumentException.class, () -> FlareExtension.create("s3.region = x"));
    }
}
