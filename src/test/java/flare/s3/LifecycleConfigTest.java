package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that lifecycle configurations are returned as they were written, and that errors have S3's codes. */
class LifecycleConfigTest {

    private static final String SIZE = "x-amz-transition-default-minimum-object-size";
    private static final String DAYS = "<Expiration><Days>3</Days></Expiration>";
    private static final String ALL = "<Filter/>";

    private static TestPort port;

    @BeforeAll
    static void open() {
        port = new TestPort();
    }

    @AfterAll
    static void close() {
        port.close();
    }

    private static String rule(String id, String filter, String actions) {
        return "<Rule><ID>" + id + "</ID>" + filter + "<Status>Enabled</Status>" + actions + "</Rule>";
    }

    private static String document(String rules) {
        return "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>";
    }

    private static HttpResponse<String> put(String rules) throws IOException {
        return port.send("PUT", "/object?lifecycle", document(rules));
    }

    private static void assertError(HttpResponse<String> response, int status, String code) {
        assertThat(response.body()).contains("<Code>" + code + "</Code>");
        assertThat(response.statusCode()).isEqualTo(status);
    }

    @Test
    void keepsRulesUntilTheyAreDeleted() throws IOException {
        port.send("DELETE", "/object?lifecycle", "");
        assertError(port.get("/object?lifecycle"), 404, "NoSuchLifecycleConfiguration");
        assertError(port.get("/missing?lifecycle&withUpdatedAt=true"), 404, "NoSuchBucket");
        assertThat(put(rule("a", ALL, DAYS)).statusCode()).isEqualTo(200);
        HttpResponse<String> kept = port.get("/object?lifecycle&withUpdatedAt=true");
        assertThat(kept.body()).contains(rule("a", ALL.replace("/>", "></Filter>"), DAYS));
        assertThat(port.send("DELETE", "/object?lifecycle", "").statusCode()).isEqualTo(204);
        assertError(port.get("/object?lifecycle"), 404, "NoSuchLifecycleConfiguration");
        assertThat(port.send("DELETE", "/object?lifecycle", "").statusCode()).isEqualTo(204);
    }

    /** Terraform and others compare what they read with what they wrote. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "<Prefix></Prefix>",
                "<Prefix>logs/</Prefix>",
                "<Filter><Prefix></Prefix></Filter>",
                "<Filter><Prefix>täglich &amp; &lt;mehr&gt;</Prefix></Filter>",
                "<Filter><Tag><Key>k</Key><Value></Value></Tag></Filter>",
                "<Filter><And><Tag><Key>b</Key><Value>2</Value></Tag><Tag><Key>c</Key><Value>3</Value></Tag>"
                        + "<Tag><Key>a</Key><Value>1</Value></Tag></And></Filter>",
                "<Filter><ObjectSizeGreaterThan>0</ObjectSizeGreaterThan></Filter>",
                "<Filter><And><Prefix>p</Prefix><Tag><Key>a</Key><Value>1</Value></Tag><Tag><Key>b</Key><Value>2</Value>"
                        + "</Tag><ObjectSizeGreaterThan>5</ObjectSizeGreaterThan><ObjectSizeLessThan>500"
                        + "</ObjectSizeLessThan></And></Filter>"
            })
    void returnsFiltersAsTheyWereWritten(String filter) throws IOException {
        HttpResponse<String> response = put(rule("a", filter, DAYS));
        assertThat(response.body()).isEmpty();
        assertThat(port.get("/object?lifecycle").body()).contains(rule("a", filter, DAYS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<Expiration><Date>2030-01-31T00:00:00.000Z</Date></Expiration>",
                "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>",
                "<Expiration><Days>3</Days><ExpiredObjectDeleteMarker>false</ExpiredObjectDeleteMarker></Expiration>",
                "<Expiration><ExpiredObjectDeleteMarker>false</ExpiredObjectDeleteMarker></Expiration>"
                        + "<NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration>",
                "<NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration>",
                "<NoncurrentVersionExpiration><NewerNoncurrentVersions>5</NewerNoncurrentVersions>"
                        + "</NoncurrentVersionExpiration>",
                "<AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation>"
                        + "</AbortIncompleteMultipartUpload>"
            })
    void returnsActionsAsTheyWereWritten(String action) throws IOException {
        assertThat(put(rule("a", "<Prefix></Prefix>", action)).body()).isEmpty();
        assertThat(port.get("/object?lifecycle").body()).contains(rule("a", "<Prefix></Prefix>", action));
    }

    @Test
    void readsDocumentsWithAndWithoutANamespace() throws IOException {
        String rules = rule("ns", "<Filter>\n  <Prefix>a</Prefix>\n</Filter>", DAYS);
        String spelled = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<LifecycleConfiguration"
                + " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">" + rules + "</LifecycleConfiguration>";
        assertThat(port.send("PUT", "/object?lifecycle", spelled).statusCode()).isEqualTo(200);
        assertThat(port.get("/object?lifecycle").body()).contains("<ID>ns</ID>");
    }

    @Test
    void returnsMinimumTransitionSizeAsItWasSent() throws IOException {
        assertThat(put(rule("a", ALL, DAYS)).headers().firstValue(SIZE)).contains("all_storage_classes_128K");
        HttpResponse<String> set =
                port.send("PUT", "/object?lifecycle", document(rule("a", ALL, DAYS)), SIZE, "varies_by_storage_class");
        assertThat(set.headers().firstValue(SIZE)).contains("varies_by_storage_class");
        assertThat(port.get("/object?lifecycle").headers().firstValue(SIZE)).contains("varies_by_storage_class");
        assertError(
                port.send("PUT", "/object?lifecycle", document(rule("a", ALL, DAYS)), SIZE, "tiny"),
                400,
                "InvalidRequest");
    }

    @Test
    void generatesIdsForRulesWithoutId() throws IOException {
        assertThat(put("<Rule><Prefix/><Status>Enabled</Status>" + DAYS + "</Rule>")
                        .statusCode())
                .isEqualTo(200);
        assertThat(port.get("/object?lifecycle").body()).containsPattern("<ID>[0-9a-f-]{36}</ID>");
    }

    @Test
    void acceptsAtMost1000Rules() throws IOException {
        String filter = "<Filter><And><Prefix>" + "p".repeat(200) + "</Prefix><Tag><Key>k</Key><Value>v</Value></Tag>"
                + "</And></Filter>";
        String thousand = IntStream.range(0, 1000)
                .mapToObj(i -> rule("r" + i, filter, DAYS))
                .collect(Collectors.joining());
        assertThat(put(thousand).statusCode()).isEqualTo(200);
        assertThat(port.get("/object?lifecycle").body()).contains("<ID>r999</ID>");
        assertError(put(thousand + rule("more", ALL, DAYS)), 400, "MalformedXML");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<Filter/> | <Expiration><Days>0</Days></Expiration> | InvalidArgument",
                "<Filter/> | <Expiration><Days>-1</Days></Expiration> | InvalidArgument",
                "<Filter/> | <Expiration><Days>soon</Days></Expiration> | MalformedXML",
                "<Filter/> | <Expiration/> | MalformedXML",
                "<Filter/> | <Expiration><Days>1</Days><Date>2030-01-31T00:00:00Z</Date></Expiration> | MalformedXML",
                "<Filter/> | <Expiration><Date>2030-01-31T10:00:00Z</Date></Expiration> | InvalidArgument",
                "<Filter/> | <Expiration><Date>20200101</Date></Expiration> | MalformedXML",
                "<Filter/> | <NoncurrentVersionExpiration/> | MalformedXML",
                "<Filter/> | <NoncurrentVersionExpiration><NoncurrentDays>0</NoncurrentDays></NoncurrentVersionExpiration>"
                        + " | InvalidArgument",
                "<Filter/> | <NoncurrentVersionExpiration><NewerNoncurrentVersions>101</NewerNoncurrentVersions>"
                        + "</NoncurrentVersionExpiration> | InvalidArgument",
                "<Filter/> | '' | MalformedXML",
                "'' | <Expiration><Days>1</Days></Expiration> | MalformedXML",
                "<Filter/><Prefix/> | <Expiration><Days>1</Days></Expiration> | MalformedXML",
                "<Filter><Prefix>a</Prefix><ObjectSizeLessThan>5</ObjectSizeLessThan></Filter>"
                        + " | <Expiration><Days>1</Days></Expiration> | MalformedXML",
                "<Filter><And/></Filter> | <Expiration><Days>1</Days></Expiration> | MalformedXML",
                "<Filter><Suffix>a</Suffix></Filter> | <Expiration><Days>1</Days></Expiration> | MalformedXML",
                "<Filter><And><Tag><Key>a</Key><Value>1</Value></Tag><Tag><Key>a</Key><Value>2</Value></Tag></And></Filter>"
                        + " | <Expiration><Days>1</Days></Expiration> | InvalidRequest",
                "<Filter><Tag><Key>a</Key><Value>1</Value></Tag></Filter>"
                        + " | <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
                        + " | InvalidRequest",
                "<Filter><ObjectSizeLessThan>5</ObjectSizeLessThan></Filter> | <AbortIncompleteMultipartUpload>"
                        + "<DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload> | InvalidRequest"
            })
    void rejectsInvalidRulesWithS3ErrorCodes(String filter, String actions, String code) throws IOException {
        assertError(put(rule("bad", filter, actions)), 400, code);
    }

    /** Read leniently, each of these would be a filter for more objects than its author meant. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<Filter>logs/</Filter> | Filter",
                "<Filter><![CDATA[logs/]]></Filter> | Filter",
                "<Filter>logs/<Prefix/></Filter> | Filter",
                "<Filter><Prefix/>logs/</Filter> | Filter",
                "<Filter Prefix='logs/'/> | Filter",
                "<Filter><Prefix value='logs/'/></Filter> | Prefix",
                "<Filter><Prefix><Value>logs/</Value></Prefix></Filter> | Prefix",
                "<Prefix><Value>logs/</Value></Prefix> | Prefix",
                "<Filter><And>logs/<ObjectSizeLessThan>5</ObjectSizeLessThan></And></Filter> | And",
                "<Filter><Tag><Key>k</Key><Value><Text>v</Text></Value></Tag></Filter> | Value",
                "<Filter/>logs/ | Rule"
            })
    void rejectsFiltersOfTheWrongShapeAndKeepsTheOldRules(String filter, String element) throws IOException {
        String old = rule("old", "<Filter><Prefix>tmp/</Prefix></Filter>", DAYS);
        assertThat(put(old).statusCode()).isEqualTo(200);
        HttpResponse<String> response = put(rule("logs", filter, DAYS));
        assertError(response, 400, "MalformedXML");
        assertThat(response.body()).contains("element " + element + " ");
        assertThat(port.get("/object?lifecycle").body()).contains(old);
    }

    @Test
    void namesTheRuleThatIsWrong() throws IOException {
        String valid = rule("a", ALL, DAYS) + rule("b", ALL, DAYS);
        String zeroDays = DAYS.replace("3", "0");
        HttpResponse<String> response = put(valid + rule("third", ALL, zeroDays));
        assertError(response, 400, "InvalidArgument");
        assertThat(response.body())
                .contains("Lifecycle rule 3 (ID 'third'): Days must be", "<ArgumentName>Days</ArgumentName>");
        assertThat(put(valid + rule("", ALL, zeroDays)).body()).contains("Lifecycle rule 3: Days must be");
        assertThat(put(valid + "<Rule>logs/</Rule>").body()).contains("Lifecycle rule 3: The element Rule");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<Expiration><Days>1</Days><ExpiredObjectAllVersions>true</ExpiredObjectAllVersions></Expiration>"
                        + " | ExpiredObjectAllVersions | add NoncurrentVersionExpiration",
                "<DelMarkerExpiration><Days>1</Days></DelMarkerExpiration>"
                        + " | DelMarkerExpiration | ExpiredObjectDeleteMarker",
                "<AllVersionsExpiration><Days>1</Days></AllVersionsExpiration>"
                        + " | AllVersionsExpiration | Replace it with Expiration",
                "<NoncurrentVersionExpiration><MaxNoncurrentVersions>1</MaxNoncurrentVersions>"
                        + "</NoncurrentVersionExpiration> | MaxNoncurrentVersions | NewerNoncurrentVersions"
            })
    void explainsHowToReplaceMinioExtensions(String action, String element, String remedy) throws IOException {
        HttpResponse<String> response = put(rule("a", ALL, DAYS) + rule("imported", ALL, action));
        assertError(response, 400, "MalformedXML");
        assertThat(response.body())
                .contains("Lifecycle rule 2 (ID 'imported'): " + element + " is a MinIO extension", remedy);
    }

    @Test
    void rejectsDuplicateOrLongIdsAndUnknownStatus() throws IOException {
        assertError(put(rule("a", ALL, DAYS) + rule("a", ALL, DAYS)), 400, "InvalidArgument");
        assertError(put(rule("a".repeat(256), ALL, DAYS)), 400, "InvalidArgument");
        assertError(put(rule("a", ALL, DAYS).replace("Enabled", "enabled")), 400, "MalformedXML");
        assertError(put(""), 400, "MalformedXML");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<Days>1</Days> | GLACIER | 501 | Add the class to flare.s3.storage-classes",
                "<Days>1</Days> | WARM-TIER | 501 | no remote tiers",
                "<Days>3</Days> | STANDARD_IA | 400 | must come before",
                "<Days>-1</Days> | STANDARD_IA | 400 | between 0 and",
                "<Date>2027-01-01T01:00:00Z</Date> | STANDARD_IA | 400 | midnight",
                "<Days>1</Days><Date>2027-01-01</Date> | STANDARD_IA | 400 | either Days or Date"
            })
    void namesTheReasonForRejectingATransition(String when, String storageClass, int status, String reason)
            throws IOException {
        HttpResponse<String> response = put(rule(
                "a",
                ALL,
                DAYS + "<Transition>" + when + "<StorageClass>" + storageClass + "</StorageClass></Transition>"));
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(reason);
    }

    private static String noncurrent(String elements) {
        return "<NoncurrentVersionExpiration>" + elements + "</NoncurrentVersionExpiration>";
    }

    @Test
    void acceptsMiniosFormsOnlyWithItsBehavior() throws IOException {
        String all = "<Filter></Filter>";
        String logs = "<Filter><Prefix>logs/</Prefix></Filter>";
        String oneDay = "<NoncurrentDays>1</NoncurrentDays>";
        String many = noncurrent("<NewerNoncurrentVersions>200</NewerNoncurrentVersions>");
        Map<String, String> stored = Map.of(
                rule("a", "", DAYS), rule("a", all, DAYS),
                rule("a", "<Filter><Tag><Key>k</Key></Tag></Filter>", DAYS),
                        rule("a", "<Filter><Tag><Key>k</Key><Value></Value></Tag></Filter>", DAYS),
                rule("a", "<Prefix/><Filter/>", DAYS), rule("a", "<Prefix></Prefix>", DAYS),
                rule("a", "<Filter><And/><Prefix>logs/</Prefix><Tag/></Filter>", DAYS), rule("a", logs, DAYS),
                rule("a", all, many), rule("a", all, many),
                rule("a", all, many.replace("NewerN", "MaxN")), rule("a", all, many),
                rule("a", all, noncurrent(oneDay + "<NewerNoncurrentVersions>0</NewerNoncurrentVersions>")),
                        rule("a", all, noncurrent(oneDay)),
                rule(
                                "a",
                                all,
                                DAYS.replace(
                                        "</Days>",
                                        "</Days><ExpiredObjectAllVersions>false</ExpiredObjectAllVersions>")),
                        rule("a", all, DAYS));
        try (TestPort minio =
                new TestPort(EndpointAccess.open(Clock.systemUTC()), "flare.s3.minio-compatible = true")) {
            for (var entry : stored.entrySet()) {
                assertThat(put(entry.getKey()).statusCode()).as(entry.getKey()).isEqualTo(400);
                assertThat(minio.send("PUT", "/object?lifecycle", document(entry.getKey()))
                                .body())
                        .isEmpty();
                assertThat(minio.get("/object?lifecycle").body()).contains(entry.getValue());
            }
            for (String unclear : new String[] {
                rule("a", "<Filter><And/></Filter>", DAYS),
                rule("a", "<Filter><Tag/></Filter>", DAYS),
                rule("a", "<Filter><And/><Prefix/></Filter>", DAYS),
                rule("a", "<Filter><Tag><Value>v</Value></Tag><Prefix>p</Prefix></Filter>", DAYS),
                rule("a", "<Filter>logs/</Filter>", DAYS),
                rule("a", "<Prefix/><Filter>logs/</Filter>", DAYS),
                rule("a", "<Prefix/>" + logs, DAYS),
                rule("a", logs.replace("Filter", "filter"), DAYS),
                rule("a", all, many.replace("200", "0")),
                rule("a", all, many.replace("200", "501"))
            }) {
                assertThat(minio.send("PUT", "/object?lifecycle", document(unclear))
                                .statusCode())
                        .as(unclear)
                        .isEqualTo(400);
            }
        }
    }
}
