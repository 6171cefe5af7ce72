package flare.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy that simulates a bad link by flipping bits, closing connections, or slowing down traffic. */
public final class TcpProxy implements AutoCloseable {

    private static final int PIECE_BYTES = 64 * 1024;
    private static final long NEVER = Long.MAX_VALUE;

    private final ServerSocket listening;
    private final int target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Direction toTarget = new Direction();
    private final Direction fromTarget = new Direction();
    private volatile boolean closed;

    /** The faults for one direction, shared by all connections. */
    static final class Direction {
        private volatile long flipEvery = NEVER;
        private volatile long bytesPerSecond = NEVER;
        private volatile long lineBytesPerSecond = NEVER;
        private final AtomicLong lineFreeNanos = new AtomicLong(System.nanoTime());
        private volatile long delayMillis;
        private final AtomicLong passed = new AtomicLong();
        private final AtomicLong flipped = new AtomicLong();
        private volatile long cutEvery = NEVER;
        private final AtomicLong pieces = new AtomicLong();
        private final AtomicLong cut = new AtomicLong();

        /** Flips one bit in every {@code bytes} bytes. */
        void flipEvery(long bytes) {
            flipEvery = bytes;
        }

        /**
         * Closes the connection instead of forwarding one in every {@code count} reads. Traffic in the other direction
         * has already arrived, so dropping a response leaves a request that took effect but was not answered.
         */
        void cutEvery(long count) {
            cutEvery = count;
        }

        void sound() {
            flipEvery = NEVER;
            cutEvery = NEVER;
        }

        long cut() {
            return cut.get();
        }

        private boolean cuts() {
            long every = cutEvery;
            boolean cuts = every != NEVER && pieces.incrementAndGet() % every == 0;
            if (cuts) {
                cut.incrementAndGet();
            }
            return cuts;
        }

        /** Limits the rate of each connection. */
        void throttle(long limitBytesPerSecond) {
            bytesPerSecond = limitBytesPerSecond;
        }

        /** Limits the combined rate of all connections, like a low-bandwidth link. */
        void narrowTo(long limitBytesPerSecond) {
            lineBytesPerSecond = limitBytesPerSecond;
        }

        /** Adds latency to new connections without limiting their rate. */
        void delay(long millis) {
            delayMillis = millis;
        }

        private void takeTurn(int length) {
            long rate = lineBytesPerSecond;
            if (rate == NEVER) {
                return;
            }
            long now = System.nanoTime();
            long needed = 1_000_000_000L * length / rate;
            long done = lineFreeNanos.updateAndGet(free -> (free - now > 0 ? free : now) + needed);
            Sleep.millis((done - now) / 1_000_000);
        }

        long flipped() {
            return flipped.get();
        }

        private void spoil(byte[] bytes, int length) {
            long every = flipEvery;
            long before = passed.getAndAdd(length);
            if (every == NEVER) {
                return;
            }
            for (long at = (before / every + 1) * every; at < before + length; at += every) {
                bytes[(int) (at - before)] ^= (byte) (1 << (at / every % 8));
                flipped.incrementAndGet();
            }
        }
    }

    /** Starts listening on a free port. */
    public TcpProxy(int target) throws IOException {
        this.target = target;
        this.listening = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    /** Adds latency to the responses on new connections. */
    public void delayResponses(Duration delay) {
        fromTarget.delay(delay.toMillis());
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + listening.getLocalPort());
    }

    Direction toTarget() {
        return toTarget;
    }

    Direction fromTarget() {
        return fromTarget;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!closed) {
            try {
                Socket client = listening.accept();
                Socket server = reach(client);
                sockets.add(client);
                sockets.add(server);
                start(() -> pass(client, server, toTarget));
                start(() -> pass(server, client, fromTarget));
            } catch (IOException e) {
                // The proxy is closed or the target is not listening. The next connection may succeed.
            }
        }
    }

    /**
     * Connects to the target. On failure, closes the client's socket immediately instead of leaving it to the
     * collector.
     */
    private Socket reach(Socket client) throws IOException {
        try {
            return new Socket(InetAddress.getLoopbackAddress(), target);
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    private void pass(Socket from, Socket to, Direction direction) {
        byte[] bytes = new byte[PIECE_BYTES];
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = late(to.getOutputStream(), direction.delayMillis)) {
            for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                if (direction.cuts()) {
                    return;
                }
                direction.spoil(bytes, length);
                direction.takeTurn(length);
                out.write(bytes, 0, length);
                if (direction.bytesPerSecond != NEVER) {
                    Sleep.millis(1_000L * length / direction.bytesPerSecond);
                }
            }
        } catch (IOException e) {
            // One side has closed, so close the other side too.
        } finally {
            sockets.remove(from);
            sockets.remove(to);
        }
    }

    private static OutputStream late(OutputStream out, long delayMillis) {
        return delayMillis == 0 ? out : new DelayedStream(out, delayMillis);
    }

    @Override
    public void close() {
        closed = true;
        try {
            listening.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        closeConnections();
    }

    void closeConnections() {
        try {
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
