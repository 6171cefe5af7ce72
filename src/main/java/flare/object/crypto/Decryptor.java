package flare.object.crypto;

import flare.model.ByteRange;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.memory.BufferPool;
import java.nio.ByteBuffer;
import java.util.Iterator;
import javax.crypto.Cipher;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts a sequence of {@link EncryptedRange}s. The input is the whole frames that cover those ranges. Each frame is
 * authenticated before any of its plaintext is returned. Not thread-safe.
 */
final class Decryptor implements CipherFlows.Converter {

    private final Iterator<EncryptedRange> ranges;
    private final Cipher cipher = FrameCipher.cipher();
    private @Nullable EncryptedRange range;
    private ByteRange remaining = new ByteRange(0, 1);
    private ByteString pending = ByteString.emptyByteString();

    Decryptor(Iterator<EncryptedRange> ranges) {
        this.ranges = ranges;
        next();
    }

    private void next() {
        range = ranges.hasNext() ? ranges.next() : null;
        if (range != null) {
            remaining = range.frames();
        }
    }

    /** Returns the requested plaintext of all frames that are now complete. Throws DATA_DAMAGED for a bad frame. */
    @Override
    public ByteString update(ByteString ciphertext) {
        pending = pending.concat(ciphertext);
        ByteString decrypted = ByteString.emptyByteString();
        if (range != null && pending.size() >= frameBytes()) {
            // Write the plaintext contiguously, so that the output is one element that the pool can reuse.
            byte[] frames = pending.toArrayUnsafe();
            byte[] plain = BufferPool.takePadded(frames.length);
            int from = 0;
            int plainBytes = 0;
            while (range != null && frames.length - from >= frameBytes()) {
                int length = frameBytes();
                plainBytes += decryptFrame(range, ByteBuffer.wrap(frames, from, length), plain, plainBytes);
                from += length;
            }
            decrypted = BufferPool.track(plain, 0, plainBytes);
            pending = ByteString.fromArray(frames, from, frames.length - from);
            BufferPool.consumed(ciphertext);
        }
        if (range == null && !pending.isEmpty()) {
            throw damaged("received more bytes than requested", null);
        }
        return decrypted;
    }

    private int frameBytes() {
        return (int) Math.min(CiphertextSize.FRAME_BYTES, remaining.length());
    }

    /** Puts the frame's requested plaintext at {@code offset}, returns its length, and advances to the next frame. */
    private int decryptFrame(EncryptedRange current, ByteBuffer frame, byte[] plain, int offset) {
        int length = frame.remaining();
        long number = remaining.offset() / CiphertextSize.FRAME_BYTES;
        int plainBytes;
        try {
            plainBytes = current.cipher().decrypt(cipher, number, frame, plain, offset);
        } catch (FrameCipher.CorruptFrameException e) {
            throw damaged(e.getMessage(), e);
        }
        long start = number * CiphertextSize.PLAIN_FRAME_BYTES;
        int wantedFrom = (int) Math.max(0, current.wanted().offset() - start);
        int wantedUntil = (int) Math.min(plainBytes, current.wanted().end() - start);
        if (length == remaining.length()) {
            next();
        } else {
            remaining = new ByteRange(remaining.offset() + length, remaining.length() - length);
        }
        if (wantedFrom > 0) {
            System.arraycopy(plain, offset + wantedFrom, plain, offset, wantedUntil - wantedFrom);
        }
        return wantedUntil - wantedFrom;
    }

    /** Throws {@link FlareException} with DATA_DAMAGED if bytes are missing. */
    @Override
    public ByteString finish() {
        if (range != null) {
            throw damaged("the data is truncated", null);
        }
        return ByteString.emptyByteString();
    }

    private static FlareException damaged(@Nullable String reason, @Nullable Throwable cause) {
        return new FlareException(Fault.DATA_DAMAGED, "Cannot decrypt the object's data: " + reason, cause);
    }
}
