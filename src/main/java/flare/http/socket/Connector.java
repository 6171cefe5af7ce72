package flare.http.socket;

import flare.util.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens outgoing connections, and runs a selector thread for them. The thread exists only while a connection is open.
 */
public final class Connector {

    private static final Logger LOG = LoggerFactory.getLogger(Connector.class);

    /** Reading is the largest part of a selector thread's work, so the number of threads grows with the processors. */
    private static final List<Connector> CONNECTORS = Stream.generate(Connector::new)
            .limit(Math.max(1, Runtime.getRuntime().availableProcessors() / 2))
            .toList();

    /** Outgoing connections need no budget, because each transfer has already reserved memory for its buffers. */
    private static final ReadSizes SIZES = new ReadSizes(Long.MAX_VALUE / 2);

    /** A wakeup can be lost when the last socket closes, so the thread also checks periodically whether to end. */
    private static final long SELECT_MILLIS = 5000;

    /** The selector of the running thread, or null if there is no thread. */
    private @Nullable Selector selector;

    private record Attempt(CompletableFuture<SocketConnection> result, Duration writeTimeout) {}

    private Connector() {}

    /**
     * Connects without blocking. The stage completes on a selector or timer thread, so its callbacks must not block.
     * The caller must either materialize the connection's flow or abort the connection, or the socket leaks.
     *
     * @param writeTimeout the connection is reset when the server accepts none of the pending bytes for this long
     */
    public static CompletionStage<SocketConnection> connect(
            InetSocketAddress address, Duration connectTimeout, Duration writeTimeout) {
        Attempt attempt = new Attempt(new CompletableFuture<>(), writeTimeout);
        try {
            if (address.isUnresolved()) {
                throw new UnknownHostException("Cannot resolve host " + address.getHostString());
            }
            CONNECTORS
                    .get(ThreadLocalRandom.current().nextInt(CONNECTORS.size()))
                    .start(address, attempt);
        } catch (IOException | RuntimeException e) {
            attempt.result.completeExceptionally(e);
        }
        CompletableFuture.delayedExecutor(connectTimeout.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> attempt.result.completeExceptionally(new SocketTimeoutException(
                        "Cannot connect to " + address + " within " + connectTimeout.toMillis() + " ms")));
        return attempt.result.minimalCompletionStage();
    }

    private void start(InetSocketAddress address, Attempt attempt) throws IOException {
        SocketChannel channel = SocketChannel.open();
        var _ = attempt.result.whenComplete((connection, failure) -> {
            if (failure != null) {
                close(channel);
            }
        });
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        boolean connected = channel.connect(address);
        // The selector never reports a connected socket as connectable, but does report it as writable.
        register(channel, connected ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT, attempt);
    }

    private synchronized void register(SocketChannel channel, int operation, Attempt attempt) throws IOException {
        Selector running = selector;
        Selector used = running == null ? Selector.open() : running;
        try {
            channel.register(used, operation, attempt);
            if (running == null) {
                DaemonThreads.start("flare-connections", () -> run(used));
                selector = used;
            }
        } finally {
            if (selector == null) {
                used.close();
            }
        }
        used.wakeup();
    }

    private void run(Selector own) {
        try (own) {
            try {
                do {
                    own.select(this::ready, SELECT_MILLIS);
                } while (!stopIfUnused(own));
            } finally {
                failRemaining(own);
            }
        } catch (IOException e) {
            LOG.error("The selector for outgoing connections has failed", e);
        }
    }

    /** Fails any connections of a thread that is ending, so that callers reconnect through a new thread. */
    private void failRemaining(Selector own) {
        synchronized (this) {
            if (own.equals(selector)) {
                selector = null;
            }
        }
        for (SelectionKey key : own.keys()) {
            if (key.attachment() instanceof SocketConnection socket) {
                socket.fail(new IOException("the selector thread has failed"));
            }
        }
    }

    private synchronized boolean stopIfUnused(Selector own) {
        if (own.keys().isEmpty()) {
            selector = null;
        }
        return selector == null;
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof SocketConnection socket) {
            socket.onSelected();
        } else if (key.attachment() instanceof Attempt attempt) {
            finish(key, attempt);
        }
    }

    private void finish(SelectionKey key, Attempt attempt) {
        SocketChannel channel = (SocketChannel) key.channel();
        try {
            if (channel.finishConnect()) {
                key.interestOps(0);
                // A socket is fully closed only when the selector deregisters it, so closing must wake the selector.
                attempt.result.complete(new SocketConnection(
                        channel,
                        key,
                        attempt.writeTimeout,
                        SIZES.newSocket(),
                        closed -> key.selector().wakeup()));
            }
        } catch (IOException | CancelledKeyException e) {
            attempt.result.completeExceptionally(e);
        }
    }

    private synchronized void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a socket that failed to connect", e);
        }
        if (selector != null) {
            selector.wakeup();
        }
    }
}
