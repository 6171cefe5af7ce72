package flare.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Drives thousands of identically behaving connections to one server from a single thread. The connections use several
 * local addresses so that there are enough ports. Like a hostile client, the swarm keeps its sockets open until it is
 * closed, whatever the server does.
 */
final class ConnectionSwarm implements AutoCloseable {

    private static final int SOURCES = 8;
    private static final int CONNECTING_AT_ONCE = 256;
    private static final int ANSWER_BYTES = 512;
    private static final long SELECT_MILLIS = 20;

    private final URI server;
    private final Behavior manner;
    private final List<Connection> connections = new ArrayList<>();
    private final Queue<Connection> toConnect = new ArrayDeque<>();
    private final Queue<Connection> due = new PriorityQueue<>(Comparator.comparingLong(member -> member.dueNanos));
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(64 * 1024);
    private final Selector selector;
    private final Thread thread;
    private int connecting;
    private volatile boolean closing;

    /**
     * The behavior of each connection.
     *
     * @param opening the text sent right after connecting
     * @param every the interval between steps
     * @param piece the bytes sent in the n-th step
     * @param readBytes the response bytes read per step, or -1 to read everything as it arrives
     */
    record Behavior(String opening, Duration every, IntFunction<byte[]> piece, int readBytes) {

        private static final byte[] NOTHING = {};

        /** Sends one request, reads the response and stays connected. */
        static Behavior idle(String request) {
            return new Behavior(request, Duration.ofHours(1), turn -> NOTHING, -1);
        }

        /** Sends one header byte per step and never completes the headers. */
        static Behavior slowHead(String head, Duration every) {
            byte[] bytes = head.getBytes(StandardCharsets.US_ASCII);
            return new Behavior("", every, turn -> new byte[] {turn < bytes.length ? bytes[turn] : (byte) 'a'}, -1);
        }

        static Behavior slowBody(String head, Duration every, int bytes) {
            byte[] piece = new byte[bytes];
            return new Behavior(head, every, turn -> piece, -1);
        }

        static Behavior slowRead(String request, Duration every, int bytes) {
            return new Behavior(request, every, turn -> NOTHING, bytes);
        }

        private boolean takesAll() {
            return readBytes < 0;
        }
    }

    /** One connection. Only the swarm's thread writes the volatile fields. */
    static final class Connection {
        private final int number;
        private @Nullable SocketChannel channel;
        private long dueNanos;
        private int turn;
        private volatile @Nullable String address;
        private volatile long begunNanos;
        private volatile String answer = "";
        private volatile long endedNanos;
        private volatile @Nullable String end;

        private Connection(int number) {
            this.number = number;
        }

        /** Returns the local address, such as {@code 127.0.0.2:40000}, or null before the connection is established. */
        @Nullable
        String address() {
            return address;
        }

        /** Returns the time at which the connection was established. */
        long begunNanos() {
            return begunNanos;
        }

        /** Returns the status line of the response. */
        String status() {
            return answer.lines().findFirst().orElse("");
        }

        /** Returns the time at which the client saw the connection end, if it has ended. */
        long endedNanos() {
            return endedNanos;
        }

        /** Returns how the connection ended, or null if it is still open. */
        @Nullable
        String end() {
            return end;
        }
    }

    ConnectionSwarm(URI server, int count, Behavior manner) throws IOException {
        this.server = server;
        this.manner = manner;
        for (int i = 0; i < count; i++) {
            connections.add(new Connection(i));
        }
        toConnect.addAll(connections);
        selector = Selector.open();
        thread = new Thread(this::run, "crowd");
        thread.start();
    }

    List<Connection> connections() {
        return connections;
    }

    private void run() {
        try {
            while (!closing) {
                connectSome();
                selector.select(this::ready, SELECT_MILLIS);
                long now = System.nanoTime();
                for (Connection next = due.peek(); next != null && next.dueNanos - now <= 0; next = due.peek()) {
                    due.remove();
                    step(next, now);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private void connectSome() throws IOException {
        while (connecting < CONNECTING_AT_ONCE && !toConnect.isEmpty()) {
            Connection member = toConnect.remove();
            SocketChannel channel = SocketChannel.open(StandardProtocolFamily.INET);
            member.channel = channel;
            channel.configureBlocking(false);
            if (!manner.takesAll()) {
                channel.setOption(StandardSocketOptions.SO_RCVBUF, 4 * 1024);
            }
            byte[] source = {127, 0, 0, (byte) (2 + member.number % SOURCES)};
            channel.bind(new InetSocketAddress(InetAddress.getByAddress(source), 0));
            channel.register(selector, SelectionKey.OP_CONNECT, member);
            channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
            connecting++;
        }
    }

    private void ready(SelectionKey key) {
        Connection member = (Connection) key.attachment();
        try {
            if (key.isConnectable()) {
                connected(member, key);
            } else if (key.isReadable()) {
                take(member, Integer.MAX_VALUE);
            }
        } catch (IOException e) {
            ended(member, String.valueOf(e.getMessage()));
        }
    }

    private void connected(Connection member, SelectionKey key) throws IOException {
        connecting--;
        SocketChannel channel = (SocketChannel) key.channel();
        channel.finishConnect();
        InetSocketAddress local = (InetSocketAddress) channel.getLocalAddress();
        member.begunNanos = System.nanoTime();
        member.address = local.getAddress().getHostAddress() + ":" + local.getPort();
        key.interestOps(manner.takesAll() ? SelectionKey.OP_READ : 0);
        channel.write(ByteBuffer.wrap(manner.opening().getBytes(StandardCharsets.US_ASCII)));
        member.dueNanos = member.begunNanos + manner.every().toNanos();
        due.add(member);
    }

    private void step(Connection member, long now) {
        try {
            SocketChannel channel = member.channel;
            if (channel == null) {
                throw new IllegalStateException("a turn before the connection");
            }
            channel.write(ByteBuffer.wrap(manner.piece().apply(member.turn++)));
            if (!manner.takesAll()) {
                take(member, manner.readBytes());
            }
            member.dueNanos = now + manner.every().toNanos();
            due.add(member);
        } catch (IOException e) {
            ended(member, String.valueOf(e.getMessage()));
        }
    }

    private void take(Connection member, int most) throws IOException {
        SocketChannel channel = member.channel;
        if (channel == null) {
            throw new IllegalStateException("bytes before the connection");
        }
        buffer.clear().limit(Math.min(most, buffer.capacity()));
        int read = channel.read(buffer);
        if (read < 0) {
            ended(member, "end of stream");
        } else if (member.answer.length() < ANSWER_BYTES) {
            member.answer = member.answer.concat(
                    StandardCharsets.ISO_8859_1.decode(buffer.flip()).toString());
        }
    }

    /**
     * Records the end of the stream. The client keeps sending, because EOF only means that the server will send no
     * more.
     */
    private void ended(Connection member, String how) {
        if (member.end == null) {
            member.endedNanos = System.nanoTime();
            member.end = how;
        }
        SocketChannel channel = member.channel;
        SelectionKey key = channel == null ? null : channel.keyFor(selector);
        if (key != null && key.isValid()) {
            key.interestOps(0);
        }
    }

    @Override
    public void close() throws IOException {
        closing = true;
        selector.wakeup();
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        for (Connection member : connections) {
            if (member.channel != null) {
                member.channel.close();
            }
        }
        selector.close();
    }
}
