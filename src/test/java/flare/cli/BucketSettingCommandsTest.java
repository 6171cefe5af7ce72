package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.admin.declare.BucketSetting;
import flare.cli.common.ExitCode;
import flare.config.Settings;
import flare.model.encryption.BucketEncryption;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code flare bucket show} and {@code flare bucket set} against a real server. */
@Tag("slow")
class BucketSettingCommandsTest extends FlareCommandFixture {

    private static Flare flare;
    private static Path files;
    private static int buckets;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        files = directory;
        flare = Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.data.nodes = 1
                """.formatted(directory.resolve("data"))));
        put("/photos", "");
    }

    @AfterAll
    static void close() {
        flare.close();
    }

    private int bucket(String... words) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        String[] line = new String[words.length + 3];
        line[0] = "bucket";
        System.arraycopy(words, 0, line, 1, words.length);
        line[words.length + 1] = "--admin";
        line[words.length + 2] = flare.admin().toString();
        return runWithoutAdmin(line);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "versioning | off | off",
                "versioning | Enabled | on",
                "tags | cost=a&b,team=red | cost=a&b,team=red",
                "ownership | ObjectWriter | ObjectWriter",
                "public-access-block | on | on",
                "object-lock | governance:30d | governance:30d",
                "object-lock | no-default | on",
                "encryption | on | AES256",
                "website | on | index=index.html",
                "website | index=/home.htm,error=/pages/404.html | index=home.htm,error=pages/404.html",
                "website | error = a&b.html, Index=home.htm, | index=home.htm,error=a&b.html",
                "lifecycle | 14d | 1 rule"
            })
    void setsAndShows(String setting, String value, String shown) {
        assertThat(bucket("set", "photos", setting, value)).as(err.toString()).isZero();
        assertThat(out.toString())
                .containsPattern("(?m)^" + setting + " +" + java.util.regex.Pattern.quote(shown) + "$");
        assertThat(bucket("show", "photos")).isZero();
        assertThat(out.toString())
                .containsPattern("(?m)^" + setting + " +" + java.util.regex.Pattern.quote(shown) + "$");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "object-lock | compliance:30d | on | 0 | compliance:30d",
                "object-lock | compliance:30d | compliance:1y | 0 | compliance:1y",
                "object-lock | compliance:30d | compliance:29d | 1 | compliance:30d",
                "object-lock | compliance:30d | governance:1y | 1 | compliance:30d",
                "object-lock | governance:1y | compliance:30d | 1 | governance:1y",
                "object-lock | compliance:30d | governance:1d --weaken | 0 | governance:1d",
                "encryption | kms:payroll | on | 0 | aws:kms with the key payroll",
                "encryption | kms:payroll | kms | 0 | aws:kms with the key payroll",
                "encryption | kms:payroll | on --weaken | 0 | AES256",
                "changes | 7d | 1h | 1 | 7d"
            })
    void weakensAProtectionOnlyOnRequest(String setting, String first, String second, int status, String shown)
            throws Exception {
        String name = createBucket();
        assertThat(bucket("set", name, "versioning", "on")).isZero();
        assertThat(bucket("set", name, setting, first)).as("%s", err).isZero();

        assertThat(bucket(("set " + name + " " + setting + " " + second).split(" ")))
                .isEqualTo(status);

        assertThat(err.toString().contains("--weaken")).isEqualTo(status != 0);
        assertThat(bucket("show", name)).isZero();
        assertThat(out.toString()).containsPattern("(?m)^" + setting + " +" + shown + "$");
    }

    @Test
    void anotherKeyKeepsCustomerKeysBlocked() throws Exception {
        String name = createBucket();
        put(
                "/" + name + "?encryption",
                BucketEncryption.withCustomerKeysBlocked(BucketSetting.ENCRYPTION.document("on")));

        assertThat(bucket("set", name, "encryption", "kms")).isZero();

        assertThat(out.toString()).contains("aws:kms (SSE-C is blocked)");
    }

    @Test
    void oneLimitOfAQuotaKeepsTheOther() throws Exception {
        String name = createBucket();
        await().until(() -> bucket("quota", name, "--max-bytes", "1KiB") == 0);

        assertThat(bucket("quota", name, "--max-objects", "7")).isZero();
        assertThat(out.toString()).contains("1.0 KiB, at most 7 objects");
        assertThat(bucket("quota", name, "--max-bytes", "none")).isZero();
        assertThat(out.toString()).contains("no size limit, at most 7 objects");
    }

    private static String createBucket() throws Exception {
        String name = "bucket-" + ++buckets;
        put("/" + name, "");
        return name;
    }

    private static void put(String target, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(flare.objects().resolve(target))
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @Test
    void setsWebsiteFromAwsCliJson() throws IOException {
        Path file = Files.writeString(files.resolve("website.json"), """
                {"IndexDocument": {"Suffix": "index.html"}, "RoutingRules": [
                  {"Condition": {"KeyPrefixEquals": "old/"}, "Redirect": {"ReplaceKeyPrefixWith": ""}},
                  {"Condition": {"HttpErrorCodeReturnedEquals": 404}, "Redirect": {"HostName": "example.com"}}]}
                """);
        assertThat(bucket("set", "photos", "website", file.toString()))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).contains("index=index.html (2 rules)");
        Files.writeString(file, "{\"RedirectAllRequestsTo\": {\"HostName\": \"example.com\"}}");
        assertThat(bucket("set", "photos", "website", file.toString()))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).contains("redirects to example.com");
        assertThat(bucket("set", "photos", "website", "index=a.html,eror=b.html"))
                .isNotZero();
        assertThat(err.toString()).contains("expected on, index=index.html,error=404.html");
        assertThat(bucket("set", "photos", "website", "none")).isZero();
        assertThat(out.toString()).containsPattern("(?m)^website +-$");
    }

    @Test
    void acceptsAwsCliJsonAndXml() throws IOException {
        Path cors = Files.writeString(files.resolve("cors.json"), """
                \uFEFF{"CORSRules": [{"AllowedOrigins": ["https://a.example", "https://b.example"], "AllowedMethods": ["GET"],
                  "MaxAgeSeconds": 60}]}
                """);
        assertThat(bucket("set", "photos", "cors", cors.toString()))
                .as(err.toString())
                .isZero();
        assertThat(bucket("show", "photos", "cors")).isZero();
        assertThat(out.toString())
                .contains("<AllowedOrigin>https://b.example</AllowedOrigin>", "<MaxAgeSeconds>60</MaxAgeSeconds>");
        Path again = Files.writeString(files.resolve("cors.xml"), out.toString());
        assertThat(bucket("set", "photos", "cors", again.toString())).isZero();
        assertThat(bucket("set", "photos", "cors", "none")).isZero();
        assertThat(bucket("show", "photos", "cors")).isEqualTo(ExitCode.FAILURE);
        assertThat(err.toString()).contains("Bucket photos has no cors");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "lifecycle | {'Rules':[{'Status':'Enabled','Filter':{'Prefix':'größe'},'Expiration':{'Days':3}}]}",
                "cors | <?xml version='1.0' encoding='UTF-16'?><CORSConfiguration><CORSRule><ID>größe</ID><AllowedMethod>"
                        + "GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin></CORSRule></CORSConfiguration>",
                "policy | {'Version':'2012-10-17','Statement':[{'Effect':'Deny','Principal':'*',"
                        + "'Action':'s3:GetObject','Resource':'arn:aws:s3:::photos/größe'}]}"
            })
    void readsUtf16FilesAndRejectsLegacyEncodings(String setting, String document) throws IOException {
        String text = document.replace('\'', '"');
        Path file = Files.writeString(files.resolve("encoded"), "\uFEFF" + text, StandardCharsets.UTF_16LE);
        assertThat(bucket("set", "photos", setting, file.toString()))
                .as(err.toString())
                .isZero();
        assertThat(bucket("show", "photos", setting)).isZero();
        assertThat(out.toString()).contains("größe");

        Files.writeString(file, text, StandardCharsets.ISO_8859_1);
        assertThat(bucket("set", "photos", setting, file.toString())).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("line 1 is not valid UTF-8. Save the file as UTF-8");
        assertThat(bucket("set", "photos", setting, "none")).isZero();
    }

    /** {@code mc ilm rule export} omits the filter of a rule for all objects. */
    @Test
    void explainsHowToAddAMissingFilter() throws IOException {
        Path exported = Files.writeString(files.resolve("exported.json"), """
                {"Rules":[{"Expiration":{"Days":30},"ID":"a","Status":"Enabled"}]}""");
        assertThat(bucket("set", "photos", "lifecycle", exported.toString())).isEqualTo(ExitCode.FAILURE);
        assertThat(err.toString()).contains("Lifecycle rule 1 (ID 'a')", "add \"Filter\": {}");
    }

    @Test
    void showsTheDeclaredPrefixesWithTheirUsageAndQuota() throws Exception {
        String name = createBucket();
        assertThat(bucket("show", name)).isZero();
        assertThat(out.toString()).containsPattern("(?m)^prefixes +-$").doesNotContain("QUOTA");

        assertThat(bucket("set", name, "prefixes", "logs/,teams/*/")).isZero();
        assertThat(bucket("quota", name, "--prefix", "teams/*/", "--max-bytes", "1MiB"))
                .isZero();
        put("/" + name + "/teams/red/a", "12345");

        await().untilAsserted(() -> {
            assertThat(bucket("show", name)).isZero();
            assertThat(out.toString())
                    .containsPattern("(?m)^prefixes +logs/,teams/\\*/$")
                    .containsPattern("teams/red/ +1 +1 +- +5 bytes +1.0 MiB");
        });
        assertThat(bucket("show", name, "--json")).isZero();
        assertThat(out.toString()).contains("teams/red/");
    }

    @Test
    void showsThatCustomerKeysAreBlocked() {
        assertThat(BucketSetting.ENCRYPTION.summarize(
                        "<SSEAlgorithm>AES256</SSEAlgorithm><EncryptionType>SSE-C</EncryptionType>"))
                .isEqualTo("AES256 (SSE-C is blocked)");
    }

    @Test
    void explainsInvalidInput() throws IOException {
        assertThat(bucket("set", "photos", "colour", "red")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("Unknown setting 'colour'", "versioning");
        assertThat(bucket("set", "photos", "versioning", "maybe")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("Invalid value 'maybe' for versioning: expected on or off");
        assertThat(bucket("set", "photos", "policy", files.resolve("none.json").toString()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("File not found");
        Path broken = Files.writeString(files.resolve("broken.json"), "{\n\"Rules\": [,]}");
        assertThat(bucket("set", "photos", "lifecycle", broken.toString())).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("line 2");
        Path policy = Files.writeString(files.resolve("policy.json"), "{\"Statement\": 5}");
        assertThat(bucket("set", "photos", "policy", policy.toString())).isEqualTo(ExitCode.FAILURE);
        assertThat(bucket("show", "missing")).isEqualTo(ExitCode.FAILURE);
        assertThat(err.toString()).containsIgnoringCase("bucket");
    }

    @Test
    void helpNamesEverySetting() {
        assertThat(runWithoutAdmin("bucket", "set", "--help")).isZero();
        for (BucketSetting setting : BucketSetting.values()) {
            assertThat(out.toString()).contains(setting.cliName() + " ");
        }
    }
}
