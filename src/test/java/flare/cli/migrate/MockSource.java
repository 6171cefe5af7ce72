package flare.cli.migrate;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flare.util.Hashes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A minimal S3 store with one bucket and without ListObjectVersions, whose downloads can be made to fail. */
final class MockSource implements AutoCloseable {
    enum Fault {
        NONE,
        ERROR,
        DISCONNECT,
        STALL,
        /** Flips a byte, a different one each time. */
        CORRUPT,
        /** Replaces the object just before the response. */
        OVERWRITE
    }

    /** @param partBytes 0 unless the object is from a multipart upload */
    record Stored(byte[] data, int partBytes) {
        String etag() {
            if (partBytes == 0) {
                return HexFormat.of().formatHex(Hashes.md5().digest(data));
            }
            var hashes = Hashes.md5();
            int parts = 0;
            for (int offset = 0; offset < data.length; offset += partBytes, parts++) {
                int end = Math.min(data.length, offset + partBytes);
                hashes.update(Hashes.md5().digest(Arrays.copyOfRange(data, offset, end)));
            }
            return HexFormat.of().formatHex(hashes.digest()) + "-" + parts;
        }
    }

    final Map<String, Stored> objects = new ConcurrentSkipListMap<>();
    /** Each download takes the next fault. */
    final Queue<Fault> faults = new ConcurrentLinkedQueue<>();

    final Set<String> unlisted = ConcurrentHashMap.newKeySet();
    final Set<String> methods = ConcurrentHashMap.newKeySet();
    /** Responses for the bucket's subresources. */
    final Map<String, String> documents = new ConcurrentHashMap<>();

    /** Additional response headers of every object. */
    final Map<String, String> objectHeaders = new ConcurrentHashMap<>();

    volatile boolean deniesNotifications;
    volatile boolean deniesObjects;
    volatile long addedListedBytes;
    volatile String created = "2019-01-01T00:00:00Z";
    volatile String ownerId = "owner";
    /** The response of MinIO's datausageinfo, or empty for 404. */
    volatile String usage = "";

    volatile Runnable beforeDownload = () -> {};

    private final String bucket;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    MockSource(String bucket) throws IOException {
        this.bucket = bucket;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        methods.add(exchange.getRequestMethod());
        String[] path = exchange.getRequestURI().getPath().substring(1).split("/", 2);
        String query = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "");
        Stored object = path.length == 2 ? objects.get(path[1]) : null;
        if (object != null) {
            objectHeaders.forEach(exchange.getResponseHeaders()::add);
        }
        if (path[0].isEmpty()) {
            String buckets = "<Owner><ID>" + ownerId + "</ID></Owner><Buckets><Bucket><Name>" + bucket
                    + "</Name><CreationDate>" + created + "</CreationDate></Bucket></Buckets>";
            send(exchange, 200, "<ListAllMyBucketsResult>" + buckets + "</ListAllMyBucketsResult>");
        } else if (!usage.isEmpty() && exchange.getRequestURI().getPath().endsWith("/datausageinfo")) {
            send(exchange, 200, usage);
        } else if (path.length == 1 && query.contains("list-type=2")) {
            send(exchange, 200, listing());
        } else if (deniesNotifications && query.equals("notification")) {
            send(exchange, 403, "<Error/>");
        } else if (documents.containsKey(query)) {
            send(exchange, 200, documents.get(query));
        } else if (path.length == 1 || query.endsWith("tagging")) {
            send(exchange, 501, "<Error><Code>NotImplemented</Code></Error>");
        } else if (object == null || deniesObjects) {
            send(exchange, object == null ? 404 : 403, "<Error/>");
        } else if (exchange.getRequestMethod().equals("HEAD")) {
            head(exchange, object, query);
        } else {
            download(exchange, path[1], object);
        }
    }

    private String listing() {
        StringBuilder xml = new StringBuilder("<ListBucketResult>");
        objects.forEach((key, object) -> {
            if (!unlisted.contains(key)) {
                xml.append("<Contents><Key>%s</Key><Size>%d</Size><ETag>%s</ETag>"
                                .formatted(key, object.data().length + addedListedBytes, object.etag()))
                        .append("<LastModified>2020-01-02T03:04:05.678Z</LastModified></Contents>");
            }
        });
        return xml + "</ListBucketResult>";
    }

    private static void head(HttpExchange exchange, Stored object, String query) throws IOException {
        int length = object.data().length;
        if (query.startsWith("partNumber=")) {
            int before = Integer.parseInt(query.substring("partNumber=".length())) - 1;
            length = Math.min(object.partBytes(), length - before * object.partBytes());
        }
        exchange.getResponseHeaders().add("ETag", object.etag());
        exchange.getResponseHeaders().add("Content-Length", "" + length);
        exchange.getResponseHeaders().add("Last-Modified", "Thu, 02 Jan 2020 03:04:05 GMT");
        send(exchange, 200, "");
    }

    private void download(HttpExchange exchange, String key, Stored listed) throws IOException {
        beforeDownload.run();
        Fault fault = Objects.requireNonNullElse(faults.poll(), Fault.NONE);
        if (fault == Fault.ERROR) {
            send(exchange, 503, "<Error><Code>SlowDown</Code></Error>");
            return;
        }
        Stored object =
                fault == Fault.OVERWRITE ? new Stored(new byte[listed.data().length], listed.partBytes()) : listed;
        objects.put(key, object);
        String range = exchange.getRequestHeaders().getFirst("Range");
        byte[] body = object.data().clone();
        if (range != null) {
            String[] bounds = range.split("[=-]", -1);
            exchange.getResponseHeaders().add("Content-Range", range.replace('=', ' ') + "/" + body.length);
            body = Arrays.copyOfRange(body, Integer.parseInt(bounds[1]), Integer.parseInt(bounds[2]) + 1);
        }
        if (fault == Fault.CORRUPT) {
            body[faults.size()] ^= 1;
        }
        exchange.getResponseHeaders().add("ETag", object.etag());
        exchange.sendResponseHeaders(range == null ? 200 : 206, body.length);
        boolean isCut = fault == Fault.DISCONNECT || fault == Fault.STALL;
        exchange.getResponseBody().write(body, 0, isCut ? body.length / 2 : body.length);
        exchange.getResponseBody().flush();
        if (fault == Fault.DISCONNECT) {
            throw new IOException("The server closes the connection after an exception");
        } else if (fault != Fault.STALL) {
            exchange.close();
        }
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = exchange.getRequestMethod().equals("HEAD") ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
