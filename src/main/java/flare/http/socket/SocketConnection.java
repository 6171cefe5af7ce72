package flare.http.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An accepted connection, between its stream and the port's thread. Nothing here waits, and nothing is read before the stage asks.
 *
 * <p>The stream reads and writes as long as the socket lets it. What it has to wait for is read by the port's thread, which can so
 * go on watching the socket: a request and its answer then take no system call but the read and the write.
 */
public final class SocketConnection {

    private static final Logger LOG = LoggerFactory.getLogger(SocketConnection.class);

    /** Used for one call at a time, so that a connection that waits has none. */
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(ReadSizes.LARGE_BYTES));

    private final SocketChannel channel;
    private final SelectionKey key;
    private final InetSocketAddress remoteAddress;
    private final Duration writeTimeout;
    private final ReadSizes.OfSocket sizes;
    private final Consumer<SocketConnection> closed;

    private volatile @Nullable Consumer<Event> stream;
    /** Whether the port's thread is to read next, and the stream waits for that. */
    private boolean awaited;

    private volatile boolean writeBlocked;

    /** What a socket tells its stream. */
    sealed interface Event {}

    record Came(ByteString bytes) implements Event {}

    record Broke(IOException cause) implements Event {}

    enum Signal implements Event {
        /** The client sends no more. */
        ENDED,
        WRITABLE
    }

    SocketConnection(
            SocketChannel channel,
            SelectionKey key,
            Duration writeTimeout,
            ReadSizes.OfSocket sizes,
            Consumer<SocketConnection> closed)
            throws IOException {
        this.sizes = sizes;
        this.writeTimeout = writeTimeout;
        this.channel = channel;
        this.key = key;
        this.remoteAddress = (InetSocketAddress) channel.getRemoteAddress();
        this.closed = closed;
        key.attach(this);
    }

    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    /**
     * Takes what is to be sent and gives what comes; to be run once. It reads one piece ahead, which is how it notices a client that
     * leaves while its request is worked on.
     */
    public Flow<ByteString, ByteString, NotUsed> flow() {
        return Flow.fromGraph(new SocketStage(this, writeTimeout)).detach();
    }

    /** @param events is told on the port's thread */
    void tell(Consumer<Event> events) {
        stream = events;
    }

    /** What has come; null if that is told later. Not to be asked again before. */
    @Nullable
    Event next() {
        sizes.holds(0);
        synchronized (this) {
            if (isWatched(SelectionKey.OP_READ)) {
                awaited = true;
                return null;
            }
        }
        Event came = read();
        if (came != null) {
            return came;
        }
        synchronized (this) {
            awaited = true;
            return watch(SelectionKey.OP_READ);
        }
    }

    /** Answers what is left of the bytes. If anything is, it is told when there is room again. */
    ByteString write(ByteString bytes) throws IOException {
        ByteBuffer buffer = BUFFER.get();
        ByteString left = bytes;
        while (!left.isEmpty()) {
            left.copyToBuffer(buffer.clear());
            left = left.drop(channel.write(buffer.flip()));
            if (buffer.hasRemaining()) {
                Broke broke = watch(SelectionKey.OP_WRITE);
                if (broke != null) {
                    throw broke.cause;
                }
                break;
            }
        }
        writeBlocked = !left.isEmpty();
        return left;
    }

    /** Returns true while bytes wait for the client to read what was sent before them. */
    public boolean isWriteBlocked() {
        return writeBlocked;
    }

    /** On the port's thread. */
    void ready(int operations) {
        if ((operations & SelectionKey.OP_WRITE) != 0) {
            key.interestOpsAnd(~SelectionKey.OP_WRITE);
            told(Signal.WRITABLE);
        }
        if ((operations & SelectionKey.OP_READ) != 0 && takeTurnToRead()) {
            Event came = read();
            if (came == null) {
                synchronized (this) {
                    awaited = true;
                }
            } else {
                told(came);
            }
        }
    }

    /** Where more comes than the stream has asked for, it reads by itself from then on, until it has caught up. */
    private synchronized boolean takeTurnToRead() {
        if (!awaited) {
            key.interestOpsAnd(~SelectionKey.OP_READ);
            return false;
        }
        awaited = false;
        return true;
    }

    private @Nullable Event read() {
        ByteBuffer buffer = BUFFER.get().clear().limit(sizes.next());
        try {
            int count = channel.read(buffer);
            if (count <= 0) {
                return count < 0 ? Signal.ENDED : null;
            }
            byte[] bytes = new byte[count];
            buffer.get(0, bytes);
            hold(count);
            return new Came(ByteString.fromArrayUnsafe(bytes));
        } catch (IOException e) {
            return new Broke(e);
        }
    }

    private void hold(int bytes) {
        sizes.holds(bytes);
        // Its stream may have closed it while the port's thread read.
        if (!channel.isOpen()) {
            sizes.holds(0);
        }
    }

    private boolean isWatched(int operation) {
        try {
            return (key.interestOps() & operation) != 0;
        } catch (CancelledKeyException e) {
            return false;
        }
    }

    /** Null unless the socket is closed. */
    private @Nullable Broke watch(int operation) {
        try {
            key.interestOpsOr(operation);
            key.selector().wakeup();
            return null;
        } catch (CancelledKeyException e) {
            return new Broke(new ClosedChannelException());
        }
    }

    private void told(Event event) {
        Consumer<Event> events = stream;
        if (events != null) {
            events.accept(event);
        }
    }

    /** Resets the connection, and tells its stream. */
    void broke(IOException cause) {
        abort();
        told(new Broke(cause));
    }

    /** The client reads an end behind what was written, and may go on sending. */
    void endOutput() throws IOException {
        channel.shutdownOutput();
    }

    /** Resets the connection, so that the client does not take what it got for all. Nothing if it is closed. */
    public void abort() {
        try {
            if (channel.isOpen()) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            LOG.debug("the connection of {} is closed in place of being reset", remoteAddress, e);
        }
        close();
    }

    /** What was written is still sent. */
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("the connection of {} was not closed well", remoteAddress, e);
        }
        sizes.holds(0);
        closed.accept(this);
    }
}
