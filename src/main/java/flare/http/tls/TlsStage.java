package flare.http.tls;

import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * TLS as a stream stage, for either end of a connection.
 *
 * <pre>
 *   HTTP ──plainIn──► wrap ──cipherOut──► socket
 *   HTTP ◄─plainOut── unwrap ◄─cipherIn── socket
 * </pre>
 *
 * It replaces Pekko's TLS stage, which closes both directions when the client closes one, holds about 90 KiB per
 * connection, passes each record through an actor, and has no handshake timeout.
 * Here the directions close independently, like those of a socket, except with {@link NativeTls}.
 * A client that sends plain HTTP gets an HTTP error, or is served normally if TLS is optional on the port.
 */
public final class TlsStage extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {

    /** The record type that starts a handshake (RFC 8446 section 5.1). */
    private static final byte HANDSHAKE_RECORD = 0x16;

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

    /** Returns the client's side of a connection. A TLS error fails its inbound stream. */
    public static BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> client(
            SSLEngine engine, Duration handshakeTimeout) {
        return BidiFlow.fromGraph(new TlsStage(engine, handshakeTimeout, reason -> {}, Optional.empty()));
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
        /** Decrypted bytes that are waiting for demand. */
        private ByteString decrypted = ByteString.emptyByteString();

        private boolean begun;
        /** True once the session has ended. Nothing more is sent, and input is discarded. */
        private boolean finished;

        Logic() {
            super(shape);
            setHandler(plainIn, new FromHttp());
            setHandler(cipherOut, new ToSocket());
            setHandler(cipherIn, new FromSocket());
            setHandler(plainOut, new ToHttp());
        }

        @Override
        public void preStart() throws SSLException {
            tls.begin();
            pull(cipherIn);
        }

        @Override
        public void postStop() {
            tls.release();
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
                endInput();
                if (!finished && isClosed(plainOut) && isClosed(cipherOut)) {
                    linger();
                }
                pullAsNeeded();
            } catch (SSLException e) {
                if (!tls.isHandshaken()) {
                    // The native engine has only a generic message for a rejected certificate.
                    Throwable reason = e.getCause() instanceof CertificateException rejected ? rejected : e;
                    onHandshakeFailed.accept(String.valueOf(reason.getMessage()));
                }
                if (engine.getUseClientMode() && !isClosed(plainOut)) {
                    fail(plainOut, e);
                }
                end(tls.alert());
            }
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
                tls.discardInput();
            }
            if (isClosed(cipherOut) || !isAvailable(cipherOut)) {
                return false;
            }
            return pushEncrypted(tls.handshakeRecords()) || !isHandshaking();
        }

        private boolean encrypt() throws SSLException {
            if (isClosed(cipherOut) || !isAvailable(cipherOut)) {
                return false;
            }
            return tls.hasOutput() ? pushEncrypted(tls.encrypt()) : isClosed(plainIn) && closeOutput();
        }

        /** Sends close_notify after the last outbound byte, and ends only the outbound direction. */
        private boolean closeOutput() throws SSLException {
            ByteString finalBytes = tls.closeNotify();
            if (!finalBytes.isEmpty()) {
                push(cipherOut, finalBytes);
            }
            complete(cipherOut);
            return false;
        }

        /** Decrypts the next records, and returns true if that made progress. */
        private boolean unwrap() throws SSLException {
            if (tls.needsInput() || tls.isInboundDone()) {
                return false;
            }
            int waiting = tls.inputBytes();
            HandshakeStatus status = tls.status();
            decrypted = decrypted.concat(tls.decrypt());
            return tls.inputBytes() < waiting || tls.status() != status;
        }

        private boolean decrypt() throws SSLException {
            boolean progress = decrypted.isEmpty() && isAvailable(plainOut) && unwrap();
            if (decrypted.isEmpty() || !isAvailable(plainOut)) {
                return progress;
            }
            push(plainOut, decrypted);
            decrypted = ByteString.emptyByteString();
            return true;
        }

        /** Ends the inbound direction after the peer's close_notify or the end of the socket's input. */
        private void endInput() {
            boolean ended = tls.isInboundDone() || (isClosed(cipherIn) && tls.needsInput());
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
            if (tls.isInboundDone() || (tls.needsInput() && (handshaking || isAvailable(plainOut)))) {
                pullInput();
            }
            boolean wanted = !isClosed(cipherOut) && isAvailable(cipherOut) && !tls.hasOutput();
            if (wanted && !handshaking && !isClosed(plainIn) && !hasBeenPulled(plainIn)) {
                pull(plainIn);
            }
        }

        private boolean isHandshaking() {
            return tls.isHandshaking(tls.status(), isClosed(cipherOut));
        }

        private void pullInput() {
            if (!isClosed(cipherIn) && !hasBeenPulled(cipherIn)) {
                pull(cipherIn);
            }
        }

        private boolean pushEncrypted(ByteString records) {
            boolean progress = records.nonEmpty();
            if (progress) {
                push(cipherOut, records);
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
                    if (bytes.apply(0) != HANDSHAKE_RECORD && !engine.getUseClientMode()) {
                        onPlainHttp(bytes);
                        return;
                    }
                }
                if (!finished && !tls.isInboundDone()) {
                    tls.receive(bytes);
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

        private final class ToHttp extends AbstractOutHandler {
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

        private final class FromHttp extends AbstractInHandler {
            @Override
            public void onPush() {
                tls.send(grab(plainIn));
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
