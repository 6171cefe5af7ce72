package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A bucket in the middle of an import, with every form of version id, for the tests of stored data. */
final class GoldenImport {

    static final String BUCKET = "imported";

    private static final String KEY = "/" + BUCKET + "/key";
    private static final String MARK = "/" + BUCKET + "?flare-import";
    private static final String LOCKED = "9b2d6f0e-5c1a-4e7b-8d3f-0a1b2c3d4e5f";
    private static final String FROM_FLARE = "0000000000110000";
    private static final String MARKER = "the.id_of-a-delete-marker";

    private final GoldenServer server;

    GoldenImport(GoldenServer server) {
        this.server = server;
    }

    void write() throws Exception {
        send(200, "PUT", "/" + BUCKET, "", Map.of("x-amz-bucket-object-lock-enabled", "true"));
        send(200, "PUT", MARK, "<Import><Source>the old store</Source></Import>", Map.of());
        send(200, "PUT", KEY, "locked", replica(LOCKED, "&etag=of-the-source-2&mode=COMPLIANCE&until=32472144000000"));
        send(200, "PUT", KEY, "null", replica("null", "&order=1500000000124"));
        send(200, "PUT", KEY, "from Flare", replica(FROM_FLARE, "&order=1500000000125"));
        send(204, "DELETE", KEY, "", replica(MARKER, "&order=1500000000126"));
        send(200, "PUT", KEY, "local", Map.of());
        assertIntact();
    }

    void assertIntact() throws Exception {
        assertThat(get(MARK)).contains("<Source>the old store</Source>");
        String listing = get("/" + BUCKET + "?versions&metadata=true");
        List<String> ids = GoldenServer.all("VersionId", listing);
        assertThat(ids).hasSize(5).endsWith(MARKER, FROM_FLARE, "null", LOCKED);
        assertThat(GoldenServer.all("Order", listing))
                .containsExactly("1500000000126", "1500000000125", "1500000000124", "1500000000123");
        assertThat(listing).contains("2017-07-14T02:40:00.123Z", "of-the-source-2", "2999-01-01T00:00:00Z");
        assertThat(ids.get(0)).hasSize(LOCKED.length());
        assertThat(get(KEY + "?versionId=" + ids.get(0))).isEqualTo("local");
        assertThat(get(KEY + "?versionId=" + FROM_FLARE)).isEqualTo("from Flare");
        assertThat(get(KEY + "?versionId=null")).isEqualTo("null");
        assertThat(get(KEY + "?versionId=" + LOCKED)).isEqualTo("locked");
        send(403, "DELETE", KEY + "?versionId=" + LOCKED, "", Map.of());
        assertThat(send(409, "DELETE", KEY, "", replica(MARKER, ""))).contains("ReplicaExists");
    }

    private static Map<String, String> replica(String id, String more) {
        return Map.of("x-amz-flare-replica", "provenance=imported&time=1500000000123&id=" + id + more);
    }

    private String get(String target) throws Exception {
        return send(200, "GET", target, "", Map.of());
    }

    private String send(int status, String method, String target, String body, Map<String, String> headers)
            throws Exception {
        HttpResponse<String> response = server.answer(Optional.of(GoldenServer.ROOT), method, target, body, headers);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, target, response.body())
                .isEqualTo(status);
        return response.body();
    }
}
