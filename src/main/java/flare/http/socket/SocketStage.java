package flare.http.socket;

import flare.http.socket.SocketConnection.Event;
import flare.http.socket.SocketConnection.Signal;
import flare.util.FlowStage;
import flare.util.memory.BufferPool;
import java.io.IOException;
import java.time.Duration;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Connects a socket to a stream. It replaces Pekko's TCP stage, which passes each element through an actor and wakes
 * the selector thread for it. That overhead was a quarter of the CPU time of a small GET (see decision 0037).
 *
 * <pre>
 *   in ──► write ──► socket ──► read ──► out
 * </pre>
 *
 * The directions end independently, and the socket closes when both have ended. Any failure resets the connection.
 *
 * <p>A blocked write is also retried on a timer. Linux reports a full socket as writable only when a third of its send buffer is
 * free, which can take many minutes with a slow peer. A write succeeds as soon as any space is free, so the retry
 * detects that the peer is still reading.
 */
final class SocketStage extends FlowStage<ByteString, ByteString> {

    private static final String RETRY_WRITE = "retry write";
    private static final int RETRIES_PER_TIMEOUT = 60;

    private final SocketConnection socket;
    private final Duration writeTimeout;

    /** @param writeTimeout the connection is reset when the peer accepts none of the pending bytes for this long */
    SocketStage(SocketConnection socket, Duration writeTimeout) {
        this.writeTimeout = writeTimeout;
        this.socket = socket;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private final AsyncCallback<Event> events = createAsyncCallback(this::on);
        private ByteString element = ByteString.emptyByteString();
        /** The rest of {@link #element}. */
        private ByteString unwritten = ByteString.emptyByteString();

        private boolean readPending;

        /** The time of the last write progress: when new bytes arrived or the socket accepted some pending bytes. */
        private long lastProgressNanos;

        private boolean peerEnded;
        private boolean closed;

        Logic() {
            super(shape);
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    element = grab(in);
                    unwritten = element;
                    lastProgressNanos = System.nanoTime();
                    write();
                }

                @Override
                public void onUpstreamFinish() {
                    if (unwritten.isEmpty()) {
                        write();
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
                    } else if (!closeIfDone() && !readPending) {
                        read();
                    }
                }
            });
        }

        @Override
        public void preStart() {
            // Keep the stage alive after both directions have ended, because a final write may still be pending.
            setKeepGoing(true);
            socket.subscribe(events::invoke);
            pull(in);
        }

        private void on(Event event) {
            switch (event) {
                case SocketConnection.Received received -> {
                    readPending = false;
                    if (isClosed(out)) {
                        // Read and discard the data, to detect a broken connection and to avoid blocking the peer.
                        read();
                    } else {
                        push(out, received.bytes());
                    }
                }
                case SocketConnection.Failed failed -> onSocketError(failed.cause());
                case Signal.WRITABLE -> {
                    // A retry may have written the bytes in the meantime.
                    if (!unwritten.isEmpty()) {
                        write();
                    }
                }
                case Signal.ENDED -> {
                    peerEnded = true;
                    complete(out);
                    closeIfDone();
                }
            }
        }

        private void read() {
            if (peerEnded) {
                return;
            }
            readPending = true;
            Event next = socket.next();
            if (next != null && isClosed(out)) {
                // Handle the event asynchronously, so that a peer that keeps sending cannot monopolize the thread.
                events.invoke(next);
            } else if (next != null) {
                on(next);
            }
        }

        private void write() {
            try {
                int pending = unwritten.size();
                unwritten = socket.write(unwritten);
                if (unwritten.isEmpty()) {
                    BufferPool.consumed(element);
                    element = ByteString.emptyByteString();
                } else if (unwritten.size() < pending) {
                    lastProgressNanos = System.nanoTime();
                }
                if (!unwritten.isEmpty()) {
                    if (!isTimerActive(RETRY_WRITE)) {
                        scheduleOnce(RETRY_WRITE, writeTimeout.dividedBy(RETRIES_PER_TIMEOUT));
                    }
                } else if (!isClosed(in)) {
                    pull(in);
                } else if (!closeIfDone()) {
                    socket.endOutput();
                }
            } catch (IOException e) {
                onSocketError(e);
            }
        }

        @Override
        public void onTimer(Object key) {
            if (unwritten.isEmpty()) {
                return;
            }
            write();
            if (!unwritten.isEmpty() && System.nanoTime() - lastProgressNanos > writeTimeout.toNanos()) {
                onSocketError(new IOException("the peer accepted no data for " + writeTimeout.toMillis() + " ms"));
            }
        }

        private boolean closeIfDone() {
            if (isClosed(out) && isClosed(in) && unwritten.isEmpty()) {
                closed = true;
                socket.close();
                completeStage();
            }
            return closed;
        }

        private void onSocketError(IOException cause) {
            failStage(new StreamTcpException("The connection closed with error: " + cause.getMessage()));
        }

        @Override
        public void postStop() {
            // Release the data now, because a pending timer can keep a finished stage in memory for a long time.
            unwritten = ByteString.emptyByteString();
            element = unwritten;
            if (!closed) {
                socket.abort();
            }
        }
    }
}
