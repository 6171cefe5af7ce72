package flare.sync.backup.files;

import flare.auth.sigv4.Payload;
import flare.model.FlareException;
import flare.sync.client.ByteStream;
import flare.sync.client.RemoteException;
import flare.sync.client.RemoteRequest;
import flare.sync.client.S3Client;
import flare.sync.copy.InvalidListingException;
import flare.sync.copy.ListingPage;
import flare.util.Hashes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A prefix in a bucket of an S3 store. It needs only PUT, GET, DELETE and ListObjectsV2. */
record BucketDestination(S3Client client, String bucket, String prefix) implements Destination {

    private static final int PIECE_BYTES = 256 * 1024;

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        // The store verifies the MD5, and a bucket with object lock requires it.
        MessageDigest md5 = Hashes.md5();
        md5.update(content.duplicate());
        RemoteRequest request = request("PUT", name).contentMd5(HexFormat.of().formatHex(md5.digest()));
        call(() -> client.retries().call(() -> {
            ByteBuffer rest = content.duplicate();
            return client.upload(request, Payload.UNSIGNED, () -> nextPiece(rest), content.remaining());
        }));
    }

    private static @Nullable ByteBuffer nextPiece(ByteBuffer rest) {
        ByteBuffer piece = rest.slice(rest.position(), Math.min(PIECE_BYTES, rest.remaining()));
        rest.position(rest.position() + piece.remaining());
        return piece.hasRemaining() ? piece : null;
    }

    @Override
    public Optional<InputStream> open(String name) throws IOException {
        // Only a request without a stream learns the bucket's region.
        if (name.equals(Repository.MARKER)) {
            list(Repository.BACKUPS, (_, _) -> {});
        }
        try {
            return Optional.of(new Body(client.retries()
                    .call(() -> client.download(request("GET", name)))
                    .body()));
        } catch (RemoteException e) {
            if (e.code().equals("NoSuchKey")) {
                return Optional.empty();
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        Map<String, String> next = Map.of();
        do {
            RemoteRequest request = RemoteRequest.bucket("GET", bucket)
                    .parameter("list-type", "2")
                    .parameter("prefix", prefix + directory);
            for (Map.Entry<String, String> marker : next.entrySet()) {
                request = request.parameter(marker.getKey(), marker.getValue());
            }
            RemoteRequest complete = request;
            ListingPage page =
                    call(() -> ListingPage.parse(client.send(complete).xml(ListingPage.OBJECTS_ROOT)));
            page.entries()
                    .forEach(entry -> visitor.accept(
                            entry.key().substring(prefix.length()),
                            entry.version().size()));
            next = page.next();
        } while (!next.isEmpty());
    }

    @Override
    public void delete(String name) throws IOException {
        call(() -> client.send(request("DELETE", name)));
    }

    private RemoteRequest request(String method, String name) {
        return RemoteRequest.object(method, bucket, prefix + name);
    }

    private static <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (RemoteException | InvalidListingException | FlareException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static final class Body extends InputStream {

        private final ByteStream buffers;
        private @Nullable ByteBuffer current = ByteBuffer.allocate(0);

        Body(ByteStream buffers) {
            this.buffers = buffers;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            while (current != null && !current.hasRemaining()) {
                current = call(() -> Optional.ofNullable(buffers.next())).orElse(null);
            }
            if (current == null) {
                return length == 0 ? 0 : -1;
            }
            int count = Math.min(length, current.remaining());
            current.get(into, offset, count);
            return count;
        }

        @Override
        public void close() {
            buffers.close();
        }
    }
}
