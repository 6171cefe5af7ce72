package flare.object.crypto;

import flare.model.ByteRange;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Iterator;
import javax.crypto.Cipher;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts a sequence of {@link EncryptedRange}s from the whole frames that cover them. It returns no byte before that
 * byte's frame has been authenticated. Not thread-safe.
 */
final class Decryptor {

    private final Iterator<EncryptedRange> runs;
    private final Cipher cipher = FrameCipher.cipher();
    private @Nullable EncryptedRange run;
    private ByteRange left = new ByteRange(0, 1);
    private ByteString gathered = ByteString.emptyByteString();

    Decryptor(Iterator<EncryptedRange> runs) {
        this.runs = runs;
        next();
    }

    private void next() {
        run = runs.hasNext() ? runs.next() : null;
        if (run != null) {
            left = run.pieces();
        }
    }

    /** Returns the requested plaintext of all frames that are now complete, possibly none. Throws DATA_DAMAGED. */
    ByteString open(ByteString sealed) {
        gathered = gathered.isEmpty() ? sealed : gathered.concat(sealed);
        ByteString opened = ByteString.emptyByteString();
        if (run != null && gathered.size() >= pieceBytes()) {
            // Decrypt all complete frames straight from the input array into one output array.
            byte[] pieces = gathered.toArrayUnsafe();
            byte[] plain = new byte[pieces.length];
            int from = 0;
            while (run != null && pieces.length - from >= pieceBytes()) {
                int length = pieceBytes();
                opened = opened.concat(piece(run, pieces, from, length, plain));
                from += length;
            }
            gathered = ByteString.fromArrayUnsafe(pieces, from, pieces.length - from);
        }
        if (run == null && !gathered.isEmpty()) {
            throw damaged("received more bytes than requested", null);
        }
        return opened;
    }

    private int pieceBytes() {
        return (int) Math.min(CiphertextSize.FRAME_BYTES, left.length());
    }

    /** Decrypts the frame at {@code from} to the same offset of {@code plain}, and advances to the next frame. */
    private ByteString piece(EncryptedRange of, byte[] pieces, int from, int length, byte[] plain) {
        long number = left.offset() / CiphertextSize.FRAME_BYTES;
        int plainBytes;
        try {
            plainBytes = of.cipher().open(cipher, number, pieces, from, length, plain);
        } catch (FrameCipher.WrongPieceException e) {
            throw damaged(e.getMessage(), e);
        }
        long start = number * CiphertextSize.PLAIN_FRAME_BYTES;
        int wantedFrom = (int) Math.max(0, of.wanted().offset() - start);
        int wantedUntil = (int) Math.min(plainBytes, of.wanted().end() - start);
        if (length == left.length()) {
            next();
        } else {
            left = new ByteRange(left.offset() + length, left.length() - length);
        }
        return ByteString.fromArrayUnsafe(plain, from + wantedFrom, wantedUntil - wantedFrom);
    }

    /** Throws {@link FlareException} with DATA_DAMAGED if bytes are missing. */
    void finish() {
        if (run != null) {
            throw damaged("the data is truncated", null);
        }
    }

    private static FlareException damaged(@Nullable String what, @Nullable Throwable cause) {
        return new FlareException(Fault.DATA_DAMAGED, "Cannot decrypt the object's data: " + what, cause);
    }
}
