package flare.http.socket;

import flare.util.memory.BufferPool;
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
 * A connected socket, shared by its stream and the selector thread. No method blocks, and nothing is read without
 * demand.
 *
 * <p>The stream reads and writes directly until the socket would block. If the stream is waiting for input, the
 * selector thread does the read and keeps the socket registered. A request and its response then need only one read and
 * one write system call.
 */
public final class SocketConnection {

    private static final Logger LOG = LoggerFactory.getLogger(SocketConnection.class);

    /** One buffer per thread, so that idle connections hold no direct memory. */
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(ReadSizes.LARGE_BYTES));

    private final SocketChannel channel;
    private final SelectionKey key;
    private final InetSocketAddress remoteAddress;
    private final Duration writeTimeout;
    private final ReadSizes.OfSocket sizes;
    private final Consumer<SocketConnection> closed;

    private volatile @Nullable Consumer<Event> stream;
    /** True if the stream is waiting for the selector thread to do the next read. */
    private boolean awaited;

    private volatile boolean writeBlocked;
    private volatile boolean carriesTls;

    sealed interface Event {}

    record Received(ByteString bytes) implements Event {}

    record Failed(IOException cause) implements Event {}

    enum Signal implements Event {
        /** The peer has closed its side of the connection. */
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
     * Returns the socket as a flow, which may be run only once. It reads one element ahead in order to detect a peer
     * that disconnects while nothing is being read.
     */
    public Flow<ByteString, ByteString, NotUsed> flow() {
        return Flow.fromGraph(new SocketStage(this, writeTimeout)).detach();
    }

    /** Makes reads return slices of pooled arrays. Only TLS benefits, because Pekko's HTTP parser copies slices. */
    public SocketConnection forTls() {
        carriesTls = true;
        return this;
    }

    /** Registers the stream's callback, which is called on the selector thread. */
    void subscribe(Consumer<Event> events) {
        stream = events;
    }

    /**
     * Returns the next input event if one is available. Otherwise returns null, and the event is later delivered to the
     * callback. The caller must wait for that event before it calls this method again.
     */
    @Nullable
    Event next() {
        sizes.holds(0);
        synchronized (this) {
            if (isWatched(SelectionKey.OP_READ)) {
                awaited = true;
                return null;
            }
        }
        Event event = read();
        if (event != null) {
            return event;
        }
        synchronized (this) {
            awaited = true;
            return watch(SelectionKey.OP_READ);
        }
    }

    /** Writes without blocking and returns the unwritten bytes. If any remain, a WRITABLE event follows. */
    ByteString write(ByteString bytes) throws IOException {
        ByteBuffer buffer = BUFFER.get();
        ByteString left = bytes;
        while (!left.isEmpty()) {
            left.copyToBuffer(buffer.clear());
            left = left.drop(channel.write(buffer.flip()));
            if (buffer.hasRemaining()) {
                Failed failed = watch(SelectionKey.OP_WRITE);
                if (failed != null) {
                    throw failed.cause;
                }
                break;
            }
        }
        writeBlocked = !left.isEmpty();
        return left;
    }

    /** Returns true while a write is waiting for the peer to read earlier data. */
    public boolean isWriteBlocked() {
        return writeBlocked;
    }

    /** Handles the operations that the selector reports as ready. Called on the selector thread. */
    void onSelected() {
        try {
            ready(key.readyOps());
        } catch (CancelledKeyException e) {
            LOG.trace("The connection with {} was closed concurrently", remoteAddress);
        } catch (RuntimeException | OutOfMemoryError e) {
            // Do not rethrow, because all other connections depend on this thread. Fail only this connection.
            LOG.warn("Resetting the connection with {}", remoteAddress, e);
            fail(new IOException(e));
        }
    }

    private void ready(int operations) {
        if ((operations & SelectionKey.OP_WRITE) != 0) {
            key.interestOpsAnd(~SelectionKey.OP_WRITE);
            deliver(Signal.WRITABLE);
        }
        if ((operations & SelectionKey.OP_READ) != 0 && claimRead()) {
            Event event = read();
            if (event == null) {
                synchronized (this) {
                    awaited = true;
                }
            } else {
                deliver(event);
            }
        }
    }

    /**
     * Returns true if the stream is waiting for input, in which case the selector thread must do the read. Otherwise
     * clears the interest in OP_READ.
     */
    private synchronized boolean claimRead() {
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
            hold(count);
            buffer.flip();
            return new Received(carriesTls ? BufferPool.paddedCopyOf(buffer) : BufferPool.copyOf(buffer));
        } catch (IOException e) {
            return new Failed(e);
        }
    }

    private void hold(int bytes) {
        sizes.holds(bytes);
        // The stream may have closed the socket while the selector thread was reading.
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

    /** Registers interest in an operation. Returns a failure event if the socket is closed, and otherwise null. */
    private @Nullable Failed watch(int operation) {
        try {
            key.interestOpsOr(operation);
            key.selector().wakeup();
            return null;
        } catch (CancelledKeyException e) {
            return new Failed(new ClosedChannelException());
        }
    }

    private void deliver(Event event) {
        Consumer<Event> events = stream;
        if (events != null) {
            events.accept(event);
        }
    }

    /** Resets the connection and notifies its stream. */
    public void fail(IOException cause) {
        abort();
        deliver(new Failed(cause));
    }

    /** Half-closes the connection. The peer may continue to send. */
    void endOutput() throws IOException {
        channel.shutdownOutput();
    }

    /** Resets the connection, so that the peer does not mistake a partial response for a complete one. */
    public void abort() {
        try {
            if (channel.isOpen()) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            LOG.debug("Cannot reset the connection from {}; closing it instead", remoteAddress, e);
        }
        close();
    }

    /** Closes the connection normally. Data that was already written is still delivered. */
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the connection from {}", remoteAddress, e);
        }
        sizes.holds(0);
        closed.accept(this);
    }
}
