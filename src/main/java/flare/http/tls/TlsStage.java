package flare.http.tls;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Server-side TLS as a stream stage.
 *
 * <pre>
 *   server ──plainIn──► wrap ──cipherOut──► socket
 *   server ◄─plainOut── unwrap ◄─cipherIn── socket
 * </pre>
 *
 * It replaces Pekko's TLS stage, which closes both directions when the client closes one, holds about 90 KiB per
 * connection, and has no handshake timeout. Here the directions close independently, like those of a socket.
 * A client that sends plain HTTP gets an HTTP error, or is served normally if TLS is optional on the port.
 */
public final class TlsStage extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {

    /** The record type that starts a handshake (RFC 8446 section 5.1). */
    private static final byte HANDSHAKE_RECORD = 0x16;

    /** The maximum number of bytes to encrypt or decrypt into one stream element. */
    private static final int PIECE_BYTES = 256 * 1024;

    private static final String NOT_TLS = "This port accepts only HTTPS: use https:// instead of http://\n";
    private static final ByteString NOT_TLS_RESPONSE = ByteString.fromString(
            "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                    + NOT_TLS.length() + "\r\n\r\n" + NOT_TLS,
            StandardCharsets.US_ASCII);

    private static final String HANDSHAKE_TIMEOUT = "handshake";
    private static final String LINGER = "linger";

    private final Inlet<ByteString> plainIn = Inlet.create("Tls.plainIn");
    private final Outlet<ByteString> cipherOut = Outlet.create("Tls.cipherOut");
    private final Inlet<ByteString> cipherIn = Inlet.create("Tls.cipherIn");
    private final Outlet<ByteString> plainOut = Outlet.create("Tls.plainOut");
    private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape =
            BidiShape.of(plainIn, cipherOut, cipherIn, plainOut);

    private final SSLEngine engine;
    private final Duration handshakeTimeout;
    private final Consumer<String> onHandshakeFailed;
    private final Optional<Runnable> withoutTls;

    /**
     * @param onHandshakeFailed receives the reason when a handshake fails
     * @param withoutTls if present, plain HTTP is allowed, and this is called when a client uses it
     */
    public TlsStage(
            SSLEngine engine,
            Duration handshakeTimeout,
            Consumer<String> onHandshakeFailed,
            Optional<Runnable> withoutTls) {
        this.engine = engine;
        this.handshakeTimeout = handshakeTimeout;
        this.onHandshakeFailed = onHandshakeFailed;
        this.withoutTls = withoutTls;
    }

    @Override
    public BidiShape<ByteString, ByteString, ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {
        private final TlsEngine tls = new TlsEngine(engine);
        /** Outbound bytes that are waiting to be encrypted. */
        private ByteBuffer plain = TlsEngine.NOTHING;
        /** Inbound bytes that are waiting to be decrypted. */
        private ByteBuffer cipher = TlsEngine.NOTHING;
        /** Decrypted bytes that are waiting for demand. */
        private ByteString decrypted = ByteString.emptyByteString();

        private boolean begun;
        private boolean needsInput = true;
        /** True once the session has ended. Nothing more is sent, and input is discarded. */
        private boolean finished;

        Logic() {
            super(shape);
            setHandler(plainIn, new FromServer());
            setHandler(cipherOut, new ToSocket());
            setHandler(cipherIn, new FromSocket());
            setHandler(plainOut, new ToServer());
        }

        @Override
        public void preStart() throws SSLException {
            tls.begin();
            pull(cipherIn);
        }

        @Override
        public void onTimer(Object key) {
            completeStage();
        }

        /** Makes as much progress as the available bytes and demand allow. */
        private void run() {
            if (finished) {
                pullInput();
                return;
            }
            try {
                boolean progress = true;
                while (progress && !finished) {
                    progress = isHandshaking() ? handshake() : transfer();
                }
                if (tls.isHandshaken()) {
                    cancelTimer(HANDSHAKE_TIMEOUT);
                }
                releaseBuffers();
                endInput();
                if (!finished && isClosed(plainOut) && isClosed(cipherOut)) {
                    linger();
                }
                pullAsNeeded();
            } catch (SSLException e) {
                if (!tls.isHandshaken()) {
                    onHandshakeFailed.accept(String.valueOf(e.getMessage()));
                }
                end(tls.alert());
            }
        }

        /** Drops consumed buffers, so that idle connections do not retain their last request and response. */
        private void releaseBuffers() {
            plain = plain.hasRemaining() ? plain : TlsEngine.NOTHING;
            cipher = cipher.hasRemaining() ? cipher : TlsEngine.NOTHING;
        }

        /** Processes both directions, and returns true if either made progress. */
        private boolean transfer() throws SSLException {
            boolean read = decrypt();
            return encrypt() || read;
        }

        private boolean handshake() throws SSLException {
            return switch (tls.status()) {
                case NEED_TASK -> tls.runTask();
                case NEED_WRAP -> wrap();
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> unwrap();
                case FINISHED, NOT_HANDSHAKING -> true;
            };
        }

        /** Sends the handshake records that the engine produces, combined into one stream element. */
        private boolean wrap() throws SSLException {
            if (isClosed(cipherOut)) {
                // The output is closed, so the handshake cannot continue. Discard incoming bytes until the input ends.
                cipher = TlsEngine.NOTHING;
                needsInput = true;
            }
            if (isClosed(cipherOut) || !isAvailable(cipherOut)) {
                return false;
            }
            int record = tls.recordBytes();
            ByteBuffer out = ByteBuffer.allocate(4 * record);
            boolean more = true;
            while (more) {
                SSLEngineResult result = tls.wrap(TlsEngine.NOTHING, out);
                more = result.bytesProduced() > 0
                        && result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
                        && out.remaining() >= record;
            }
            return pushEncrypted(out);
        }

        private boolean encrypt() throws SSLException {
            if (isClosed(cipherOut) || !isAvailable(cipherOut)) {
                return false;
            }
            if (!plain.hasRemaining()) {
                return isClosed(plainIn) && closeOutput();
            }
            int record = tls.recordBytes();
            ByteBuffer out = tls.allocateFor(Math.min(plain.remaining(), PIECE_BYTES));
            while (plain.hasRemaining() && out.remaining() >= record) {
                SSLEngineResult result = tls.wrap(plain, out);
                if (result.bytesConsumed() == 0 || isHandshaking(result)) {
                    break;
                }
            }
            return pushEncrypted(out);
        }

        /** Sends close_notify after the last response, and ends only the outbound direction. */
        private boolean closeOutput() throws SSLException {
            ByteString finalBytes = tls.closeNotify();
            if (!finalBytes.isEmpty()) {
                push(cipherOut, finalBytes);
            }
            complete(cipherOut);
            return false;
        }

        /** Decrypts one record during a handshake. */
        private boolean unwrap() throws SSLException {
            if (needsInput || tls.isInboundDone()) {
                return false;
            }
            ByteBuffer out = ByteBuffer.allocate(tls.plainBytes());
            SSLEngineResult result = unwrap(out);
            decrypted = decrypted.concat(TlsEngine.bytes(out));
            return result.bytesConsumed() > 0 || tls.status() != HandshakeStatus.NEED_UNWRAP;
        }

        private boolean decrypt() throws SSLException {
            if (decrypted.isEmpty() && !needsInput && !tls.isInboundDone() && isAvailable(plainOut)) {
                int room = tls.plainBytes();
                ByteBuffer out = ByteBuffer.allocate(Math.min(cipher.remaining(), PIECE_BYTES) + room);
                SSLEngineResult result = unwrap(out);
                while (result.bytesConsumed() > 0
                        && !isHandshaking(result)
                        && !needsInput
                        && !tls.isInboundDone()
                        && out.remaining() >= room) {
                    result = unwrap(out);
                }
                decrypted = TlsEngine.bytes(out);
                if (decrypted.isEmpty()) {
                    return result.bytesConsumed() > 0 || isHandshaking(result);
                }
            }
            if (decrypted.isEmpty() || !isAvailable(plainOut)) {
                return false;
            }
            push(plainOut, decrypted);
            decrypted = ByteString.emptyByteString();
            return true;
        }

        private SSLEngineResult unwrap(ByteBuffer out) throws SSLException {
            SSLEngineResult result = tls.unwrap(cipher, out);
            needsInput = result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW || !cipher.hasRemaining();
            return result;
        }

        /** Ends the inbound direction after the client's close_notify or the end of the socket's input. */
        private void endInput() {
            boolean ended = tls.isInboundDone() || (isClosed(cipherIn) && needsInput);
            if (ended && !tls.isHandshaken()) {
                // If the handshake failed and the alert has not been sent yet, wait until the socket can take it.
                if (tls.status() != HandshakeStatus.NEED_WRAP || isClosed(cipherOut)) {
                    end(ByteString.emptyByteString());
                }
            } else if (ended && decrypted.isEmpty() && !isClosed(plainOut)) {
                complete(plainOut);
            }
        }

        private void pullAsNeeded() {
            if (finished) {
                return;
            }
            boolean handshaking = !tls.isHandshaken() || isHandshaking();
            if (tls.isInboundDone() || (needsInput && (handshaking || isAvailable(plainOut)))) {
                pullInput();
            }
            boolean wanted = !isClosed(cipherOut) && isAvailable(cipherOut) && !plain.hasRemaining();
            if (wanted && !handshaking && !isClosed(plainIn) && !hasBeenPulled(plainIn)) {
                pull(plainIn);
            }
        }

        private boolean isHandshaking() {
            return tls.isHandshaking(tls.status(), isClosed(cipherOut));
        }

        private boolean isHandshaking(SSLEngineResult result) {
            return tls.isHandshaking(result.getHandshakeStatus(), isClosed(cipherOut));
        }

        private void pullInput() {
            if (!isClosed(cipherIn) && !hasBeenPulled(cipherIn)) {
                pull(cipherIn);
            }
        }

        private boolean pushEncrypted(ByteBuffer out) {
            boolean progress = out.position() > 0;
            if (progress) {
                push(cipherOut, TlsEngine.bytes(out));
            }
            if (tls.isOutboundDone()) {
                end(ByteString.emptyByteString());
            }
            return progress;
        }

        private void end(ByteString finalBytes) {
            linger();
            if (!isClosed(plainIn)) {
                cancel(plainIn);
            }
            if (!isClosed(plainOut)) {
                complete(plainOut);
            }
            if (!isClosed(cipherOut)) {
                if (finalBytes.isEmpty()) {
                    complete(cipherOut);
                } else {
                    emit(cipherOut, finalBytes, () -> complete(cipherOut));
                }
            }
        }

        /**
         * Keeps reading for a while, because closing with unread input would reset the connection and lose the last
         * bytes sent. After the timeout the connection is closed normally, so written data is still delivered.
         */
        private void linger() {
            finished = true;
            cancelTimer(HANDSHAKE_TIMEOUT);
            scheduleOnce(LINGER, handshakeTimeout);
            pullInput();
        }

        private void onPlainHttp(ByteString first) {
            if (withoutTls.isEmpty()) {
                onHandshakeFailed.accept("the client does not use TLS");
                end(NOT_TLS_RESPONSE);
                return;
            }
            withoutTls.get().run();
            cancelTimer(HANDSHAKE_TIMEOUT);
            new PassThrough(this, plainIn, cipherOut).begin(ByteString.emptyByteString());
            new PassThrough(this, cipherIn, plainOut).begin(first);
        }

        private final class FromSocket extends AbstractInHandler {
            @Override
            public void onPush() {
                ByteString bytes = grab(cipherIn);
                if (!begun && !bytes.isEmpty()) {
                    begun = true;
                    scheduleOnce(HANDSHAKE_TIMEOUT, handshakeTimeout);
                    if (bytes.apply(0) != HANDSHAKE_RECORD) {
                        onPlainHttp(bytes);
                        return;
                    }
                }
                if (!finished && !tls.isInboundDone()) {
                    ByteBuffer all = ByteBuffer.allocate(cipher.remaining() + bytes.size());
                    all.put(cipher);
                    bytes.copyToBuffer(all);
                    cipher = all.flip();
                    needsInput = false;
                }
                run();
            }

            @Override
            public void onUpstreamFinish() {
                if (finished) {
                    completeStage();
                } else {
                    run();
                }
            }
        }

        private final class ToServer extends AbstractOutHandler {
            @Override
            public void onPull() {
                run();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                if (!isClosed(cipherIn)) {
                    cancel(cipherIn, cause);
                }
                run();
            }
        }

        private final class FromServer extends AbstractInHandler {
            @Override
            public void onPush() {
                plain = grab(plainIn).asByteBuffer();
                run();
            }

            @Override
            public void onUpstreamFinish() {
                if (tls.isHandshaken()) {
                    run();
                } else {
                    end(ByteString.emptyByteString());
                }
            }
        }

        private final class ToSocket extends AbstractOutHandler {
            @Override
            public void onPull() {
                run();
            }
        }
    }
}
