package flare.s3.op;

import flare.fuzz.Target;
import flare.model.FlareException;
import flare.model.lifecycle.LifecycleRules;
import flare.s3.web.WebsiteConfig;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Fuzz targets for the XML documents that configure a bucket. */
public final class BucketDocumentTargets {

    private static final String LIFECYCLE = """
            <LifecycleConfiguration><Rule><ID>a</ID><Status>Enabled</Status><Filter><And><Prefix>logs/</Prefix>
            <Tag><Key>b</Key><Value>2</Value></Tag><Tag><Key>a</Key><Value>1</Value></Tag>
            <ObjectSizeGreaterThan>1</ObjectSizeGreaterThan><ObjectSizeLessThan>9</ObjectSizeLessThan></And></Filter>
            <Expiration><Days>30</Days></Expiration><NoncurrentVersionExpiration><NoncurrentDays>2</NoncurrentDays>
            <NewerNoncurrentVersions>3</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule>
            </LifecycleConfiguration>""";
    private static final String OLDER_LIFECYCLE = """
            <LifecycleConfiguration><Rule><Prefix>a</Prefix><Status>Disabled</Status>
            <Expiration><Date>2030-01-01T00:00:00Z</Date></Expiration><AbortIncompleteMultipartUpload>
            <DaysAfterInitiation>7</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule></LifecycleConfiguration>""";
    private static final String ENCRYPTION = """
            <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
            <SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault><BucketKeyEnabled>true</BucketKeyEnabled>
            <BlockedEncryptionTypes><EncryptionType>SSE-C</EncryptionType></BlockedEncryptionTypes></Rule>
            </ServerSideEncryptionConfiguration>""";
    private static final String CORS = """
            <CORSConfiguration><CORSRule><ID>a</ID><AllowedMethod>GET</AllowedMethod>
            <AllowedOrigin>https://*.example.com</AllowedOrigin><AllowedHeader>*</AllowedHeader>
            <ExposeHeader>ETag</ExposeHeader><MaxAgeSeconds>60</MaxAgeSeconds></CORSRule></CORSConfiguration>""";
    private static final String WEBSITE = """
            <WebsiteConfiguration><IndexDocument><Suffix>index.html</Suffix></IndexDocument>
            <ErrorDocument><Key>404.html</Key></ErrorDocument><RoutingRules><RoutingRule><Condition>
            <KeyPrefixEquals>a/</KeyPrefixEquals><HttpErrorCodeReturnedEquals>404</HttpErrorCodeReturnedEquals></Condition>
            <Redirect><HostName>a.example</HostName><Protocol>https</Protocol><HttpRedirectCode>302</HttpRedirectCode>
            <ReplaceKeyPrefixWith>b/</ReplaceKeyPrefixWith></Redirect></RoutingRule></RoutingRules></WebsiteConfiguration>""";
    private static final String ACL = """
            <AccessControlPolicy><Owner><ID>a</ID></Owner><AccessControlList><Grant>
            <Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="Group">
            <URI>http://acs.amazonaws.com/groups/global/AllUsers</URI></Grantee><Permission>READ</Permission></Grant>
            </AccessControlList></AccessControlPolicy>""";

    private BucketDocumentTargets() {}

    public static List<Target> all() {
        return List.of(
                target("s3-xml-lifecycle", BucketDocumentTargets::lifecycle, LIFECYCLE, OLDER_LIFECYCLE),
                target("s3-xml-encryption", BucketDocumentTargets::encryption, ENCRYPTION),
                target("s3-xml-cors", CorsRules::parse, CORS),
                target("s3-xml-website", WebsiteConfig::normalize, WEBSITE),
                target("s3-xml-acl", AclXml::parse, ACL));
    }

    private static void lifecycle(byte[] input) {
        LifecycleRules rules = LifecycleXml.parse(input, true).toRules();
        byte[] returned = LifecycleXml.write(rules);
        LifecycleRules again;
        try {
            again = LifecycleXml.parse(returned, true).toRules();
        } catch (FlareException e) {
            throw new AssertionError("the returned rules are rejected", e);
        }
        Target.require(again.rules().equals(rules.rules()), "rules are read back as they were written");
    }

    private static void encryption(byte[] input) {
        byte[] stored = EncryptionRules.parse(input);
        Target.require(Arrays.equals(EncryptionRules.parse(stored), stored), "the stored document is stable");
    }

    private static Target target(String name, Target.Code code, String... seeds) {
        List<byte[]> bytes = Stream.of(seeds)
                .map(seed -> seed.getBytes(StandardCharsets.UTF_8))
                .toList();
        return new Target(name, Set.of(FlareException.class), bytes, code);
    }
}
