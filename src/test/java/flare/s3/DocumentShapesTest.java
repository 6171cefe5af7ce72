package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** No part of an XML request is silently dropped: content in the wrong place is an error, wherever it is in the document. */
class DocumentShapesTest {

    private static final Pattern START_TAG = Pattern.compile("<([A-Za-z]+)>");
    private static final Pattern LEAF = Pattern.compile("<([A-Za-z]+)>([^<]+)</\\1>");
    private static final String ALL_USERS = "<URI>http://acs.amazonaws.com/groups/global/AllUsers</URI>";
    private static final String TAGS = "<Tag><Key>k</Key><Value>v</Value></Tag>";

    private static TestPort port;

    @BeforeAll
    static void open() throws IOException {
        port = new TestPort();
        port.send("PUT", "/object/key", "x");
        port.send("PUT", "/shared", "", "x-amz-object-ownership", "ObjectWriter");
    }

    @AfterAll
    static void close() {
        port.close();
    }

    static Stream<Arguments> documents() {
        return Stream.of(
                Arguments.of("PUT /object?lifecycle", """
                        <LifecycleConfiguration><Rule><ID>a</ID><Filter><And><Prefix>p</Prefix>%s
                        <ObjectSizeLessThan>9</ObjectSizeLessThan></And></Filter><Status>Enabled</Status>
                        <Expiration><Days>1</Days></Expiration><NoncurrentVersionExpiration>
                        <NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>2</NewerNoncurrentVersions>
                        </NoncurrentVersionExpiration></Rule></LifecycleConfiguration>""".formatted(TAGS)),
                Arguments.of("PUT /object?cors", """
                        <CORSConfiguration><CORSRule><ID>a</ID><AllowedMethod>GET</AllowedMethod>
                        <AllowedOrigin>*</AllowedOrigin><AllowedHeader>a</AllowedHeader><ExposeHeader>b</ExposeHeader>
                        <MaxAgeSeconds>1</MaxAgeSeconds></CORSRule></CORSConfiguration>"""),
                Arguments.of("PUT /object?website", """
                        <WebsiteConfiguration><IndexDocument><Suffix>i</Suffix></IndexDocument>
                        <ErrorDocument><Key>e</Key></ErrorDocument><RoutingRules><RoutingRule><Condition>
                        <KeyPrefixEquals>a</KeyPrefixEquals></Condition><Redirect><ReplaceKeyWith>b</ReplaceKeyWith>
                        </Redirect></RoutingRule></RoutingRules></WebsiteConfiguration>"""),
                Arguments.of("PUT /object?tagging", "<Tagging><TagSet>" + TAGS + "</TagSet></Tagging>"),
                Arguments.of("PUT /object?ownershipControls", """
                        <OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule>
                        </OwnershipControls>"""),
                Arguments.of("PUT /object?publicAccessBlock", """
                        <PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls>
                        </PublicAccessBlockConfiguration>"""),
                Arguments.of("PUT /object?requestPayment", """
                        <RequestPaymentConfiguration><Payer>BucketOwner</Payer></RequestPaymentConfiguration>"""),
                Arguments.of("PUT /shared?encryption", """
                        <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
                        <SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault>
                        <BucketKeyEnabled>true</BucketKeyEnabled><BlockedEncryptionTypes>
                        <EncryptionType>SSE-C</EncryptionType></BlockedEncryptionTypes></Rule>
                        </ServerSideEncryptionConfiguration>"""),
                Arguments.of("PUT /shared?acl", acl("<Grantee>" + ALL_USERS + "</Grantee>")),
                Arguments.of("PUT /created", """
                        <CreateBucketConfiguration><LocationConstraint>us-east-1</LocationConstraint>
                        <Tags>%s</Tags></CreateBucketConfiguration>""".formatted(TAGS)),
                Arguments.of("POST /object?delete", """
                        <Delete><Object><Key>other</Key><VersionId>null</VersionId><ETag>e</ETag></Object>
                        <Quiet>true</Quiet></Delete>"""));
    }

    @ParameterizedTest
    @MethodSource("documents")
    void rejectsMisplacedContentInEveryElement(String request, String document) throws Exception {
        assertThat(send(request, document).statusCode()).isIn(200, 204);
        for (String variant : variants(document)) {
            assertMalformed(request, variant);
        }
    }

    /** Returns the document with one mistake each: an unknown element, an attribute, stray text or a nested value. */
    private static List<String> variants(String document) {
        List<String> variants = new ArrayList<>();
        for (MatchResult tag : START_TAG.matcher(document).results().toList()) {
            variants.add(replace(document, tag, tag.group() + "<Unknown/>"));
            if (!tag.group(1).equals("Grantee")) {
                variants.add(replace(document, tag, "<" + tag.group(1) + " value='x'>"));
            }
            if (document.charAt(tag.end()) == '<' || document.charAt(tag.end()) == '\n') {
                variants.add(replace(document, tag, tag.group() + "stray"));
            }
        }
        for (MatchResult leaf : LEAF.matcher(document).results().toList()) {
            variants.add(replace(document, leaf, "<%1$s><V>%2$s</V></%1$s>".formatted(leaf.group(1), leaf.group(2))));
        }
        variants.add(document + "trailing");
        variants.add(document + document);
        return variants;
    }

    private static String replace(String document, MatchResult match, String replacement) {
        return document.substring(0, match.start()) + replacement + document.substring(match.end());
    }

    /** Read as empty documents, these would remove a protection. */
    @Test
    void rejectsTextInsteadOfASetting() throws Exception {
        assertMalformed("PUT /object/key?retention", "<Retention>COMPLIANCE</Retention>");
        assertMalformed(
                "PUT /object?publicAccessBlock",
                "<PublicAccessBlockConfiguration>true</PublicAccessBlockConfiguration>");
        assertMalformed("PUT /object/key?tagging", "<Tagging><TagSet>keep=true</TagSet></Tagging>");
        assertMalformed("PUT /object?logging", "<BucketLoggingStatus>Enabled</BucketLoggingStatus>");
    }

    /** The client would believe that a protection is in place. */
    @Test
    void rejectsUnknownValuesOfProtections() throws Exception {
        assertMalformed("PUT /object?versioning", """
                <VersioningConfiguration><Status>Enabled</Status><MfaDelete>true</MfaDelete></VersioningConfiguration>""");
        assertMalformed("PUT /object?encryption", """
                <ServerSideEncryptionConfiguration><Rule><BlockedEncryptionTypes><EncryptionType>SSEC</EncryptionType>
                </BlockedEncryptionTypes></Rule></ServerSideEncryptionConfiguration>""");
    }

    @Test
    void aMalformedVersionIdDoesNotDeleteTheCurrentVersion() throws Exception {
        for (String version : List.of(
                "<VersionId><Value>0000000000000001</Value></VersionId>",
                "<VersionID>0000000000000001</VersionID>",
                "<VersionId>0000000000000001</VersionId><VersionId/>",
                "0000000000000001")) {
            assertMalformed("POST /object?delete", "<Delete><Object><Key>key</Key>" + version + "</Object></Delete>");
        }
        assertThat(port.get("/object/key").body()).isEqualTo("x");
    }

    @Test
    void aGrantToAUserNeverBecomesAGrantToAGroup() throws Exception {
        assertMalformed("PUT /shared?acl", acl("<Grantee><ID>anna</ID>" + ALL_USERS + "</Grantee>"));
        // Clients that serialize all fields send an empty ID, and some repeat the type as an element.
        String group = "<Grantee type='Group'><Type>Group</Type><ID/><DisplayName/>" + ALL_USERS + "</Grantee>";
        assertThat(send("PUT /shared?acl", acl(group)).statusCode()).isEqualTo(200);
    }

    @Test
    void namesTheCorsRuleThatIsWrong() throws Exception {
        String rule = "<CORSRule><AllowedMethod>%s</AllowedMethod><AllowedOrigin>*</AllowedOrigin></CORSRule>";
        String rules = rule.formatted("GET") + rule.formatted("PATCH");
        assertThat(send("PUT /object?cors", "<CORSConfiguration>" + rules + "</CORSConfiguration>")
                        .body())
                .contains("CORS rule 2: Unsupported AllowedMethod");
    }

    private static String acl(String grantee) {
        return "<AccessControlPolicy><Owner>\n</Owner><AccessControlList><Grant>" + grantee
                + "<Permission>READ</Permission></Grant></AccessControlList></AccessControlPolicy>";
    }

    private static void assertMalformed(String request, String document) throws Exception {
        HttpResponse<String> response = send(request, document);
        assertThat(response.body()).as(document).containsAnyOf("MalformedXML", "MalformedACLError");
        assertThat(response.statusCode()).as(document).isEqualTo(400);
    }

    private static HttpResponse<String> send(String request, String document) throws Exception {
        byte[] md5 = MessageDigest.getInstance("MD5").digest(document.getBytes(StandardCharsets.UTF_8));
        String[] words = request.split(" ", 2);
        return port.send(
                words[0], words[1], document, "Content-MD5", Base64.getEncoder().encodeToString(md5));
    }
}
