package flare.http.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.apache.pekko.Done;
import org.apache.pekko.io.Inet.SocketOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listening port, and the one thread that waits for all its sockets. That thread ends when the port is unbound and the last
 * connection has closed.
 */
public final class Listener {

    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

    /** After an accept that failed, as for want of descriptors, or while no more are wanted: the port would be ready again at once. */
    private static final Duration REST = Duration.ofMillis(100);

    /** Those that are open get their turn in between. */
    private static final int ACCEPTED_AT_ONCE = 16;

    private final ServerSocketChannel channel;
    private final Selector selector;
    private final SelectionKey key;
    private final int port;
    private final Rules rules;
    private final Consumer<SocketConnection> accepted;
    private final ReadSizes sizes = new ReadSizes();
    private final Set<SocketConnection> open = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Done> unbound = new CompletableFuture<>();

    private volatile boolean unbinding;
    private volatile boolean closing;
    private boolean failing;
    private long restUntilNanos;

    /**
     * @param backlog connections that wait to be accepted
     * @param accepts whether another is wanted beside so many that are open
     * @param writeTimeout a connection is reset when its client accepts none of the pending bytes for this long
     */
    public record Rules(int backlog, IntPredicate accepts, Duration writeTimeout, Iterable<SocketOption> options) {}

    private Listener(ServerSocketChannel channel, Selector selector, Rules rules, Consumer<SocketConnection> accepted)
            throws IOException {
        this.channel = channel;
        this.selector = selector;
        this.key = channel.register(selector, SelectionKey.OP_ACCEPT);
        this.port = channel.socket().getLocalPort();
        this.rules = rules;
        this.accepted = accepted;
    }

    /** @param accepted gets each connection, on the port's thread: it must not wait, and has the socket run or aborted */
    public static Listener bind(InetSocketAddress address, Rules rules, Consumer<SocketConnection> accepted)
            throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException("no address is known of " + address.getHostString());
        }
        Selector selector = Selector.open();
        ServerSocketChannel channel = null;
        try {
            channel = ServerSocketChannel.open();
            // What closed connections left behind is no obstacle to a restart.
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            for (SocketOption option : rules.options) {
                option.beforeServerSocketBind(channel.socket());
            }
            channel.bind(address, rules.backlog).configureBlocking(false);
            Listener listener = new Listener(channel, selector, rules, accepted);
            Thread thread = new Thread(listener::run, "flare-port-" + listener.port);
            thread.setDaemon(true);
            thread.start();
            return listener;
        } catch (IOException | RuntimeException e) {
            try (selector) {
                if (channel != null) {
                    channel.close();
                }
            }
            throw e;
        }
    }

    /** The one that is bound, also where any free one was asked for. */
    public int port() {
        return port;
    }

    /** Completes when the port is free, and the last connection that it accepted was handed on. Those go on. */
    public CompletionStage<Done> unbind() {
        unbinding = true;
        selector.wakeup();
        return unbound.minimalCompletionStage();
    }

    /** Unbinds, and resets all connections. */
    public void close() {
        closing = true;
        selector.wakeup();
    }

    private void run() {
        try (selector;
                channel) {
            while (!closing && !(unbound.isDone() && open.isEmpty())) {
                if (unbinding && channel.isOpen()) {
                    channel.close();
                    // The system keeps the port until the selector has let go of it.
                    selector.selectNow(this::ready);
                    unbound.complete(Done.getInstance());
                } else {
                    boolean rests =
                            (failing && System.nanoTime() - restUntilNanos < 0) || !rules.accepts.test(open.size());
                    if (channel.isOpen()) {
                        key.interestOps(rests ? 0 : SelectionKey.OP_ACCEPT);
                    }
                    selector.select(this::ready, rests ? REST.toMillis() : 0);
                }
            }
        } catch (IOException e) {
            LOG.error("port {} takes no more connections", port, e);
        } finally {
            open.forEach(socket -> socket.broke(new IOException("the port was closed")));
            unbound.complete(Done.getInstance());
        }
    }

    private void ready(SelectionKey ready) {
        if (ready.attachment() instanceof SocketConnection socket) {
            try {
                socket.ready(ready.readyOps());
            } catch (CancelledKeyException e) {
                LOG.trace("its stream has just closed {}", socket.remoteAddress());
            } catch (RuntimeException | OutOfMemoryError e) {
                // The end of one connection, and not of the thread that all depend on.
                LOG.warn("the connection of {} is reset", socket.remoteAddress(), e);
                socket.broke(new IOException(e));
            }
        } else {
            acceptSome();
        }
    }

    private void acceptSome() {
        try {
            for (int i = 0; i < ACCEPTED_AT_ONCE && rules.accepts.test(open.size()); i++) {
                SocketChannel connection = channel.accept();
                if (connection == null) {
                    return;
                }
                failing = false;
                take(connection);
            }
        } catch (IOException e) {
            if (!failing) {
                LOG.warn("port {} accepts no connection for now: {}", port, e.getMessage());
            }
            failing = true;
            restUntilNanos = System.nanoTime() + REST.toNanos();
        }
    }

    private void take(SocketChannel connection) throws IOException {
        SocketConnection socket;
        try {
            connection.configureBlocking(false);
            rules.options.forEach(option -> option.afterConnect(connection.socket()));
            socket = new SocketConnection(
                    connection, connection.register(selector, 0), rules.writeTimeout, sizes.another(), this::closed);
        } catch (IOException | RuntimeException e) {
            LOG.debug("a connection to port {} ended before it was taken", port, e);
            connection.close();
            return;
        }
        open.add(socket);
        try {
            accepted.accept(socket);
        } catch (RuntimeException e) {
            LOG.warn("the connection of {} is not served", socket.remoteAddress(), e);
            socket.abort();
        }
    }

    /** The descriptor is given back, and the client told, when the selector has let go of it. */
    private void closed(SocketConnection socket) {
        open.remove(socket);
        selector.wakeup();
    }
}
