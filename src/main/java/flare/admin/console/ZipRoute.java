package flare.admin.console;

import flare.admin.console.ZipWriter.Piece;
import flare.model.BucketName;
import flare.model.FlareException;
import flare.model.PercentCode;
import flare.s3.LocalClient;
import flare.s3.LocalClient.Item;
import flare.s3.S3Exception;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * {@code GET /console/zip?bucket=…&prefix=…} streams all objects of a folder as a ZIP archive. A failure aborts the
 * response, so that a partial archive is not mistaken for a complete one. Optional {@code &name=…} parameters select
 * objects or subfolders, relative to the prefix.
 */
final class ZipRoute {

    /** The maximum number of objects per archive. All entry names stay in memory until the archive is complete. */
    static final int MAX_OBJECTS = 100_000;

    private final LocalClient s3;
    private final BucketName bucket;
    private final String prefix;

    private ZipRoute(LocalClient s3, BucketName bucket, String prefix) {
        this.s3 = s3;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    static CompletionStage<HttpResponse> handle(ConsoleRequest request, LocalClient s3) {
        BucketName bucket = new BucketName(request.parameter("bucket"));
        String prefix = request.parameter("prefix");
        List<String> selected = request.target().query().stream()
                .filter(parameter -> parameter.name().equals("name"))
                .map(parameter -> prefix + parameter.value())
                .distinct()
                .toList();
        // List the first page before responding, so that a missing bucket or permission still gets an error status.
        return s3.list(bucket, prefix, "").thenApply(first -> {
            if (first.items().isEmpty()) {
                throw new ConsoleException(404, "This folder contains no objects");
            }
            ZipRoute route = new ZipRoute(s3, bucket, prefix);
            Source<Item, NotUsed> items = selected.isEmpty()
                    ? route.listing(prefix, first)
                    : Source.from(selected).flatMapConcat(route::select);
            String path = (request.parameter("bucket") + "/" + prefix).replaceFirst("/+$", "");
            String name = PercentCode.encodePath(path.substring(path.lastIndexOf('/') + 1) + ".zip");
            return HttpResponse.create()
                    .withEntity(HttpEntities.createChunked(ContentTypes.parse("application/zip"), route.archive(items)))
                    .addHeader(RawHeader.create("Content-Disposition", "attachment; filename*=UTF-8''" + name));
        });
    }

    /**
     * Lists a selected folder, or looks up a selected object. If the object no longer exists, returns a placeholder, so
     * that the archive reports the object as missing.
     */
    private Source<Item, NotUsed> select(String key) {
        return Source.completionStage(s3.list(bucket, key, ""))
                .flatMapConcat(page -> key.endsWith("/")
                        ? listing(key, page)
                        : Source.single(page.items().stream()
                                .filter(item -> item.key().equals(key))
                                .findFirst()
                                .orElseGet(() -> new Item(key, 0, Instant.EPOCH.toString(), ""))));
    }

    private Source<Item, NotUsed> listing(String folder, LocalClient.Page first) {
        return Source.from(first.items()).concat(first.truncated() ? after(folder, last(first)) : Source.empty());
    }

    private Source<ByteString, NotUsed> archive(Source<Item, NotUsed> items) {
        return items.zipWithIndex()
                .takeWhile(item -> item.second() <= MAX_OBJECTS)
                .flatMapConcat(item -> item.second() < MAX_OBJECTS ? pieces(item.first()) : limitReached(item.first()))
                .concat(Source.single(new Piece.End()))
                .statefulMap(() -> new ZipWriter(prefix), (zip, piece) -> Pair.create(zip, zip.add(piece)), zip -> {
                    zip.close();
                    return Optional.empty();
                })
                .filter(bytes -> !bytes.isEmpty());
    }

    private Source<Item, NotUsed> after(String folder, String key) {
        return Source.unfoldAsync(
                        Optional.of(key),
                        from -> from.isEmpty()
                                ? CompletableFuture.completedStage(Optional.empty())
                                : s3.list(bucket, folder, from.get())
                                        .thenApply(page -> Optional.of(Pair.create(
                                                page.truncated() ? Optional.of(last(page)) : Optional.empty(),
                                                page.items()))))
                .mapConcat(items -> items);
    }

    private static String last(LocalClient.Page page) {
        return page.items().getLast().key();
    }

    /** Streams one object. If the object cannot be opened, it is reported as missing and the archive continues. */
    private Source<Piece, NotUsed> pieces(Item item) {
        Source<Piece, NotUsed> begin = Source.single(new Piece.Begin(item.key(), item.modified()));
        CompletionStage<Source<Piece, NotUsed>> opened = s3.get(bucket, item.key())
                .thenApply(content -> begin.concat(content.map(Piece.Bytes::new)))
                .exceptionally(failure -> FlareException.unwrap(failure) instanceof S3Exception error
                        ? Source.single(new Piece.Missing(item.key(), String.valueOf(error.getMessage())))
                        : Source.failed(failure));
        return Source.completionStage(opened).flatMapConcat(pieces -> pieces);
    }

    private static Source<Piece, NotUsed> limitReached(Item first) {
        return Source.single(new Piece.Missing(
                first.key(),
                "this object and all later objects were omitted, because an archive is limited to " + MAX_OBJECTS
                        + " objects"));
    }
}
