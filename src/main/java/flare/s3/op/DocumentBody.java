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
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Reads an XML or JSON request body into memory, up to {@code flare.http.max-document} bytes. */
final class DocumentBody {

    private DocumentBody() {}

    /** Reads the body and verifies its checksums. Fails with ENTITY_TOO_LARGE, BAD_DIGEST or INVALID_DIGEST. */
    static CompletionStage<byte[]> read(AuthorizedRequest request, HttpSettings limits, Materializer materializer) {
        Headers headers = request.head().headers();
        BodyChecks checks = ChecksumHeaders.of(headers, request.content(), Optional.empty());
        Optional<byte[]> md5 = ObjectHeaders.contentMd5(headers);
        return readAll(request, limits, materializer).thenApply(bytes -> {
            checks.verified(bytes);
            byte[] document = bytes.toArray();
            if (md5.isPresent() && !MessageDigest.isEqual(md5.get(), md5(document))) {
                throw new FlareException(Fault.BAD_DIGEST, "The Content-MD5 header does not match the request body")
                        .with("ExpectedDigest", Base64.getEncoder().encodeToString(md5.get()))
                        .with("CalculatedDigest", Base64.getEncoder().encodeToString(md5(document)));
            }
            return document;
        });
    }

    /** Reads the body of a request whose checksum headers describe the object instead. Fails with ENTITY_TOO_LARGE. */
    static CompletionStage<byte[]> readUnverified(
            AuthorizedRequest request, HttpSettings limits, Materializer materializer) {
        return readAll(request, limits, materializer).thenApply(ByteString::toArray);
    }

    private static CompletionStage<ByteString> readAll(
            AuthorizedRequest request, HttpSettings limits, Materializer materializer) {
        long maxBytes = limits.maxDocument().bytes();
        if (request.content().length().orElse(0L) > maxBytes) {
            throw RequestBody.tooLarge(request.content().length().get(), maxBytes);
        }
        return request.content()
                .bytes()
                .statefulMap(
                        () -> new long[1],
                        (seen, piece) -> {
                            seen[0] += piece.size();
                            if (seen[0] > maxBytes) {
                                throw RequestBody.tooLarge(seen[0], maxBytes);
                            }
                            return Pair.create(seen, piece);
                        },
                        seen -> Optional.empty())
                .runFold(ByteString.emptyByteString(), ByteString::concat, materializer);
    }

    /** Returns true if the request declares a checksum of its body. Throws if the checksum is malformed. */
    static boolean hasChecksum(AuthorizedRequest request) {
        Headers headers = request.head().headers();
        return ObjectHeaders.contentMd5(headers).isPresent() || ChecksumHeaders.hasChecksum(headers, request.content());
    }

    private static byte[] md5(byte[] document) {
        try {
            return MessageDigest.getInstance("MD5").digest(document);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("MD5 is not available in this JDK", e);
        }
    }
}
