package flare.sync.copy;

import flare.model.Checksum;
import flare.sync.client.ByteStream;
import flare.sync.client.RemoteException;
import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Copies one version, and verifies its bytes before the target commits it. The target verifies the source's checksum,
 * if there is one. Otherwise, the bytes are compared with the ETag, if the ETag has the form of an MD5 hash.
 *
 * <p>The target computes that hash anyway, so this class hashes the bytes itself only after the first mismatch.
 *
 * <p>Some stores have ETags that only look like hashes. After a mismatch, the version is therefore read again. It is
 * accepted if the second read matches the ETag. It is accepted and reported if both reads return the same bytes.
 */
final class VersionCopier {

    private static final Pattern MD5_ETAG = Pattern.compile("[0-9a-fA-F]{32}(-[0-9]+)?");

    private final Source source;
    private final Sink sink;
    private final Mirror.Limits limits;
    private final Mirror.Listener listener;

    private volatile boolean hasSeenMismatch;

    /** True once the target has returned the MD5 hash of a part as its ETag. It can be configured not to. */
    private volatile boolean partEtagsAreHashes;

    VersionCopier(Source source, Sink sink, Mirror.Limits limits, Mirror.Listener listener) {
        this.source = source;
        this.sink = sink;
        this.limits = limits;
        this.listener = listener;
    }

    void copy(String key, Step.Copy step) {
        Version version = step.version();
        Sink.Write write = new Sink.Write(key, version, step.orderMillis());
        List<String> alterations = new ArrayList<>();
        if (version.isMarker()) {
            sink.putMarker(write);
        } else {
            alterations.addAll(copyVerified(write));
        }
        report(key, version, alterations);
    }

    /** Reports the alterations that {@link #copy} would make, except those that only the data can reveal. */
    void predict(String key, Step.Copy step) {
        Version version = step.version();
        Sink.Write write = new Sink.Write(key, version, step.orderMillis());
        List<String> alterations = new ArrayList<>();
        if (!version.isMarker()) {
            alterations.addAll(limits.retries().call(() -> new Attempt(write, Expectation.of(version)).predict()));
        }
        report(key, version, alterations);
    }

    private void report(String key, Version version, List<String> alterations) {
        if (!version.replicaId().equals(version.id())) {
            alterations.add("Flare cannot store this version id. The new id is " + version.replicaId());
        }
        alterations.forEach(message -> listener.found(Finding.of(Finding.Kind.ALTERED, key, version, message)));
    }

    /** Reads the version from both sides, and reports differences in its data and headers. */
    void compare(String key, Step.CompareBytes step) {
        Fingerprint original = fingerprint(source, key, step.version());
        Fingerprint copy = fingerprint(sink.reader(), key, step.replica());
        if (!original.md5().equals(copy.md5())) {
            String message = "Its data differs from the source's. Delete it in Flare, and repeat the import";
            listener.found(Finding.of(Finding.Kind.DATA_DIFFERS, key, step.version(), message));
        }
        Set<String> names = HeaderChanges.findDiffering(original.headers(), copy.headers());
        if (!names.isEmpty()) {
            listener.found(Finding.of(
                    Finding.Kind.ALTERED,
                    key,
                    step.version(),
                    "These headers differ from the source's: " + String.join(", ", names)));
        }
    }

    /** Reports replaced metadata. Flare cannot change the metadata of a stored version. */
    void compare(String key, Step.CompareMetadata step) {
        Set<String> names = HeaderChanges.findDiffering(
                readHeaders(source, key, step.version()), readHeaders(sink.reader(), key, step.replica()));
        if (!names.isEmpty()) {
            String message = "Its metadata was replaced at the source (" + String.join(", ", names)
                    + "). Delete the key's versions in Flare, and repeat the import";
            listener.found(Finding.of(Finding.Kind.NOT_COPYABLE, key, step.version(), message));
        }
    }

    private Map<String, String> readHeaders(Source side, String key, Version version) {
        return limits.retries().call(() -> {
            try (Content content = side.inspect(key, version)) {
                return content.properties().headers();
            }
        });
    }

    private record Fingerprint(String md5, Map<String, String> headers) {}

    @SuppressWarnings("ReferenceEquality") // The two sides are compared by identity.
    private Fingerprint fingerprint(Source side, String key, Version version) {
        return limits.retries().call(() -> {
            MessageDigest digest = Hashes.md5();
            try (Content content = side.open(key, version);
                    ByteStream bytes = content.read(0, version.size())) {
                for (ByteBuffer buffer = bytes.next(); buffer != null; buffer = bytes.next()) {
                    if (side == source) {
                        account(buffer);
                    }
                    digest.update(buffer);
                }
                return new Fingerprint(
                        HexFormat.of().formatHex(digest.digest()),
                        content.properties().headers());
            }
        });
    }

    private void account(ByteBuffer buffer) {
        limits.rate().acquire(buffer.remaining());
        listener.transferred(buffer.remaining());
    }

    /** Returns the descriptions of the properties that were not preserved. */
    private List<String> copyVerified(Sink.Write write) {
        Expectation expectation = Expectation.of(write.version());
        while (true) {
            Attempt attempt = new Attempt(write, expectation);
            try {
                return attempt.run();
            } catch (EtagMismatchException e) {
                hasSeenMismatch = true;
                if (attempt.usedTargetHash) {
                    continue;
                }
                if (expectation.isSecondRead()) {
                    throw new RemoteException(200, "", "The source returns different data each time it is read");
                }
                expectation = new Expectation(e.actual, expectation.usesChecksum(), true);
            } catch (RemoteException e) {
                if (!e.code().equals("BadDigest") || !(attempt.sentChecksum || attempt.usedTargetHash)) {
                    throw e;
                }
                hasSeenMismatch = true;
                boolean usesChecksum = expectation.usesChecksum() && !attempt.sentChecksum;
                expectation = new Expectation(expectation.etag(), usesChecksum, expectation.isSecondRead());
            }
        }
    }

    /**
     * The checks of one attempt.
     *
     * @param usesChecksum false after the target has found that the data does not match the source's checksum
     * @param isSecondRead true if {@code etag} was computed from an earlier read
     */
    private record Expectation(String etag, boolean usesChecksum, boolean isSecondRead) {

        static Expectation of(Version version) {
            return new Expectation(version.etag().toLowerCase(Locale.ROOT), true, false);
        }
    }

    private static final class EtagMismatchException extends RuntimeException {

        private final String actual;

        EtagMismatchException(String actual) {
            super("The data has the ETag " + actual);
            this.actual = actual;
        }
    }

    /** A multipart version that is open and still has to be uploaded. */
    private record Multipart(Content content, PartLayout layout) {}

    private final class Attempt {

        private final Sink.Write write;
        private final Version version;
        private final Expectation expectation;
        private final List<String> alterations = new ArrayList<>();
        private long transferredBytes;
        private final boolean mayUseTargetHash = !hasSeenMismatch;
        private boolean usedTargetHash;
        private boolean sentChecksum;
        private boolean contradictsEtag;

        Attempt(Sink.Write write, Expectation expectation) {
            this.write = write;
            this.version = write.version();
            this.expectation = expectation;
        }

        List<String> run() {
            try {
                limits.retries().call(this::putOrOpenParts).ifPresent(this::putParts);
            } catch (RuntimeException e) {
                rewindTo(0);
                throw e;
            }
            if (contradictsEtag) {
                alterations.add("Its ETag is not the MD5 hash of its data. Two reads returned the same data");
            }
            return alterations;
        }

        List<String> predict() {
            try (Content content = source.inspect(write.key(), version)) {
                PartLayout layout = PartLayout.of(version, content);
                HeaderChanges.checkSize(storable(content, layout).headers()).ifPresent(alterations::add);
                if (!layout.isOriginal()) {
                    alterations.add("It keeps its ETag, but may be stored in other parts than at the source");
                }
                return alterations;
            }
        }

        /** Copies a version that fits in one request. The parts of other versions are retried individually. */
        private Optional<Multipart> putOrOpenParts() {
            rewindTo(0);
            alterations.clear();
            try (Content content = source.open(write.key(), version)) {
                PartLayout layout = PartLayout.of(version, content);
                if (!layout.sizes().isEmpty()) {
                    return Optional.of(new Multipart(content, layout));
                }
                Content.Properties properties = storable(content, layout);
                usedTargetHash = checksEtag(properties)
                        && mayUseTargetHash
                        && !expectation.etag().contains("-");
                Consumer<byte[]> check = checksEtag(properties) && !usedTargetHash
                        ? md5 -> requireEtag(HexFormat.of().formatHex(md5))
                        : null;
                try (ByteStream bytes = new MeteredStream(content.read(0, version.size()), check)) {
                    sink.put(
                            write,
                            properties,
                            bytes,
                            Optional.of(expectation.etag()).filter(any -> usedTargetHash));
                }
                return Optional.empty();
            }
        }

        private void putParts(Multipart multipart) {
            PartLayout layout = multipart.layout();
            Content.Properties properties = storable(multipart.content(), layout);
            Sink.Upload upload = sink.startUpload(write, properties);
            try {
                MessageDigest partHashes = Hashes.md5();
                long offset = 0;
                for (int i = 0; i < layout.sizes().size(); i++) {
                    long length = layout.sizes().get(i);
                    partHashes.update(putPart(multipart.content(), upload, new Part(i + 1, offset, length)));
                    offset += length;
                }
                String etag = HexFormat.of().formatHex(partHashes.digest()) + "-"
                        + layout.sizes().size();
                if (layout.isOriginal() && checksEtag(properties)) {
                    requireEtag(etag);
                } else if (!layout.isOriginal() && !etag.equals(expectation.etag())) {
                    alterations.add("It keeps its ETag, but is stored in other parts than at the source");
                }
                upload.complete();
            } catch (RuntimeException e) {
                abort(upload, e);
                throw e;
            }
        }

        private record Part(int number, long offset, long length) {}

        /** Returns the MD5 hash of the part. */
        private byte[] putPart(Content content, Sink.Upload upload, Part part) {
            return limits.retries().call(() -> {
                rewindTo(part.offset());
                List<byte[]> hash = new ArrayList<>();
                Consumer<byte[]> onHash = mayUseTargetHash && partEtagsAreHashes ? null : hash::add;
                String etag;
                try (ByteStream bytes = new MeteredStream(content.read(part.offset(), part.length()), onHash)) {
                    etag = upload.putPart(part.number(), bytes, part.length());
                }
                if (onHash != null) {
                    partEtagsAreHashes = etag.equals(HexFormat.of().formatHex(hash.get(0)));
                    return hash.get(0);
                }
                usedTargetHash = true;
                if (!MD5_ETAG.matcher(etag).matches() || etag.contains("-")) {
                    throw new EtagMismatchException(etag);
                }
                return HexFormat.of().parseHex(etag);
            });
        }

        /** An upload that cannot be aborted is left to the target's expiry of uploads. */
        private void abort(Sink.Upload upload, RuntimeException cause) {
            try {
                upload.abort();
            } catch (RuntimeException e) {
                cause.addSuppressed(e);
            }
        }

        /** Returns the properties without those that the target cannot store, and records each alteration. */
        private Content.Properties storable(Content content, PartLayout layout) {
            Content.Properties original = content.properties();
            Map<String, String> headers = HeaderChanges.toStorable(content, alterations);
            Optional<Checksum> checksum =
                    original.checksum().filter(stored -> expectation.usesChecksum() && layout.preserves(stored));
            if (checksum.isEmpty() && original.checksum().isPresent()) {
                alterations.add("Its checksum was left out, because it does not match the data or the parts");
            }
            sentChecksum = checksum.isPresent();
            return new Content.Properties(headers, original.tagsAndLock(), original.encryption(), checksum);
        }

        private boolean checksEtag(Content.Properties properties) {
            return properties.checksum().isEmpty()
                    && !properties.usesKeyService()
                    && MD5_ETAG.matcher(expectation.etag()).matches();
        }

        private void requireEtag(String actual) {
            contradictsEtag = !actual.equalsIgnoreCase(version.etag());
            if (contradictsEtag && !actual.equals(expectation.etag())) {
                throw new EtagMismatchException(actual);
            }
        }

        private void rewindTo(long offset) {
            listener.transferred(offset - transferredBytes);
            transferredBytes = offset;
        }

        /** Applies the rate limit, reports progress, and passes the MD5 hash to a callback before the stream ends. */
        private final class MeteredStream implements ByteStream {

            private final ByteStream bytes;
            private final @Nullable Consumer<byte[]> onHash;
            private final MessageDigest md5 = Hashes.md5();

            MeteredStream(ByteStream bytes, @Nullable Consumer<byte[]> onHash) {
                this.bytes = bytes;
                this.onHash = onHash;
            }

            @Override
            public @Nullable ByteBuffer next() {
                ByteBuffer buffer = bytes.next();
                if (buffer != null) {
                    transferredBytes += buffer.remaining();
                    account(buffer);
                }
                if (onHash != null && buffer != null) {
                    md5.update(buffer.duplicate());
                } else if (onHash != null) {
                    onHash.accept(md5.digest());
                }
                return buffer;
            }

            @Override
            public void close() {
                bytes.close();
            }
        }
    }
}
