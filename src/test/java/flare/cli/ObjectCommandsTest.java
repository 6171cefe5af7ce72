package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the object and uploads commands. */
class ObjectCommandsTest extends FlareCommandFixture {

    private static String located(long next) {
        return """
                {"bucket":"photos","key":"a b","version":"null","internalVersion":77,"etag":"e","size":100,\
                "lastModified":"2026-01-02T03:04:05Z","pieces":[{"offset":0,"length":50,"chunk":"9-4/1","chunkLength":50,\
                "crc32c":"00000abc","copies":[{"node":2,"url":"u","zone":"east","nodeState":"draining",\
                "state":"located","check":%s,"note":null}]},{"offset":50,"length":1,"chunk":null,"chunkLength":null,\
                "crc32c":null,"copies":[]}],"next":%s}""".formatted(next < 0 ? "\"corrupt\"" : "\"sound\"", next <= 0 ? "null" : Long.toString(next));
    }

    @Test
    void showsWhereAnObjectIsPageByPage() {
        response = located(0);
        responses.add(located(51));
        assertThat(run("object", "locate", "a b", "--bucket", "photos", "--version-id", "null", "--verify"))
                .isZero();
        assertThat(requests).hasSize(2);
        assertThat(requests.get(0))
                .startsWith("GET /admin/objects/locate?bucket=photos&key=a%20b&version=null&verify=true&limit=16 ");
        assertThat(requests.get(1)).contains("&limit=16&from=51 ");
        assertThat(out.toString())
                .contains("photos/a b, version null, 100 bytes, ETag e, last modified 2026-01-02T03:04:05Z")
                .containsPattern("\\n0 +50 +9-4/1 +00000abc +2 +east +located +sound +the node is draining\\n")
                .containsPattern("\\n50 +1 +in the metadata\\n");
    }

    @Test
    void printsAllPagesAsOneJsonDocument() throws IOException {
        response = located(0);
        responses.add(located(51));
        assertThat(run("object", "locate", "a b", "--json")).isZero();
        JsonNode document = new ObjectMapper()
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .readTree(out.toString());
        assertThat(document.path("etag").asText()).isEqualTo("e");
        assertThat(document.path("pieces")).hasSize(4);
    }

    @Test
    void failsWhereACopyIsDamagedOrTheObjectIsReplacedMeanwhile() {
        response = located(-1);
        assertThat(run("object", "locate", "a b")).isEqualTo(1);
        responses.add(located(51));
        response = located(0).replace(":77", ":78");
        assertThat(run("object", "locate", "a b")).isEqualTo(1);
        responses.add(located(51));
        assertThat(run("object", "locate", "a b", "--json")).isEqualTo(1);
        assertThat(err.toString().lines())
                .hasSize(2)
                .allMatch(line -> line.startsWith("flare: The object was overwritten while it was being listed"));
    }

    private static String locatedInStripe(String state, int spareShards) {
        String stripe = """
                {"id":"9-4/0","coding":"2+1","state":"%s","spareShards":%d,"missingShards":["9-4/0"],\
                "unavailableShards":[],"parity":[\
                {"chunk":"9-4/2","chunkLength":50,"crc32c":"00000def","copies":[{"node":3,"url":"u","zone":"east",\
                "nodeState":"active","state":"located","check":null,"note":null}]}]}""".formatted(state, spareShards);
        return """
                {"bucket":"photos","key":"a","version":"null","internalVersion":77,"etag":"e","size":100,\
                "lastModified":"2026-01-02T03:04:05Z","pieces":[{"offset":0,"length":50,"chunk":"9-4/0","chunkLength":50,\
                "crc32c":"00000abc","copies":[],"stripe":%s},{"offset":50,"length":50,"chunk":"9-4/1","chunkLength":50,\
                "crc32c":"00000abd","copies":[{"node":2,"url":"u","zone":"east","nodeState":"active","state":"located",\
                "check":null,"note":null}],"stripe":%s}],"next":null}""".formatted(stripe, stripe);
    }

    @Test
    void showsParityOnceAndJudgesDamageByStripe() {
        response = locatedInStripe("degraded", 0);
        assertThat(run("object", "locate", "a")).isZero();
        assertThat(out.toString().lines().skip(2).map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "0 50 9-4/0 00000abc NONE the shard is missing",
                        "50 50 9-4/1 00000abd 2 east located",
                        "parity 50 9-4/2 00000def 3 east located",
                        "stripe 9-4/0 (2+1): degraded, 1 shard missing, 0 spare shards");
        response = locatedInStripe("damaged", -1);
        assertThat(run("object", "locate", "a")).isEqualTo(1);
        assertThat(out.toString()).contains("the missing shards cannot be rebuilt");
    }

    @Test
    void distinguishesUnavailableStripeFromDamagedStripe() {
        response = locatedInStripe("unavailable", -1)
                .replace("\"unavailableShards\":[]", "\"unavailableShards\":[\"9-4/1\"]");
        assertThat(run("object", "locate", "a")).isEqualTo(1);
        assertThat(out.toString())
                .contains("(2+1): unavailable, 1 shard missing, 1 shard unavailable, too few shards can be read until")
                .doesNotContain("cannot be rebuilt");
    }

    @Test
    void listsIncompleteUploads() {
        response = """
                {"uploads":[{"bucket":"photos","key":"a b","id":"00000000000a1b2c","initiated":"2026-01-02T03:04:05Z",\
                "parts":3,"bytes":15728640}],"more":true}""";
        assertThat(run("uploads", "list", "--bucket", "photos", "--older-than", "12h"))
                .isZero();
        assertThat(requests)
                .singleElement()
                .asString()
                .startsWith("GET /admin/uploads?bucket=photos&older-than=43200&limit=1000 ");
        assertThat(out.toString())
                .contains("00000000000a1b2c  2026-01-02T03:04:05Z  3      15.0 MiB  photos  a b")
                .contains("More uploads exist");
    }

    @Test
    void abortsUploadsByIdOrAge() {
        response = "{\"aborted\":1,\"more\":false}";
        assertThat(run("uploads", "abort", "00000000000a1b2c")).isZero();
        assertThat(run("uploads", "abort", "--older-than", "7d", "--yes")).isZero();
        assertThat(requests).hasSize(2);
        assertThat(requests.get(0)).startsWith("POST /admin/uploads/abort?id=00000000000a1b2c&limit=10000 ");
        assertThat(requests.get(1)).startsWith("POST /admin/uploads/abort?older-than=604800&limit=10000 ");
        assertThat(out.toString()).contains("Aborted 1 upload.\n");
    }

    @Test
    void abortsNothingWithoutValidSelectionAndConfirmation() {
        assertThat(run("uploads", "abort")).isEqualTo(2);
        assertThat(run("uploads", "abort", "--older-than", "7d")).isEqualTo(2);
        assertThat(run("uploads", "abort", "--older-than", "soon", "--yes")).isEqualTo(2);
        assertThat(err.toString())
                .contains(
                        "Specify either UPLOAD", "Add --yes", "Invalid --older-than soon: expected an age such as 90s");
        assertThat(requests).isEmpty();
    }

    @Test
    void acceptsAnAgeInWeeks() {
        response = "{\"aborted\":1,\"more\":false}";

        assertThat(run("uploads", "abort", "--older-than", "2w", "--yes")).isZero();
        assertThat(requests.get(0)).contains("older-than=1209600&");
    }
}
