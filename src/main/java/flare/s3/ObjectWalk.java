package flare.s3;

import flare.iam.Login;
import flare.model.BucketName;
import flare.model.PercentCode;
import flare.s3.wire.XmlElement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The objects of a bucket, for one request of the console that needs many of S3. Each of these goes the way of all others: rights are
 * asked for, and it is in metrics and access log.
 */
public final class ObjectWalk {

    /** What policies ask of a client, and proxies tell of it; conditions and ranges are not for these requests. */
    private static final Set<String> OF_CLIENT =
            Set.of("user-agent", "x-forwarded-for", "x-forwarded-proto", "forwarded");

    private static final int MAX_DOCUMENT_BYTES = 16 << 20;
    private static final int MAX_ELEMENTS = 40_000;
    private static final long READ_LIMIT_MILLIS = 30_000;

    /** @param modified as S3 writes it */
    public record Item(String key, long size, String modified) {}

    /** @param more whether there are keys behind these */
    public record Page(List<Item> items, boolean more) {

        public Page {
            items = List.copyOf(items);
        }
    }

    private final ActorSystem<?> system;
    private final S3Endpoint port;
    private final HttpRequest client;
    private final Login login;
    private final BucketName bucket;

    /** @param asked the request that needs them */
    public ObjectWalk(ActorSystem<?> system, S3Endpoint port, HttpRequest asked, Login login, BucketName bucket) {
        this.system = system;
        this.port = port;
        this.login = login;
        this.bucket = bucket;
        this.client = asked.withMethod(HttpMethods.GET)
                .withEntity(HttpEntities.EMPTY)
                .withHeaders(StreamSupport.stream(asked.getHeaders().spliterator(), false)
                        .filter(header -> OF_CLIENT.contains(header.lowercaseName()))
                        .toList());
    }

    /**
     * Objects in the order of their keys. Fails with {@link RefusedWalkException}.
     *
     * @param after a key; empty: from the first on
     */
    public CompletionStage<Page> list(String prefix, String after) {
        String query = "?list-type=2&encoding-type=url&prefix=" + PercentCode.encodePath(prefix)
                + (after.isEmpty() ? "" : "&start-after=" + PercentCode.encodePath(after));
        return port.answer(client, "/" + bucket + query, login)
                .thenCompose(response -> document(response).thenApply(bytes -> page(response, bytes)));
    }

    /** The answer of GetObject. Its entity is to be read or discarded. */
    public CompletionStage<HttpResponse> get(String key) {
        return port.answer(client, "/" + bucket + "/" + PercentCode.encodePath(key), login);
    }

    /** Why an answer is no success, in S3's words. */
    public CompletionStage<String> reason(HttpResponse response) {
        return document(response).thenApply(ObjectWalk::message);
    }

    private CompletionStage<byte[]> document(HttpResponse response) {
        return response.entity()
                .withSizeLimit(MAX_DOCUMENT_BYTES)
                .toStrict(READ_LIMIT_MILLIS, system)
                .thenApply(HttpEntity.Strict::getData)
                .thenApply(data -> data.toArray());
    }

    private static String message(byte[] document) {
        return XmlElement.parse(document, "Error").only("Message").text();
    }

    private static Page page(HttpResponse response, byte[] document) {
        if (response.status().intValue() != 200) {
            throw new RefusedWalkException(response.status().intValue(), message(document));
        }
        XmlElement list = XmlElement.parse(document, "ListBucketResult", MAX_ELEMENTS);
        return new Page(
                list.all("Contents").stream()
                        .map(item -> new Item(
                                PercentCode.decodeQuery(item.only("Key").text()),
                                Long.parseLong(item.only("Size").text()),
                                item.only("LastModified").text()))
                        .toList(),
                list.only("IsTruncated").text().equals("true"));
    }
}
