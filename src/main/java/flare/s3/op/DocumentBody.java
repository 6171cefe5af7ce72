package flare.s3.op;

import flare.config.HttpSettings;
import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BodyChecks;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.ChecksumHeaders;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.RequestBody;
import flare.util.Hashes;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Reads an XML or JSON request body into memory, up to {@code flare.http.max-document} bytes. */
public final class DocumentBody {

    private final long maxBytes;
    private final Materializer materializer;

    public DocumentBody(HttpSettings limits, Materializer materializer) {
        this.maxBytes = limits.maxDocument().bytes();
        this.materializer = materializer;
    }

    /** Reads the body and verifies its checksums. Fails with ENTITY_TOO_LARGE, BAD_DIGEST or INVALID_DIGEST. */
    CompletionStage<byte[]> read(AuthorizedRequest request) {
        Headers headers = request.head().headers();
        BodyChecks checks = ChecksumHeaders.of(headers, request.content(), Optional.empty());
        Optional<byte[]> md5 = ObjectHeaders.contentMd5(headers);
        return readAll(request).thenApply(bytes -> {
            checks.verify(bytes);
            byte[] document = bytes.toArray();
            if (md5.isPresent() && !MessageDigest.isEqual(md5.get(), md5(document))) {
                throw new FlareException(Fault.BAD_DIGEST, "The Content-MD5 header does not match the request body")
                        .with("ExpectedDigest", Base64.getEncoder().encodeToString(md5.get()))
                        .with("CalculatedDigest", Base64.getEncoder().encodeToString(md5(document)));
            }
            return document;
        });
    }

    /**
     * Reads the body without verifying checksums. Used for requests whose checksum headers describe the object instead
     * of the body. Fails with ENTITY_TOO_LARGE if the body exceeds the size limit.
     */
    CompletionStage<byte[]> readUnverified(AuthorizedRequest request) {
        return readAll(request).thenApply(ByteString::toArray);
    }

    private CompletionStage<ByteString> readAll(AuthorizedRequest request) {

        RequestBody.requireAtMost(request.content().length().orElse(0L), maxBytes);
        return request.content().bytes().runFold(ByteString.emptyByteString(), this::append, materializer);
    }

    private ByteString append(ByteString received, ByteString piece) {
        RequestBody.requireAtMost((long) received.size() + piece.size(), maxBytes);
        return received.concat(piece);
    }

    static boolean hasChecksum(AuthorizedRequest request) {
        Headers headers = request.head().headers();
        return ObjectHeaders.contentMd5(headers).isPresent() || ChecksumHeaders.hasChecksum(headers, request.content());
    }

    private static byte[] md5(byte[] document) {
        return Hashes.md5().digest(document);
    }
}
