package flare.sync.replication.transfer;

import flare.metadata.Query.ObjectParts;
import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectPart;
import flare.model.change.OpenItem;
import flare.model.encryption.ServerEncryption;
import flare.model.encryption.WrappedKey;
import flare.object.ObjectService;
import flare.sync.client.ByteStream;
import flare.sync.copy.Content;
import flare.sync.copy.TagsAndLock;
import flare.sync.copy.Version;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A version of this cluster, opened for sending. Each range is read completely before it is passed on, so a slow target
 * holds neither a read pin nor any of the memory budget that client requests need.
 */
final class LocalContent implements Content {

    private static final int RANGE_BYTES = 1024 * 1024;
    private static final int PARTS_PAGE = 1000;
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

    private final LocalStore store;
    private final ObjectService.VersionRef reference;
    private final ObjectInfo info;

    LocalContent(LocalStore store, ObjectService.VersionRef reference, ObjectInfo info) {
        if (info.extras()
                .encryption()
                .filter(key -> key.mode() == WrappedKey.Mode.SSE_C)
                .isPresent()) {
            throw new FlareException(Fault.INVALID_REQUEST, OpenItem.CUSTOMER_ENCRYPTED);
        }
        this.store = store;
        this.reference = reference;
        this.info = info;
    }

    static Version describe(ObjectInfo info) {
        return new Version(
                info.versionId().toString(),
                info.mark().deleteMarker() ? Version.Kind.DELETE_MARKER : Version.Kind.OBJECT,
                info.size(),
                info.etag(),
                info.lastModified().toEpochMilli(),
                tagsAndLock(info),
                info.orderMillis());
    }

    static TagsAndLock tagsAndLock(ObjectInfo info) {
        return new TagsAndLock(info.extras().tags(), info.extras().lock());
    }

    static Map<String, String> headers(ObjectInfo info) {
        Map<String, String> headers = new HashMap<>(info.attributes().headers());
        info.attributes().contentType().ifPresent(type -> headers.put("content-type", type));
        info.attributes().userMetadata().forEach((name, value) -> headers.put("x-amz-meta-" + name, value));
        return headers;
    }

    @Override
    public Content.Properties properties() {
        return new Content.Properties(
                headers(info),
                tagsAndLock(info),
                info.extras().encryption().map(key -> new ServerEncryption(key.kms())),
                info.extras().checksum());
    }

    @Override
    public List<Long> readPartSizes(int parts) {
        List<Long> sizes = new ArrayList<>();
        int after = 0;
        ObjectParts page;
        do {
            page = store.metadata().await(store.objects().parts(reference, after, PARTS_PAGE));
            for (ObjectPart part : page.parts()) {
                sizes.add(part.size());
                after = part.number();
            }
        } while (page.truncated());
        return sizes.size() == parts ? sizes : List.of();
    }

    @Override
    public ByteStream read(long offset, long length) {
        return new ByteStream() {
            private long position = offset;
            private Iterator<ByteBuffer> buffers = Collections.emptyIterator();

            @Override
            public @Nullable ByteBuffer next() {
                if (!buffers.hasNext() && position < offset + length) {
                    ByteRange range = new ByteRange(position, Math.min(RANGE_BYTES, offset + length - position));
                    buffers = readRange(range).getByteBuffers().iterator();
                    position = range.end();
                }
                return buffers.hasNext() ? buffers.next() : null;
            }
        };
    }

    private ByteString readRange(ByteRange range) {
        CompletionStage<ByteString> bytes = store.objects()
                .get(reference, found -> {
                    if (!found.etag().equals(info.etag())
                            || !found.lastModified().equals(info.lastModified())) {
                        throw new FlareException(
                                Fault.PRECONDITION_FAILED, "The version was replaced while it was read");
                    }
                    return range.length() == info.size() ? Optional.empty() : Optional.of(range);
                })
                .thenCompose(read -> read.buffered()
                        .map(CompletableFuture::completedStage)
                        .orElseGet(() -> collect(read.bytes(), READ_TIMEOUT, store.system())));
        return store.metadata().await(bytes, READ_TIMEOUT);
    }

    /** Reads the whole stream. The timeout cancels the stream, which releases its read pin and its memory. */
    static CompletionStage<ByteString> collect(Source<ByteString, ?> bytes, Duration timeout, ActorSystem<?> system) {
        return bytes.completionTimeout(timeout).runFold(ByteString.emptyByteString(), ByteString::concat, system);
    }

    @Override
    public void close() {}
}
