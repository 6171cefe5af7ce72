package flare.object.write;

import flare.model.CiphertextSize;
import flare.model.Salt;
import flare.object.crypto.CipherFlows;
import flare.object.crypto.FrameCipher;
import flare.object.crypto.SecretKey256;
import java.security.SecureRandom;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * How one attempt to store bytes encrypts them. The salt is drawn here and nowhere else, one for each attempt: that is why no nonce
 * is used twice with one key ({@link FrameCipher}).
 */
record UploadEncryption(FrameCipher cipher, Salt salt) {

    private static final SecureRandom RANDOM = new SecureRandom();

    static UploadEncryption begin(SecretKey256 key) {
        Salt salt = Salt.random(RANDOM);
        return new UploadEncryption(key.pieces(salt), salt);
    }

    /** Plain bytes of each chunk but the last, so that chunks are as long as any: borders of pieces are borders of chunks. */
    static int plainBytes(int chunkBytes) {
        return chunkBytes / CiphertextSize.FRAME_BYTES * CiphertextSize.PLAIN_FRAME_BYTES;
    }

    Source<ByteString, NotUsed> chunk(int ordinal, int chunkBytes, Source<ByteString, NotUsed> plain) {
        return plain.via(CipherFlows.sealing(cipher, (long) ordinal * (chunkBytes / CiphertextSize.FRAME_BYTES)));
    }

    ByteString whole(ByteString plain) {
        return CipherFlows.seal(cipher, plain);
    }
}
