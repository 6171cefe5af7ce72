package flare.console;

import flare.console.ZipWriter.Piece;
import flare.model.PercentCode;
import flare.s3.ObjectWalk;
import flare.s3.ObjectWalk.Item;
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
 * {@code GET /console/zip?bucket=…&prefix=…}: all objects of a folder as one archive, made while it is sent. What goes wrong on the way
 * cuts it off, so that nobody takes a part for the whole. Each {@code &name=…} selects one object or subfolder instead, relative to the prefix.
 */
final class ZipRoute {

    /** Their names are kept until the end. */
    static final int MAX_OBJECTS = 100_000;

    private static final int OK = 200;

    private final ObjectWalk walk;
    private final String prefix;

    private ZipRoute(ObjectWalk walk, String prefix) {
        this.walk = walk;
        this.prefix = prefix;
    }

    static CompletionStage<HttpResponse> answer(ConsoleRequest request, ObjectWalk walk) {
        String prefix = request.parameter("prefix");
        List<String> selected = request.target().query().stream()
                .filter(parameter -> parameter.name().equals("name"))
                .map(parameter -> prefix + parameter.value())
                .distinct()
                .toList();
        // The first listing also checks the bucket and the permission, while an error status can still be sent.
        return walk.list(prefix, "").thenApply(first -> {
            if (first.items().isEmpty()) {
                throw new RefusedException(404, "there are no objects here");
            }
            ZipRoute route = new ZipRoute(walk, prefix);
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

    /** Lists a selected folder, or finds a selected object. An object that is gone is kept, so that the archive reports it as missing. */
    private Source<Item, NotUsed> select(String key) {
        return Source.completionStage(walk.list(key, ""))
                .flatMapConcat(page -> key.endsWith("/")
                        ? listing(key, page)
                        : Source.single(page.items().stream()
                                .filter(item -> item.key().equals(key))
                                .findFirst()
                                .orElseGet(() -> new Item(key, 0, Instant.EPOCH.toString()))));
    }

    private Source<Item, NotUsed> listing(String folder, ObjectWalk.Page first) {
        return Source.from(first.items()).concat(first.more() ? after(folder, last(first)) : Source.empty());
    }

    private Source<ByteString, NotUsed> archive(Source<Item, NotUsed> items) {
        return items.zipWithIndex()
                .takeWhile(item -> item.second() <= MAX_OBJECTS)
                .flatMapConcat(item -> item.second() < MAX_OBJECTS ? pieces(item.first()) : rest(item.first()))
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
                                : walk.list(folder, from.get())
                                        .thenApply(page -> Optional.of(Pair.create(
                                                page.more() ? Optional.of(last(page)) : Optional.empty(),
                                                page.items()))))
                .mapConcat(items -> items);
    }

    private static String last(ObjectWalk.Page page) {
        return page.items().get(page.items().size() - 1).key();
    }

    private Source<Piece, NotUsed> pieces(Item item) {
        return Source.completionStage(walk.get(item.key()).thenCompose(response -> pieces(item, response)))
                .flatMapConcat(pieces -> pieces);
    }

    /** One that was deleted meanwhile, or may not be read, is no reason to withhold the others. */
    private CompletionStage<Source<Piece, NotUsed>> pieces(Item item, HttpResponse response) {
        if (response.status().intValue() != OK) {
            return walk.reason(response).thenApply(reason -> Source.single(new Piece.Missing(item.key(), reason)));
        }
        Source<Piece, NotUsed> begin = Source.single(new Piece.Begin(item.key(), item.modified()));
        return CompletableFuture.completedStage(
                begin.concat(response.entity().getDataBytes().map(Piece.Bytes::new)));
    }

    private static Source<Piece, NotUsed> rest(Item first) {
        return Source.single(new Piece.Missing(
                first.key(), "this and all behind it: an archive has at most " + MAX_OBJECTS + " objects"));
    }
}
