package flare.admin.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.json.ApplyRequest;
import flare.config.InvalidSettingException;
import flare.model.Quota;
import flare.model.user.AccessCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeclarationReaderTest {

    private static final Map<String, String> FILES = Map.of(
            "backups.json",
            "{\"Version\": \"2012-10-17\", \"Statement\": [{\"Effect\": \"Allow\", \"Action\": \"s3:*\", \"Resource\": \"*\"}]}",
            "cors.json",
            "{\"CORSRules\": [{\"AllowedOrigins\": [\"*\"], \"AllowedMethods\": [\"GET\"]}]}",
            "/run/secrets/west",
            "secret of west",
            "/run/secrets/velero",
            "hunter2-hunter2\r\n");

    static Declaration read(String text) {
        ApplyRequest request = new ApplyRequest(null, text, FILES, Map.of("SECRET", "hunter2-variable"), null);
        return DeclarationReader.read("state.conf", text, new SentInputs(request), Optional.of("root"));
    }

    private static Optional<List<AccessCredentials>> credentials(Declaration declaration) {
        return declaration
                .users()
                .get(0)
                .keys()
                .map(keys -> keys.stream().map(Declaration.Key::credentials).toList());
    }

    @Test
    void readsTheExamplesOfTheManual() throws IOException {
        List<Declaration> examples = Pattern.compile("(?s)```(?:hocon|json)\n(.*?)```")
                .matcher(Files.readString(Path.of("docs/declared-state.md")))
                .results()
                .map(block -> read(block.group(1)))
                .toList();

        assertThat(examples).hasSize(4);
        assertThat(examples.get(3).targets()).hasSize(3);
        assertThat(examples.get(2).groups()).hasSize(1);
        assertThat(examples.subList(0, 2)).allSatisfy(example -> {
            assertThat(example.buckets())
                    .filteredOn(bucket -> bucket.name().value().equals("backups"))
                    .singleElement()
                    .satisfies(bucket -> {
                        assertThat(bucket.quota().map(DeclaredQuota::limits))
                                .contains(new Quota(Optional.of(50L << 30), Optional.empty()));
                        assertThat(bucket.document(BucketSetting.OBJECT_LOCK).orElseThrow())
                                .contains("<Mode>GOVERNANCE</Mode><Days>30</Days>");
                    });
            assertThat(credentials(example)).contains(List.of(new AccessCredentials("velero", "hunter2-hunter2")));
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "bucket.abc {}| bucket: unknown key; did you mean buckets?",
                "named-policies.readonly = backups.json| a built-in policy has this name",
                "named-policies.b = backups.json, users.anna.policies = [b]| List it in attached-policies",
                "policies.b = backups.json, groups.ops.policies = [b]| define it in the section named-policies",
                "groups.ops.members = [anna]| List a group in the groups of each member",
                "users.anna.trust = [{ provider = k8s }]| needs provider and claims",
                "users.anna.trust = [{ provider = k8s, claims.aud = flare }]| identifies the workload",
                "users.anna.trust = [{ provider = k8s, claims { a.b = c } }]| double quotes around a claim name",
                "users.anna.keys = [{ access-key = a, secret-key = ${SECRET}, expires = 30d }]| use a date such as",
                "users.anna.keys = [{ access-key = a, secret-key = ${SECRET}, limit {} }]| limit: ",
                "buckets = [abc]| one entry for each name",
                "buckets.Photos {}| Invalid bucket name 'Photos'",
                "buckets.logs.example.com {}| double quotes around a bucket name",
                "buckets.abc.versionning = on| did you mean versioning?",
                "buckets.abc.versioning = maybe| invalid value 'maybe': expected on or off",
                "buckets.abc.versioning = [on]| expected a single value",
                "buckets.abc { versioning = off, object-lock = on }| object-lock needs versioning",
                "buckets.abc.object-lock = governance:30d| double quotes",
                "buckets.abc.object-lock = \"compliance:101y\"| between 1 and 100",
                "buckets.abc.lifecycle = 30| expected a number of days",
                "buckets.abc.lifecycle.Rules = [{ Status = Enabled, Expiration.Days = 1 }]| has no Filter",
                "buckets.abc.cors = [{ AllowedOrigins = [\"*\"], AllowedMethods = [FETCH] }]| AllowedMethod 'FETCH'",
                "buckets.abc.cors = missing.json| missing.json",
                "buckets.abc.cors { file = cors.json, CORSRules = [] }| CORSRules: unknown key",
                "buckets.abc.policy = backups.json| Principal",
                "buckets.abc.ownership = me| Invalid ObjectOwnership",
                "buckets.abc { public = true, public-access-block = on }| also declared as public",
                "buckets.abc.public = sometimes| expected true or false",
                "buckets.abc.quota = 1.5GB| invalid size '1.5GB'",
                "buckets.abc.quota.max-objects = 0| at least 1",
                "policies.readonly.file = backups.json| a built-in policy has this name",
                "policies.mine.file = cors.json| policies.mine",
                "users.anna.policies = [readwrit]| did you mean readwrite?",
                "users.anna.policies = readwrite| expected a list",
                "users.anna.keys = [{ access-key = anna }]| either secret-key or secret-key-file",
                "users.anna.keys = [{ access-key = anna, secret-key = hunter2 }]| 8 to 128 bytes",
                "users.anna.keys = [{ access-key = root, secret-key = ${SECRET} }]| belongs to the root account",
                "users.anna.keys = [{ access-key = a, secret-key = \"${SECRET}\" }]| Remove the quotes",
                "users.anna.keys = [{ access-key = a, secret-key = ${UNSET} }]| ${UNSET} has no value",
                "users.anna.keys = [{ access-key = a, secret-key = abcdefgh,hunter2=x }]| unknown key",
                "users.anna.keys = [{ access-key = a, secret-key = hunter2@hunter2 }]| double quotes",
                "users.anna.keys = [{ access-key = a, secret-key = hunter2 {} }]| one value each",
                "users { a.keys = [{ access-key = k, secret-key = ${SECRET} }], b.keys = [{ access-key = k, secret-key = ${SECRET} }] }| already declared",
                "a = hunter2, b = ${a}${a}, c = ${b}${b}| references to other values",
                "users { a {}, b = ${?users.a} }| references to other values",
                "a = [x], a = ${a} ${a}| references to other values",
                "users.anna.policies += readonly| references to other values",
                "include \"other.conf\"| include is not supported",
                "include file(\"other.conf\")| include is not supported",
                "include classpath(\"reference.conf\")| include is not supported",
                "include url(\"file:other.conf\")| include is not supported"
            })
    void mistakeNamesTheLineButNoSecret(String line, String expected) {
        assertThatThrownBy(() -> read("# A comment\r\n\r\n" + line + "\r\n"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith("state.conf, line 3: ")
                .hasMessageContaining(expected)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a = x, b = ${\"\\u0061\"}", "\"a.}\" = x, b = [\"\\\"\", ${ \"a.}\" }]"})
    void rejectsAQuotedReference(String text) {
        assertThatThrownBy(() -> read(text)).hasMessageContaining("references to other values");
    }

    @Test
    void limitsTheTotalSizeOfSubstitutedVariables() {
        ApplyRequest request = new ApplyRequest(null, "", Map.of(), Map.of("LARGE", "x".repeat(100_000)), null);
        String text = "buckets.abc.cors = " + "${LARGE}".repeat(11);

        assertThatThrownBy(() -> DeclarationReader.read("state.conf", text, new SentInputs(request), Optional.empty()))
                .hasMessageContaining("up to 1 MiB together");
    }

    @Test
    void acceptsOptionalVariablesAndTextThatResemblesAReference() {
        Declaration declaration = read("""
                # ${users}
                users.anna.keys = [
                  { access-key = a, secret-key = "\\"${users.anna}", secret-key = ${?UNSET} }
                  { access-key = b, secret-key = fallback, secret-key = ${?SECRET} }
                ]
                """);

        assertThat(credentials(declaration))
                .contains(List.of(
                        new AccessCredentials("a", "\"${users.anna}"), new AccessCredentials("b", "hunter2-variable")));
    }

    @Test
    void rejectsMoreKeysThanAUserCanHave() {
        String keys = IntStream.rangeClosed(1, 101)
                .mapToObj(i -> "{ access-key = k" + i + ", secret-key = ${SECRET} }")
                .collect(Collectors.joining(","));
        assertThatThrownBy(() -> read("users.anna.keys = [" + keys + "]"))
                .hasMessageContaining("101 entries, but the limit is 100");
    }

    @Test
    void acceptsWhatYamlToolsAndOldEditorsWrite() {
        Declaration declaration = read("""
                # A comment that ends with a carriage return\r"buckets": {"one": null, "two": {"encryption": false, "cors": null,},},
                "users": {"anna": {"keys": [{"access-key": 42, "secret-key": 0012345678}]}}, "policies": null
                """);

        assertThat(declaration.buckets().get(0).settings()).isEmpty();
        assertThat(declaration.buckets().get(1).settings())
                .isEqualTo(Map.of(BucketSetting.ENCRYPTION, Optional.empty()));
        assertThat(credentials(declaration)).contains(List.of(new AccessCredentials("42", "0012345678")));
    }

    @Test
    void bucketListIsMergedWithTheFile() {
        Declaration merged =
                BucketList.addTo(read("buckets.assets.versioning = on"), " uploads, assets : Public;logs:private,\r\n");

        assertThat(merged.buckets())
                .extracting(bucket -> bucket.name() + " " + bucket.publicRead().orElse(null) + " "
                        + bucket.settings().keySet())
                .containsExactly("assets true [VERSIONING]", "uploads null []", "logs false []");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "my_bucket| Invalid bucket name 'my_bucket'",
                "assets:download| write assets, assets:public or assets:private",
                "assets:public,assets:private| both public and private"
            })
    void rejectsInvalidBucketList(String list, String expected) {
        assertThatThrownBy(() -> BucketList.addTo(Declaration.EMPTY, list))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("FLARE_BUCKETS")
                .hasMessageContaining(expected);
    }
}
