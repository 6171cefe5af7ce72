package flare.http.server;

import flare.http.socket.SocketConnection;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Ends a connection on which no bytes move in either direction.
 *
 * <pre>
 *   HTTP ──responses──► IdleTimeout ──► socket
 *        ◄──requests───             ◄──
 * </pre>
 *
 * Pekko's {@code bidirectionalIdleTimeout} would truncate slow downloads in two ways. First, it treats a connection
 * as idle while the socket is still writing one large element. This stage leaves that case to the socket's write
 * timeout. Second, it resets the connection, which discards any response bytes in the kernel's send buffer. This stage
 * closes the socket normally.
 */
final class IdleTimeout extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {

    private static final String CHECK = "check";

    private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape = BidiShape.of(
            Inlet.create("IdleTimeout.fromHttp"),
            Outlet.create("IdleTimeout.toSocket"),
            Inlet.create("IdleTimeout.fromSocket"),
            Outlet.create("IdleTimeout.toHttp"));
    private final Duration timeout;
    private final SocketConnection socket;
    private final BooleanSupplier responseUnfinished;

    /** @param responseUnfinished checked on timeout; if true, the connection is reset so the client sees an error */
    IdleTimeout(Duration timeout, SocketConnection socket, BooleanSupplier responseUnfinished) {
        this.timeout = timeout;
        this.socket = socket;
        this.responseUnfinished = responseUnfinished;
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

        private long lastActiveNanos = System.nanoTime();

        Logic() {
            super(shape);
            setHandlers(shape.in1(), shape.out1(), new Direction(shape.in1(), shape.out1()));
            setHandlers(shape.in2(), shape.out2(), new Direction(shape.in2(), shape.out2()));
        }

        @Override
        public void preStart() {
            scheduleOnce(CHECK, timeout);
        }

        @Override
        public void onTimer(Object key) {
            Duration left = socket.isWriteBlocked() ? timeout : timeout.minusNanos(System.nanoTime() - lastActiveNanos);
            if (left.compareTo(Duration.ZERO) > 0) {
                scheduleOnce(CHECK, left);
                return;
            }
            if (!responseUnfinished.getAsBoolean()) {
                socket.close();
            }
            failStage(new TimeoutException("The connection was idle for " + timeout.toMillis() + " ms"));
        }

        /** Forwards the data in one direction. Each direction completes independently, but a failure ends both. */
        private final class Direction extends AbstractInOutHandler {

            private final Inlet<ByteString> in;
            private final Outlet<ByteString> out;

            Direction(Inlet<ByteString> in, Outlet<ByteString> out) {
                this.in = in;
                this.out = out;
            }

            @Override
            public void onPush() {
                lastActiveNanos = System.nanoTime();
                push(out, grab(in));
            }

            @Override
            public void onPull() {
                // Demand counts as activity, because it means that the previous element has been consumed.
                lastActiveNanos = System.nanoTime();
                pull(in);
            }

            @Override
            public void onUpstreamFinish() {
                complete(out);
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                cancel(in, cause);
            }
        }
    }
}
