package flare.http.tls;

import flare.util.memory.BufferPool;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.pekko.util.ByteString;

/** Wraps a connection's {@link SSLEngine} with the buffers, handshake and close handling for {@link TlsStage}. */
final class TlsEngine {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** The size of the output buffer. It fits the data of one socket or disk read, plus the TLS overhead. */
    private static final int RESULT_BYTES = 320 * 1024;

    private static final int HEADER_BYTES = 5;
    /** The largest size that a record's header can declare. The engine rejects much smaller ones. */
    private static final int MAX_RECORD_BYTES = HEADER_BYTES + 0xffff;

    private static final int MAX_PLAINTEXT_BYTES = 16 * 1024;

    /** These buffers belong to the thread, so idle connections hold none. Results are copied out of them. */
    private record Buffers(ByteBuffer record, ByteBuffer result) {
        Buffers(IntFunction<ByteBuffer> allocate) {
            this(allocate.apply(MAX_RECORD_BYTES), allocate.apply(RESULT_BYTES));
        }
    }

    // The JDK's engine is faster with heap buffers, and the native one with direct buffers.
    private static final ThreadLocal<Buffers> HEAP = ThreadLocal.withInitial(() -> new Buffers(ByteBuffer::allocate));
    private static final ThreadLocal<Buffers> DIRECT =
            ThreadLocal.withInitial(() -> new Buffers(ByteBuffer::allocateDirect));

    private final SSLEngine engine;
    /** Outbound bytes, of which the first {@link #encryptedBytes} are already encrypted. */
    private ByteString plain = ByteString.emptyByteString();

    private int encryptedBytes;
    /** Inbound bytes that are waiting to be decrypted. */
    private ByteString cipher = ByteString.emptyByteString();

    /** The last input, which is released once it is decrypted. */
    private ByteString received = ByteString.emptyByteString();
    /** An alert that the native engine produced just before it reported the failure. */
    private ByteString unsentAlert = ByteString.emptyByteString();

    private boolean needsInput = true;
    private boolean handshaken;
    /** The native engine reports a corrupt record only by asking once for a wrap, which then fails after the alert. */
    private boolean needsWrap;

    TlsEngine(SSLEngine engine) {
        this.engine = engine;
    }

    void begin() throws SSLException {
        engine.beginHandshake();
    }

    boolean isHandshaken() {
        return handshaken;
    }

    HandshakeStatus status() {
        return needsWrap ? HandshakeStatus.NEED_WRAP : engine.getHandshakeStatus();
    }

    boolean isInboundDone() {
        return engine.isInboundDone();
    }

    boolean isOutboundDone() {
        return engine.isOutboundDone();
    }

    void send(ByteString bytes) {
        plain = plain.concat(bytes);
    }

    boolean hasOutput() {
        return plain.nonEmpty();
    }

    void receive(ByteString bytes) {
        received = bytes;
        cipher = cipher.concat(bytes);
        needsInput = false;
    }

    /** Returns true if no complete record is waiting to be decrypted. */
    boolean needsInput() {
        return needsInput;
    }

    int inputBytes() {
        return cipher.size();
    }

    void discardInput() {
        received = ByteString.emptyByteString();
        cipher = ByteString.emptyByteString();
        needsInput = true;
    }

    /** Runs a delegated task, and returns false if there was none. */
    boolean runTask() {
        Runnable task = engine.getDelegatedTask();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    /** Returns the handshake records that the engine has to send. */
    ByteString handshakeRecords() throws SSLException {
        ByteBuffer out = buffers().result().clear();
        SSLEngineResult result;
        do {
            try {
                result = trackHandshake(engine.wrap(NOTHING, out));
            } catch (SSLException e) {
                unsentAlert = records(out);
                throw e;
            }
            needsWrap &= result.bytesProduced() > 0;
        } while (result.bytesProduced() > 0
                && result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
                && hasRoom(out));
        return records(out);
    }

    /** Encrypts the next outbound bytes. */
    ByteString encrypt() throws SSLException {
        ByteBuffer out = buffers().result().clear();
        SSLEngineResult result;
        do {
            ByteBuffer record = buffers().record().clear().limit(MAX_PLAINTEXT_BYTES);
            plain.drop(encryptedBytes).copyToBuffer(record);
            result = trackHandshake(engine.wrap(record.flip(), out));
            encryptedBytes += result.bytesConsumed();
        } while (encryptedBytes < plain.size() && continues(result, out));
        if (encryptedBytes == plain.size()) {
            BufferPool.consumed(plain);
            plain = ByteString.emptyByteString();
            encryptedBytes = 0;
        }
        return records(out);
    }

    /** Decrypts the next complete records. The result is empty if they hold no application data. */
    ByteString decrypt() throws SSLException {
        ByteBuffer out = buffers().result().clear();
        SSLEngineResult result;
        do {
            result = unwrap(out);
        } while (!needsInput && continues(result, out));
        if (needsInput) {
            // A slice would keep the whole input in memory.
            cipher = ByteString.fromArrayUnsafe(cipher.toArray());
            BufferPool.release(received);
            received = ByteString.emptyByteString();
        }
        return BufferPool.copyOf(out.flip());
    }

    private boolean continues(SSLEngineResult result, ByteBuffer out) {
        return result.getStatus() == SSLEngineResult.Status.OK
                && result.bytesConsumed() > 0
                && !isHandshaking(result.getHandshakeStatus(), false)
                && hasRoom(out);
    }

    private boolean hasRoom(ByteBuffer out) {
        return out.remaining() >= engine.getSession().getPacketBufferSize();
    }

    /** Decrypts one record. It is copied first, because it may span several buffers and is decrypted in place. */
    private SSLEngineResult unwrap(ByteBuffer out) throws SSLException {
        int length = cipher.size() < HEADER_BYTES
                ? 0
                : (Byte.toUnsignedInt(cipher.apply(3)) << Byte.SIZE) | Byte.toUnsignedInt(cipher.apply(4));
        ByteBuffer record = buffers().record().clear().limit(HEADER_BYTES + length);
        cipher.copyToBuffer(record);
        boolean isComplete = !record.hasRemaining();
        SSLEngineResult result = trackHandshake(engine.unwrap(record.flip(), out));
        needsWrap |= engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING
                && result.getStatus() == SSLEngineResult.Status.OK
                && result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
        boolean underflow = result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW;
        if (underflow && isComplete) {
            throw new SSLException("The peer did not send a TLS record");
        }
        cipher = cipher.drop(result.bytesConsumed());
        needsInput = underflow || cipher.isEmpty();
        return result;
    }

    private SSLEngineResult trackHandshake(SSLEngineResult result) throws SSLException {
        if (handshaken
                && isHandshaking(result.getHandshakeStatus(), false)
                && !engine.isInboundDone()
                && !engine.isOutboundDone()
                && !isTls13()) {
            // Renegotiation costs the server far more than the client, which allows denial of service.
            engine.closeOutbound();
            throw new SSLException("TLS renegotiation is not allowed");
        }
        handshaken |= result.getHandshakeStatus() == HandshakeStatus.FINISHED;
        return result;
    }

    /**
     * Returns true if the status indicates a handshake in progress. After one direction is closed, the engine keeps
     * reporting NEED_WRAP or NEED_UNWRAP to close the other. This is ignored, because TLS 1.3 allows half-closing.
     */
    boolean isHandshaking(HandshakeStatus status, boolean outputEnded) {
        return switch (status) {
            case FINISHED, NOT_HANDSHAKING -> false;
            case NEED_WRAP -> !handshaken || !engine.isInboundDone() || !isTls13();
            case NEED_UNWRAP -> !handshaken || !outputEnded;
            case NEED_TASK, NEED_UNWRAP_AGAIN -> true;
        };
    }

    /** Closes the outbound direction and returns the close_notify alert. */
    ByteString closeNotify() throws SSLException {
        engine.closeOutbound();
        ByteBuffer out = buffers().result().clear();
        SSLEngineResult result = engine.wrap(NOTHING, out);
        while (!engine.isOutboundDone() && result.bytesProduced() > 0) {
            result = engine.wrap(NOTHING, out);
        }
        return records(out);
    }

    /** Returns the alert that the engine sends after a failure, if there is one. */
    ByteString alert() {
        try {
            ByteBuffer out = buffers().result().clear();
            engine.wrap(NOTHING, out);
            return unsentAlert.concat(records(out));
        } catch (SSLException e) {
            return unsentAlert;
        }
    }

    /** Frees the engine's native memory. */
    void release() {
        NativeTls.release(engine);
    }

    private Buffers buffers() {
        return (NativeTls.isNative(engine) ? DIRECT : HEAP).get();
    }

    private static ByteString records(ByteBuffer out) {
        return BufferPool.markLastUse(BufferPool.paddedCopyOf(out.flip()));
    }

    private boolean isTls13() {
        return engine.getSession().getProtocol().equals("TLSv1.3");
    }
}
