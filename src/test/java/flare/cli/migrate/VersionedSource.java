package flare.cli.migrate;

import flare.model.PercentCode;
import flare.testing.FakeHttpServer;
import flare.testing.FakeHttpServer.Request;
import flare.testing.FakeHttpServer.Response;
import flare.util.Hashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** An S3 store with one versioned bucket and small listing pages. A test can replace any of its responses. */
final class VersionedSource implements AutoCloseable {
    private static final int PAGE_ENTRIES = 2;

    final FakeHttpServer server;
    final Map<String, Response> settings = new ConcurrentHashMap<>();
    volatile BiFunction<Request, Response, Response> filter = (request, response) -> response;
    volatile boolean encodesMarker = true;
    volatile boolean ignoresVersionMarker;
    volatile String hiddenKey = "";

    private final String bucket;
    private final Set<Entry> deleteMarkers = ConcurrentHashMap.newKeySet();

    /** The number of versions by key. The data of the second version is "v2". */
    private final NavigableMap<String, Integer> versions = new ConcurrentSkipListMap<>();

    VersionedSource(String bucket) throws IOException {
        this.bucket = bucket;
        settings.put(
                "versioning",
                Response.ok("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
        server = new FakeHttpServer(request -> filter.apply(request, respond(request)));
    }

    static String id(int number) {
        return "version-id-number-" + number;
    }

    /** Adds a version to each key. */
    void put(String... keys) {
        Stream.of(keys).forEach(key -> versions.merge(key, 1, Integer::sum));
    }

    /** Adds a delete marker, which only the listings show. */
    void delete(String key) {
        deleteMarkers.add(new Entry(key, versions.merge(key, 1, Integer::sum)));
    }

    private Response respond(Request request) {
        String path = (request.header("host").startsWith(bucket + ".") ? "/" + bucket : "")
                + request.uri().getPath();
        Map<String, String> query = request.parameters();
        if (path.equals("/")) {
            return Response.ok("<ListAllMyBucketsResult><Buckets><Bucket><Name>" + bucket
                    + "</Name></Bucket></Buckets></ListAllMyBucketsResult>");
        }
        String key = path.replaceFirst("^/" + bucket + "/?", "");
        if (key.isEmpty() && request.method().equals("HEAD")) {
            return Response.ok("");
        }
        if (key.isEmpty()) {
            return query.containsKey("encoding-type")
                    ? list(query)
                    : settings.getOrDefault(request.uri().getQuery(), Response.error(404, "NoSuchConfiguration"));
        }
        Integer newest = versions.get(key);
        if (newest == null || query.containsKey("tagging")) {
            return Response.error(404, newest == null ? "NoSuchKey" : "NoSuchTagSet");
        }
        String id = query.getOrDefault("versionId", key.equals(hiddenKey) ? MinioDrive.NEWER.toString() : id(newest));
        String data = data(key, id);
        return Response.ok(data)
                .with("etag", md5(data))
                .with("x-amz-version-id", id)
                .with("last-modified", "Thu, 02 Jan 2020 03:04:05 GMT");
    }

    private Response list(Map<String, String> query) {
        boolean listsVersions = query.containsKey("versions");
        String after = query.getOrDefault(listsVersions ? "key-marker" : "continuation-token", "");
        String afterId = ignoresVersionMarker ? "" : query.getOrDefault("version-id-marker", "");
        List<Entry> remaining = new ArrayList<>();
        versions.tailMap(after, true).forEach((key, newest) -> {
            for (int number = newest; number >= (listsVersions ? 1 : newest); number--) {
                if (!key.equals(hiddenKey) && (!key.equals(after) || id(number).compareTo(afterId) < 0)) {
                    remaining.add(new Entry(key, number));
                }
            }
        });
        if (!listsVersions) {
            remaining.removeAll(deleteMarkers);
        }
        String objectTag = listsVersions ? "Version" : "Contents";
        int limit = Integer.parseInt(query.getOrDefault("max-keys", Integer.toString(PAGE_ENTRIES)));
        StringBuilder xml = new StringBuilder(element("EncodingType", "url"));
        remaining.stream()
                .limit(limit)
                .forEach(entry ->
                        xml.append(element(deleteMarkers.contains(entry) ? "DeleteMarker" : objectTag, entry.toXml())));
        if (remaining.size() > limit) {
            Entry last = remaining.get(limit - 1);
            String marker = encodesMarker ? PercentCode.encodeQuery(last.key()) : last.key();
            xml.append(element("IsTruncated", true));
            xml.append(
                    listsVersions
                            ? element("NextKeyMarker", marker) + element("NextVersionIdMarker", id(last.number()))
                            : element("NextContinuationToken", last.key()));
        }
        return Response.ok(element(listsVersions ? "ListVersionsResult" : "ListBucketResult", xml));
    }

    private record Entry(String key, int number) {
        String toXml() {
            String data = data(key, id(number));
            return element("Key", PercentCode.encodeQuery(key))
                    + element("VersionId", id(number))
                    + element("Size", data.length())
                    + element("ETag", md5(data))
                    + element("LastModified", "2020-01-02T03:04:05.00" + number + "Z");
        }
    }

    private static String data(String key, String id) {
        return key.endsWith("/") ? "" : "v" + id.substring(id.lastIndexOf('-') + 1);
    }

    private static String md5(String data) {
        return HexFormat.of().formatHex(Hashes.md5().digest(data.getBytes(StandardCharsets.UTF_8)));
    }

    private static String element(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    @Override
    public void close() {
        server.close();
    }
}
