package flare.http.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.pekko.util.ByteString;

/** Wraps a connection's server-side {@link SSLEngine} with the handshake and close handling for {@link TlsStage}. */
final class TlsEngine {

    static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private static final int RECORD_BYTES = 16 * 1024;

    private final SSLEngine engine;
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

    /** Returns the maximum size of an encrypted record. */
    int recordBytes() {
        return engine.getSession().getPacketBufferSize();
    }

    /** Allocates a buffer for the encrypted form of {@code length} bytes plus one more record. */
    ByteBuffer allocateFor(int length) {
        int overhead = recordBytes() - RECORD_BYTES;
        return ByteBuffer.allocate(length + (length / RECORD_BYTES + 1) * overhead + recordBytes());
    }

    /** Returns the maximum size of a decrypted record. */
    int plainBytes() {
        return engine.getSession().getApplicationBufferSize();
    }

    /** Runs a delegated task, and returns false if there was none. */
    boolean runTask() {
        Runnable task = engine.getDelegatedTask();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    SSLEngineResult wrap(ByteBuffer plain, ByteBuffer out) throws SSLException {
        return trackHandshake(engine.wrap(plain, out));
    }

    SSLEngineResult unwrap(ByteBuffer cipher, ByteBuffer out) throws SSLException {
        return trackHandshake(engine.unwrap(cipher, out));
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
        ByteBuffer out = ByteBuffer.allocate(4 * recordBytes());
        SSLEngineResult result = engine.wrap(NOTHING, out);
        while (!engine.isOutboundDone() && result.bytesProduced() > 0) {
            result = engine.wrap(NOTHING, out);
        }
        return bytes(out);
    }

    /** Returns the alert that the engine sends after a failure, if there is one. */
    ByteString alert() {
        try {
            ByteBuffer out = ByteBuffer.allocate(2 * recordBytes());
            engine.wrap(NOTHING, out);
            return bytes(out);
        } catch (SSLException e) {
            return ByteString.emptyByteString();
        }
    }

    /** Wraps the written part of a buffer without copying. The buffer must not be reused. */
    static ByteString bytes(ByteBuffer out) {
        return ByteString.fromArrayUnsafe(out.array(), out.arrayOffset(), out.position());
    }

    private boolean isTls13() {
        return engine.getSession().getProtocol().equals("TLSv1.3");
    }
}
