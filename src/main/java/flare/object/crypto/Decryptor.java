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
 * Decrypts runs of bytes that come one behind the other, each as the whole pieces that hold it, and gives what is wanted of them. No
 * byte is given before its piece has proved to be what was encrypted. For one thread.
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

    /** Throws {@link FlareException} with DATA_DAMAGED. May answer nothing: a piece is opened when all of it is there. */
    ByteString open(ByteString sealed) {
        gathered = gathered.isEmpty() ? sealed : gathered.concat(sealed);
        ByteString opened = ByteString.emptyByteString();
        if (run != null && gathered.size() >= pieceBytes()) {
            // Whole pieces that came in one array are opened where they lie, into one array for all.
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
            throw damaged("more bytes came than were asked for", null);
        }
        return opened;
    }

    private int pieceBytes() {
        return (int) Math.min(CiphertextSize.FRAME_BYTES, left.length());
    }

    /** Opens what lies at {@code from} into the same place of {@code plain}, and goes on to the next piece. */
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
            throw damaged("the end is missing", null);
        }
    }

    private static FlareException damaged(@Nullable String what, @Nullable Throwable cause) {
        return new FlareException(Fault.DATA_DAMAGED, "encrypted bytes can't be opened: " + what, cause);
    }
}
