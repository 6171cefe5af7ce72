package flare.object.write;

import flare.model.BlobId;
import flare.model.ChecksumAlgorithm;
import flare.object.RunningChecksum;
import flare.object.crypto.SecretKey256;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Generates ETags. An MD5 ETag has 32 hex digits. All other ETags have 32 hex digits followed by {@code -1}, like S3's
 * ETag of a multipart object with one part, so that clients do not mistake them for an MD5.
 *
 * <p>For a blob, the 32 digits are the blob id, which is unique to the upload. Two uploads of the same bytes therefore
 * get different ETags, which HTTP allows. For an inline object, the digits are the first 128 bits of the content's
 * SHA-256.
 */
final class Etags {

    private static final String NOT_AN_MD5 = "-1";
    private static final int DIGEST_BYTES = 16;

    private Etags() {}

    static String ofMd5(byte[] md5) {
        return HexFormat.of().formatHex(md5);
    }

    /**
     * Returns a keyed hash of the MD5 for SSE-C, because the plain MD5 would leak information about the content to
     * anyone who can list the object. Uploading the same part again gives the same ETag, as clients expect.
     */
    static String ofSecret(SecretKey256 key, byte[] md5) {
        return HexFormat.of().formatHex(key.tagOf(md5), 0, DIGEST_BYTES) + NOT_AN_MD5;
    }

    static String ofBlob(BlobId blob) {
        return blob + NOT_AN_MD5;
    }

    static String ofContent(byte[] content) {
        RunningChecksum sha256 = RunningChecksum.of(ChecksumAlgorithm.SHA256);
        sha256.update(ByteBuffer.wrap(content));
        return HexFormat.of().formatHex(sha256.finish(), 0, DIGEST_BYTES) + NOT_AN_MD5;
    }
}
