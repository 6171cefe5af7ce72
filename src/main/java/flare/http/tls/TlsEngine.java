package flare.http.tls;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.StreamSupport;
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

    // These buffers belong to the thread, so idle connections hold none. Results are copied out of them.
    private static final ThreadLocal<ByteBuffer> RECORD =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(MAX_RECORD_BYTES));
    private static final ThreadLocal<ByteBuffer> RESULT =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(RESULT_BYTES));

    private final SSLEngine engine;
    /** Outbound bytes that are waiting to be encrypted. */
    private ByteString plain = ByteString.emptyByteString();
    /** Inbound bytes that are waiting to be decrypted. */
    private ByteString cipher = ByteString.emptyByteString();

    private boolean needsInput = true;
    private boolean handshaken;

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
        return engine.getHandshakeStatus();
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
        ByteBuffer out = RESULT.get().clear();
        SSLEngineResult result;
        do {
            result = trackHandshake(engine.wrap(NOTHING, out));
        } while (result.bytesProduced() > 0
                && result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
                && hasRoom(out));
        return bytes(out);
    }

    /** Encrypts the next outbound bytes. */
    ByteString encrypt() throws SSLException {
        ByteBuffer out = RESULT.get().clear();
        ByteBuffer[] sources = StreamSupport.stream(plain.getByteBuffers().spliterator(), false)
                .toArray(ByteBuffer[]::new);
        int consumed = 0;
        SSLEngineResult result;
        do {
            result = trackHandshake(engine.wrap(sources, out));
            consumed += result.bytesConsumed();
        } while (consumed < plain.size() && continues(result, out));
        plain = consumed == plain.size() ? ByteString.emptyByteString() : plain.drop(consumed);
        return bytes(out);
    }

    /** Decrypts the next complete records. The result is empty if they hold no application data. */
    ByteString decrypt() throws SSLException {
        ByteBuffer out = RESULT.get().clear();
        SSLEngineResult result;
        do {
            result = unwrap(out);
        } while (!needsInput && continues(result, out));
        if (needsInput) {
            // A slice would keep the whole input in memory.
            cipher = ByteString.fromArrayUnsafe(cipher.toArray());
        }
        return bytes(out);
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
        ByteBuffer record = RECORD.get().clear().limit(HEADER_BYTES + length);
        cipher.copyToBuffer(record);
        boolean isComplete = !record.hasRemaining();
        SSLEngineResult result = trackHandshake(engine.unwrap(record.flip(), out));
        boolean underflow = result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW;
        if (underflow && isComplete) {
            throw new SSLException("The peer did not send a TLS record");
        }
        cipher = cipher.drop(result.bytesConsumed());
        needsInput = underflow || cipher.isEmpty();
        return result;
    }

    private SSLEngineResult trackHandshake(SSLEngineResult result) throws SSLException {
        boolean open = !engine.isInboundDone() && !engine.isOutboundDone();
        if (handshaken && open && !isTls13() && isHandshaking(result.getHandshakeStatus(), false)) {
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
        ByteBuffer out = RESULT.get().clear();
        SSLEngineResult result = engine.wrap(NOTHING, out);
        while (!engine.isOutboundDone() && result.bytesProduced() > 0) {
            result = engine.wrap(NOTHING, out);
        }
        return bytes(out);
    }

    /** Returns the alert that the engine sends after a failure, if there is one. */
    ByteString alert() {
        try {
            ByteBuffer out = RESULT.get().clear();
            engine.wrap(NOTHING, out);
            return bytes(out);
        } catch (SSLException e) {
            return ByteString.emptyByteString();
        }
    }

    private static ByteString bytes(ByteBuffer out) {
        return ByteString.fromArrayUnsafe(
                Arrays.copyOfRange(out.array(), out.arrayOffset(), out.arrayOffset() + out.position()));
    }

    private boolean isTls13() {
        return engine.getSession().getProtocol().equals("TLSv1.3");
    }
}
