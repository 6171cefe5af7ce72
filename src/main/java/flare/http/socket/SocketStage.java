package flare.http.socket;

import flare.http.socket.OpenSocket.Event;
import flare.http.socket.OpenSocket.Signal;
import java.io.IOException;
import java.time.Duration;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * A socket in a stream. A stage of its own because Pekko's has an actor read and write for it, and another thread change what is
 * waited for, with each piece.
 *
 * <pre>
 *   in ──► write ──► socket ──► read ──► out
 * </pre>
 *
 * Each way ends by itself, and the socket is closed when both have. A failure of either, or of the socket, resets the connection.
 */
final class SocketStage extends GraphStage<FlowShape<ByteString, ByteString>> {

    private static final String LAST_BYTES = "last bytes";

    private final Inlet<ByteString> in = Inlet.create("SocketStage.in");
    private final Outlet<ByteString> out = Outlet.create("SocketStage.out");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
    private final OpenSocket socket;
    private final Duration patience;

    /** @param patience for room for the last bytes: the stages before this one, and their limits, have ended by then */
    SocketStage(OpenSocket socket, Duration patience) {
        this.patience = patience;
        this.socket = socket;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private final AsyncCallback<Event> events = createAsyncCallback(this::on);
        private ByteString unwritten = ByteString.emptyByteString();
        /** Whether the socket was asked for what comes next, and has not answered. */
        private boolean asked;

        private boolean clientEnded;
        private boolean closed;

        Logic() {
            super(shape);
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    unwritten = grab(in);
                    write();
                }

                @Override
                public void onUpstreamFinish() {
                    if (unwritten.isEmpty()) {
                        write();
                    } else {
                        scheduleOnce(LAST_BYTES, patience);
                    }
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    read();
                }

                @Override
                public void onDownstreamFinish(Throwable cause) {
                    if (!(cause instanceof SubscriptionWithCancelException.NonFailureCancellation)) {
                        failStage(cause);
                    } else if (!closeIfOver() && !asked) {
                        read();
                    }
                }
            });
        }

        @Override
        public void preStart() {
            // The last bytes may have to wait for room when both ways have ended.
            setKeepGoing(true);
            socket.tell(events::invoke);
            pull(in);
        }

        private void on(Event event) {
            if (event instanceof OpenSocket.Came came) {
                asked = false;
                if (isClosed(out)) {
                    // Nobody wants it. To read on shows when the connection breaks, and lets the client come to its
                    // answer.
                    read();
                } else {
                    push(out, came.bytes());
                }
            } else if (event instanceof OpenSocket.Broke broke) {
                broke(broke.cause());
            } else if (event == Signal.WRITABLE) {
                write();
            } else {
                clientEnded = true;
                complete(out);
                closeIfOver();
            }
        }

        private void read() {
            if (clientEnded) {
                return;
            }
            asked = true;
            Event next = socket.next();
            if (next != null && isClosed(out)) {
                // By the mailbox: a client that sends for ever must not keep the thread.
                events.invoke(next);
            } else if (next != null) {
                on(next);
            }
        }

        private void write() {
            try {
                unwritten = socket.write(unwritten);
                if (!isClosed(in)) {
                    if (unwritten.isEmpty()) {
                        pull(in);
                    }
                } else if (!unwritten.isEmpty()) {
                    scheduleOnce(LAST_BYTES, patience);
                } else if (!closeIfOver()) {
                    socket.endOutput();
                }
            } catch (IOException e) {
                broke(e);
            }
        }

        @Override
        public void onTimer(Object key) {
            if (!unwritten.isEmpty()) {
                broke(new IOException("the client took nothing for " + patience.toMillis() + " ms"));
            }
        }

        private boolean closeIfOver() {
            if (isClosed(out) && isClosed(in) && unwritten.isEmpty()) {
                closed = true;
                socket.close();
                completeStage();
            }
            return closed;
        }

        private void broke(IOException cause) {
            failStage(new StreamTcpException("The connection closed with error: " + cause.getMessage()));
        }

        @Override
        public void postStop() {
            // This stage stays in memory while a timer of its stream waits, which in a crowd may be long.
            unwritten = ByteString.emptyByteString();
            if (!closed) {
                socket.abort();
            }
        }
    }
}
