package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.Locations;
import flare.admin.json.LocatedObject;
import flare.metadata.CopyStatus;
import flare.model.BlobId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.layout.ChunkRecord;
import flare.object.service.ObjectLocator;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the routes that locate objects and list open uploads. */
class ObjectRoutesTest extends AdminPortFixture {

    private final Located located = new Located();

    /** Locates one chunk of an object. The chunk's only copy is missing from its node. */
    private static final class Located {

        private ObjectLocator.@Nullable Request lastRequest;

        CompletionStage<ObjectLocator.Page> get(ObjectLocator.Request question) {
            lastRequest = question;
            if (question.key().text().equals("gone")) {
                return CompletableFuture.failedStage(
                        new FlareException(Fault.NO_SUCH_KEY, "The key gone does not exist"));
            }
            NodeInfo node = new NodeInfo(
                    new NodeId(2),
                    new UUID(1, 2),
                    URI.create("http://127.0.0.1:9002"),
                    "east",
                    1,
                    1,
                    NodeState.DRAINING);
            ChunkRecord chunk = new ChunkRecord(new ChunkId(new BlobId(9, 4), 1), 50, 0xabc, List.of(node.id()));
            return CompletableFuture.completedStage(new ObjectLocator.Page(
                    new ObjectInfo(question.key(), 77, 100, "e", Instant.EPOCH, ObjectAttributes.NONE),
                    List.of(new ObjectLocator.Piece(
                            question.from(),
                            50,
                            Optional.of(chunk),
                            List.of(new ObjectLocator.Copy(
                                    node,
                                    CopyStatus.LOCATED,
                                    Optional.of(new ObjectLocator.Check(
                                            ObjectLocator.Verdict.MISSING, "node 2 has no such chunk")))),
                            Optional.empty())),
                    OptionalLong.of(question.from() + 50)));
        }
    }

    @Override
    CompletionStage<ObjectLocator.Page> locate(ObjectLocator.Request question) {
        return located.get(question);
    }

    @Test
    void locatesAnObject() {
        JsonNode page = json(get(
                LOOPBACK, "/admin/objects/locate?bucket=photos&key=a%2Fb+c&version=null&from=50&limit=1&verify=true"));

        assertThat(located.lastRequest)
                .isEqualTo(new ObjectLocator.Request(
                        new BucketName("photos"), ObjectKey.of("a/b c"), Optional.of(VersionId.NULL), 50, 1, true));
        assertThat(page.path("size").asLong()).isEqualTo(100);
        assertThat(page.path("next").asLong()).isEqualTo(100);
        JsonNode piece = page.path("pieces").path(0);
        assertThat(piece.path("crc32c").asText()).isEqualTo("00000abc");
        assertThat(piece.path("copies").path(0).toString())
                .isEqualTo("{\"node\":2,\"url\":\"http://127.0.0.1:9002\",\"zone\":\"east\",\"nodeState\":\"draining\","
                        + "\"state\":\"located\",\"check\":\"missing\",\"note\":\"node 2 has no such chunk\"}");
    }

    @Test
    void explainsWhyUnverifiedCopyIsUnreadable() throws Exception {
        ObjectLocator.Request question =
                new ObjectLocator.Request(new BucketName("photos"), ObjectKey.of("a"), Optional.empty(), 0, 1, false);
        ObjectLocator.Page page = located.get(question).toCompletableFuture().get();
        ObjectLocator.Piece piece = page.pieces().get(0);
        ObjectLocator.Copy copy = piece.copies().get(0);
        ObjectLocator.Piece unchecked = new ObjectLocator.Piece(
                piece.offset(),
                piece.length(),
                piece.chunk(),
                List.of(new ObjectLocator.Copy(copy.node(), copy.status(), Optional.empty())),
                Optional.empty());

        LocatedObject shown = Locations.of(
                question.bucket(),
                new ObjectLocator.Page(page.info(), List.of(unchecked), page.next()),
                Map.of(copy.node().id(), "gave no answer"));
        assertThat(shown.pieces().get(0).copies().get(0).note()).isEqualTo("gave no answer");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "bucket=photos&key=gone | 404 | The key gone does not exist",
                "bucket=photos | 400 | Missing parameter 'key'",
                "key=a | 400 | Missing parameter 'bucket'",
                "bucket=P&key=a | 400 | Invalid bucket name 'P': use 3 to 63 characters from a-z, 0-9, '.' and '-'",
                "bucket=photos&key=a&limit=257 | 400 | Invalid limit '257'; expected an integer from 1 to 256",
                "bucket=photos&key=a&limit=0 | 400 | Invalid limit '0'; expected an integer from 1 to 256",
                "bucket=photos&key=a&from=x | 400 | Invalid from 'x'; expected an integer from 0 to 9223372036854775807",
                "bucket=photos&key=a&verify=x | 400 | Invalid verify 'x'; expected true or false",
                "bucket=photos&key=a&version=x | 400 | Invalid version id 'x'",
                "bucket=photos&key=a&versoin=x | 400 | Unknown parameter 'versoin'; expected one of bucket, key, version, from, limit, verify",
            })
    void rejectsInvalidLocateRequest(String query, int status, String message) {
        HttpResponse response = get(LOOPBACK, "/admin/objects/locate?" + query);

        assertThat(response.status().intValue()).isEqualTo(status);
        assertThat(json(response).path("error").asText()).isEqualTo(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "limit=0 | 400 | Invalid limit '0'; expected an integer from 1 to 10000",
                "limit=10001 | 400 | Invalid limit '10001'; expected an integer from 1 to 10000",
                "limit=x | 400 | Invalid limit 'x'; expected an integer from 1 to 10000",
                "older-than=1d | 400 | Invalid older-than '1d'; expected an integer",
                "older-than=-1 | 400 | Invalid older-than '-1'; expected an integer",
                "id=nonsense | 404 | nonsense",
                "bucket=NO | 400 | Invalid bucket name",
                "key=k | 400 | Unknown parameter 'key'",
            })
    void rejectsInvalidUploadFilter(String query, int status, String message) {
        HttpResponse response = get(LOOPBACK, "/admin/uploads?" + query);
        assertThat(response.status().intValue()).isEqualTo(status);
        assertThat(json(response).path("error").asText()).contains(message);
    }
}
