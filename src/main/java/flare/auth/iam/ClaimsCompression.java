package flare.auth.iam;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Compresses the claims of session tokens. Every request parses and hashes its token, so a shorter token makes requests
 * faster as well as presigned URLs shorter.
 */
final class ClaimsCompression {

    /** Exceeds the size of the largest claims, and limits the work for a token that has not been verified yet. */
    private static final int MAX_BYTES = SessionRequest.MAX_POLICY_BYTES + 1024;

    /** Text that is common in session policies. It is part of the token format, so a change needs a new version. */
    private static final byte[] DICTIONARY = """
            "s3:AbortMultipartUpload","s3:ListMultipartUploadParts","s3:GetBucketLocation","s3:ListBucket",\
            "s3:PutObject","s3:DeleteObject","s3:GetObject","s3:GetObjectVersion"],"Sid":"\
            "Condition":{"StringLike":{"s3:prefix":"\
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:*"],"Resource":["arn:aws:s3:::\
            """.getBytes(StandardCharsets.US_ASCII);

    private ClaimsCompression() {}

    static byte[] compress(byte[] claims) {
        Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
        try {
            deflater.setDictionary(DICTIONARY);
            deflater.setInput(claims);
            deflater.finish();
            byte[] compressed = new byte[MAX_BYTES];
            int length = deflater.deflate(compressed);
            if (!deflater.finished()) {
                throw new IllegalStateException("Claims of " + claims.length + " bytes do not fit into a token");
            }
            return Arrays.copyOf(compressed, length);
        } finally {
            deflater.end();
        }
    }

    /** Returns empty if the data is invalid or expands beyond the size of the largest claims. */
    static Optional<byte[]> decompress(byte[] compressed) {
        Inflater inflater = new Inflater(true);
        try {
            inflater.setDictionary(DICTIONARY);
            // Without the zlib header, Inflater requires one extra byte of input.
            inflater.setInput(Arrays.copyOf(compressed, compressed.length + 1));
            byte[] claims = new byte[MAX_BYTES];
            int length = inflater.inflate(claims);
            return inflater.finished() ? Optional.of(Arrays.copyOf(claims, length)) : Optional.empty();
        } catch (DataFormatException invalid) {
            return Optional.empty();
        } finally {
            inflater.end();
        }
    }
}
