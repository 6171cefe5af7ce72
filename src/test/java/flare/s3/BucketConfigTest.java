package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bucket configurations and the options of CreateBucket and ListBuckets. */
class BucketConfigTest {

    private static TestPort port;

    @BeforeAll
    static void open() {
        port = new TestPort();
    }

    @AfterAll
    static void close() {
        port.close();
    }

    private static HttpResponse<String> put(String target, String document) throws IOException {
        return port.send("PUT", target, document);
    }

    private static String tagging(int tags) {
        return "<Tagging><TagSet>" + tags(tags) + "</TagSet></Tagging>";
    }

    private static String tags(int count) {
        StringBuilder tags = new StringBuilder();
        for (int i = 0; i < count; i++) {
            tags.append("<Tag><Key>k" + i + "</Key><Value>v</Value></Tag>");
        }
        return tags.toString();
    }

    @Test
    void keepsTagsUntilTheyAreDeleted() throws IOException {
        assertError(port.get("/object?tagging"), 404, "NoSuchTagSet");
        assertThat(put("/object?tagging", tagging(50)).statusCode()).isEqualTo(204);
        assertThat(port.get("/object?tagging").body()).contains("<Tag><Key>k49</Key><Value>v</Value></Tag>");
        assertError(put("/object?tagging", tagging(51)), 400, "InvalidTag");
        assertError(put("/object?tagging", "<Tagging/>"), 400, "MalformedXML");
        assertThat(port.send("DELETE", "/object?tagging", "").statusCode()).isEqualTo(204);
        assertError(port.get("/object?tagging"), 404, "NoSuchTagSet");
        assertError(put("/missing?tagging", tagging(1)), 404, "NoSuchBucket");
        assertError(
                port.send("PUT", "/object?tagging", tagging(1), "Content-MD5", "AAAAAAAAAAAAAAAAAAAAAA=="),
                400,
                "BadDigest");
    }

    @Test
    void returnsTagsInTheOrderInWhichTheyWereWritten() throws IOException {
        String a = "<Tag><Key>a</Key><Value>1</Value></Tag>";
        String b = "<Tag><Key>b</Key><Value>2</Value></Tag>";
        assertThat(put("/ordered", configuration("<Tags>" + b + a + "</Tags>")).statusCode())
                .isEqualTo(200);
        assertThat(port.get("/ordered?tagging").body()).contains(b + a);
        assertThat(put("/ordered", configuration("<Tags>" + a + b + "</Tags>")).statusCode())
                .as("creating the bucket again with the same tags in another order")
                .isEqualTo(200);
        assertThat(put("/ordered?tagging", tagging(12)).statusCode()).isEqualTo(204);
        assertThat(port.get("/ordered?tagging").body()).contains(tags(12));
    }

    @Test
    void returnsCorsRulesInTheOrderInWhichTheyWereWritten() throws IOException {
        String rule = "<CORSRule><ID>%s</ID><AllowedHeader>X-B</AllowedHeader><AllowedHeader>x-a</AllowedHeader>"
                + "<AllowedMethod>PUT</AllowedMethod><AllowedMethod>GET</AllowedMethod>"
                + "<AllowedOrigin>https://b</AllowedOrigin><AllowedOrigin>https://a</AllowedOrigin>"
                + "<ExposeHeader>b</ExposeHeader><ExposeHeader>A</ExposeHeader><MaxAgeSeconds>0</MaxAgeSeconds></CORSRule>";
        String rules = rule.formatted("z") + rule.formatted("a");
        put("/origins", "");
        put("/origins?cors", "<CORSConfiguration>" + rules + "</CORSConfiguration>");
        assertThat(port.get("/origins?cors").body()).contains(rules);
    }

    @Test
    void returnsEncryptionOptionsAsTheyWereWritten() throws IOException {
        put("/encrypted", "");
        String blocked = "<BlockedEncryptionTypes><EncryptionType>%s</EncryptionType></BlockedEncryptionTypes>";
        for (String options : new String[] {
            "<BucketKeyEnabled>true</BucketKeyEnabled>",
            "<BucketKeyEnabled>true</BucketKeyEnabled>" + blocked.formatted("NONE"),
            "<BucketKeyEnabled>false</BucketKeyEnabled>" + blocked.formatted("SSE-C")
        }) {
            String rule = "<Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>"
                    + "</ApplyServerSideEncryptionByDefault>" + options + "</Rule>";
            String document = "<ServerSideEncryptionConfiguration>" + rule + "</ServerSideEncryptionConfiguration>";
            assertThat(put("/encrypted?encryption", document).statusCode()).isEqualTo(200);
            assertThat(port.get("/encrypted?encryption").body()).contains(rule);
        }
    }

    @Test
    void storesRequestPaymentConfiguration() throws IOException {
        assertThat(port.get("/object?requestPayment").body()).contains("<Payer>BucketOwner</Payer>");
        String requester = "<RequestPaymentConfiguration><Payer>Requester</Payer></RequestPaymentConfiguration>";
        assertThat(put("/object?requestPayment", requester).statusCode()).isEqualTo(200);
        assertThat(port.get("/object?requestPayment").body()).contains("<Payer>Requester</Payer>");
        assertError(put("/object?requestPayment", requester.replace("Requester<", "Nobody<")), 400, "MalformedXML");
    }

    @Test
    void keepsCorsRulesUntilTheyAreDeleted() throws IOException {
        assertError(port.get("/object?cors"), 404, "NoSuchCORSConfiguration");
        String rules = "<CORSConfiguration><CORSRule><AllowedMethod>GET</AllowedMethod>"
                + "<AllowedOrigin>*</AllowedOrigin></CORSRule></CORSConfiguration>";
        assertThat(put("/object?cors", rules).statusCode()).isEqualTo(200);
        assertThat(port.get("/object?cors").body())
                .contains("<AllowedMethod>GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin>");
        assertError(put("/object?cors", rules.replace(">*<", ">*.*<")), 400, "InvalidRequest");
        assertError(put("/object?cors", rules.replace(">*<", ">a&#10;b<")), 400, "InvalidArgument");
        assertThat(port.send("DELETE", "/object?cors", "").statusCode()).isEqualTo(204);
        assertError(port.get("/object?cors"), 404, "NoSuchCORSConfiguration");
    }

    private static String configuration(String elements) {
        return "<CreateBucketConfiguration>" + elements + "</CreateBucketConfiguration>";
    }

    @Test
    void createsBucketWithTags() throws IOException {
        String tags = configuration("<Tags><Tag><Key>team</Key><Value>a &amp; b</Value></Tag></Tags>");
        assertThat(put("/tagged", tags).statusCode()).isEqualTo(200);
        assertThat(port.get("/tagged?tagging").body()).contains("<Tag><Key>team</Key><Value>a &amp; b</Value></Tag>");
        assertThat(put("/tagged", tags).statusCode()).isEqualTo(200);
        assertThat(put("/tagged", "").statusCode()).isEqualTo(200);
        assertError(put("/tagged", tags.replace("team", "other")), 409, "BucketAlreadyOwnedByYou");

        assertThat(put("/untagged", configuration("<Tags/>")).statusCode()).isEqualTo(200);
        assertError(port.get("/untagged?tagging"), 404, "NoSuchTagSet");
        assertError(put("/never", configuration("<Tags>" + tags(51) + "</Tags>")), 400, "InvalidTag");
        assertError(port.get("/never"), 404, "NoSuchBucket");
    }

    @Test
    void rejectsUnsupportedBucketTypes() throws IOException {
        for (String more :
                new String[] {"<Bucket><Type>Directory</Type></Bucket>", "<Location><Name>az</Name></Location>"}) {
            assertError(put("/another", configuration(more)), 501, "NotImplemented");
        }
        assertError(put("/another", configuration("<X>1</X>")), 400, "MalformedXML");
        assertError(
                port.send("PUT", "/another", "", "x-amz-bucket-object-lock-enabled", "maybe"), 400, "InvalidArgument");
        assertError(port.get("/another"), 404, "NoSuchBucket");
    }

    @Test
    void recreatingOwnBucketChangesNothing() throws IOException {
        assertThat(put("/again", "").statusCode()).isEqualTo(200);
        assertThat(put("/again/key", "x").statusCode()).isEqualTo(200);
        HttpResponse<String> again = put("/again", "");
        assertThat(again.statusCode()).isEqualTo(200);
        assertThat(again.headers().firstValue("location")).contains("/again");
        assertThat(port.get("/again/key").body()).isEqualTo("x");
        assertError(
                port.send("PUT", "/again", "", "x-amz-object-ownership", "ObjectWriter"),
                409,
                "BucketAlreadyOwnedByYou");
        assertThat(port.get("/again?ownershipControls").body()).contains("BucketOwnerEnforced");
        String[] open = {"x-amz-object-ownership", "ObjectWriter", "x-amz-acl", "public-read"};
        assertThat(port.send("PUT", "/again-open", "", open).statusCode()).isEqualTo(200);
        assertThat(port.send("PUT", "/again-open", "", open).statusCode()).isEqualTo(200);
        assertError(put("/again-open", ""), 409, "BucketAlreadyOwnedByYou");
        assertThat(port.get("/again-open?acl").body()).contains("AllUsers");
    }

    @Test
    void recreatingOwnBucketFailsOutsideUsEast1() throws IOException {
        try (TestPort elsewhere =
                new TestPort(EndpointAccess.open(java.time.Clock.systemUTC()), "flare.s3.region = eu-west-1\n")) {
            assertThat(elsewhere.send("PUT", "/again", "").statusCode()).isEqualTo(200);
            assertError(elsewhere.send("PUT", "/again", ""), 409, "BucketAlreadyOwnedByYou");
        }
    }

    @Test
    void listsBucketsOfItsRegionPageByPage() throws IOException {
        put("/b-one", "");
        put("/b-two", "");
        String first = port.get("/?prefix=b-&max-buckets=1").body();
        assertThat(first).contains("<Name>b-one</Name>", "<Prefix>b-</Prefix>").doesNotContain("b-two");
        String token = first.replaceAll("(?s).*<ContinuationToken>(.*)</ContinuationToken>.*", "$1");
        assertThat(port.get("/?prefix=b-&max-buckets=1&continuation-token=" + token)
                        .body())
                .contains("<Name>b-two</Name>")
                .doesNotContain("<Name>b-one</Name>", "ContinuationToken");
        assertError(port.get("/?continuation-token=" + token), 400, "InvalidArgument");
        assertError(port.get("/?max-buckets=0"), 400, "InvalidArgument");
        assertThat(port.get("/?bucket-region=us-east-1").body()).contains("<Name>object</Name>");
        assertThat(port.get("/?bucket-region=eu-west-1").body())
                .contains("<Buckets>")
                .doesNotContain("<Name>");
    }

    private static void assertError(HttpResponse<String> response, int status, String code) {
        assertThat(response.body()).contains("<Code>" + code + "</Code>");
        assertThat(response.statusCode()).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SseKmsEncryptedObjects", "ReplicaModifications"})
    void rejectsAReplicationRuleThatExcludesWhatIsAlwaysReplicated(String criterion) throws IOException {
        String rules = "<ReplicationConfiguration><Role>west</Role><Rule><Status>Enabled</Status>"
                + "<SourceSelectionCriteria><%1$s><Status>Disabled</Status></%1$s></SourceSelectionCriteria>"
                + "<Destination><Bucket>arn:aws:s3:::copy</Bucket></Destination></Rule></ReplicationConfiguration>";

        HttpResponse<String> response = put("/object?replication", rules.formatted(criterion));

        assertError(response, 501, "NotImplemented");
        assertThat(response.body()).contains(criterion);
    }

    @Test
    void deniesAnonymousRequestsWhileTheRequesterPays() throws IOException {
        try (UsersPort server = new UsersPort()) {
            String bucket = server.bucketOf(server.root);
            String other = server.bucketOf(server.root);
            String payer = "<RequestPaymentConfiguration><Payer>%s</Payer></RequestPaymentConfiguration>";
            server.root.put(bucket + "/key");
            server.root.send("PUT", bucket + "?policy", UsersPort.policy(bucket, "Allow", "'*'", "s3:GetObject", ""));
            server.root.send("PUT", other + "?policy", UsersPort.policy(other, "Allow", "'*'", "s3:PutObject", ""));

            server.root.send("PUT", bucket + "?requestPayment", payer.formatted("Requester"));
            assertThat(server.nobody.get(bucket + "/key")).isEqualTo(403);
            assertThat(server.nobody.status("PUT", other + "/copy", "", "x-amz-copy-source", bucket + "/key"))
                    .isEqualTo(403);
            assertThat(server.bob.get(bucket + "/key")).isEqualTo(200);

            server.root.send("PUT", bucket + "?requestPayment", payer.formatted("BucketOwner"));
            assertThat(server.nobody.get(bucket + "/key")).isEqualTo(200);
        }
    }
}
