package flare.http.server;

import flare.http.GuardHeaders;
import flare.util.FlowStage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Validates request framing before Pekko's parser, which accepts bare line feeds, duplicate Content-Length headers
 * and folded headers, and does not report whether a length was declared (see decision 0009).
 *
 * <pre>
 *   socket ──bytes──► RequestGuard ──annotated heads, re-encoded chunked bodies──► Pekko's parser
 *                       HEAD → BODY(n) → HEAD …      CHUNKS → HEAD …      rejected: IGNORING
 * </pre>
 *
 * This is a custom stage because it tracks its position in the byte stream. A head is the request line and headers.
 * A valid head is passed on after forged {@link GuardHeaders} are removed and real ones are added. A head that is
 * invalid or times out is replaced by a request that carries {@link GuardHeaders#VIOLATION} and closes the connection.
 *
 * <p>To prevent request smuggling, nothing is passed on after an invalid head, invalid chunk framing, or a PUT or
 * POST without a length. During shutdown, no request is passed on after the current one. The stage still reads
 * the socket to detect when the client closes it, which confirms that the response has arrived.
 */
public final class RequestGuard extends FlowStage<ByteString, ByteString> {

    private static final String HEAD_TIMEOUT = "head";
    private static final String LINGER = "linger";

    private final Drain drain;
    private final Duration headTimeout;
    private final Optional<String> overload;

    private long announcedBytes;

    /**
     * @param drain signals a graceful shutdown, after which no further request is passed on
     * @param headTimeout the time allowed from the first to the last byte of a request head
     * @param overload if present, the reason for rejecting the first request
     */
    RequestGuard(Drain drain, Duration headTimeout, Optional<String> overload) {
        this.drain = drain;
        this.headTimeout = headTimeout;
        this.overload = overload;
    }

    /** Returns true if the connection's first request will be rejected. */
    boolean isOverloaded() {
        return overload.isPresent();
    }

    /**
     * Returns the remaining length of the current body, or 0 if it is unknown or the client is waiting for 100 Continue.
     * Not thread-safe: call it only from a stage that is fused with this one.
     */
    long announcedBytes() {
        return announcedBytes;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private enum Mode {
        HEAD,
        BODY,
        CHUNKS,
        IGNORING
    }

    private final class Logic extends TimerGraphStageLogic implements Drain.Listener {
        private Mode mode = Mode.HEAD;
        private ByteString unread = ByteString.emptyByteString();
        private ByteString checked = ByteString.emptyByteString();
        private int headScanned;
        private long bodyLeft;
        /** True from a head with Expect until the first byte of its body. */
        private boolean clientWaits;

        private ChunkScanner chunks = new ChunkScanner();
        private boolean draining;
        private boolean hadEmptyLine;
        private final AsyncCallback<Done> drained = createAsyncCallback(done -> {
            draining = true;
            endIfBetweenRequests();
        });

        Logic() {
            super(shape);
            setHandler(in, new FromSocket());
            setHandler(out, new ToParser());
        }

        @Override
        public void preStart() {
            drain.add(this);
        }

        @Override
        public void postStop() {
            drain.remove(this);
        }

        @Override
        public void drainBegan() {
            drained.invoke(Done.getInstance());
        }

        private void endIfBetweenRequests() {
            if (draining && mode == Mode.HEAD && unread.isEmpty() && checked.isEmpty()) {
                mode = Mode.IGNORING;
                complete(out);
                pullIfPossible();
            }
        }

        private void watchHead() {
            boolean begun = mode == Mode.HEAD && !unread.isEmpty();
            if (begun && !isTimerActive(HEAD_TIMEOUT)) {
                scheduleOnce(HEAD_TIMEOUT, headTimeout);
            } else if (!begun) {
                cancelTimer(HEAD_TIMEOUT);
            }
        }

        @Override
        public void onTimer(Object key) {
            if (key.equals(LINGER)) {
                completeStage();
            } else if (hasBeenPulled(in)) {
                reject("The request headers were not received within " + headTimeout.toMillis() + " ms");
                unread = ByteString.emptyByteString();
                pushOrPull();
            } else {
                // The previous request is still being handled, so the delay is not the client's fault.
                scheduleOnce(HEAD_TIMEOUT, headTimeout);
            }
        }

        private void read() {
            boolean progress = true;
            while (progress && !unread.isEmpty()) {
                progress = switch (mode) {
                    case HEAD -> readHead();
                    case BODY -> readBody();
                    case CHUNKS -> readChunks();
                    case IGNORING -> ignore();
                };
            }
        }

        private boolean readHead() {
            if (!hadEmptyLine && beginsWithEmptyLine()) {
                // Skip the empty line that some old clients send after a body (RFC 9112 section 2.2).
                hadEmptyLine = true;
                unread = unread.drop(2);
                return true;
            }
            int end = RequestHead.end(unread, headScanned);
            if (end == RequestHead.UNFINISHED) {
                headScanned = Math.max(0, unread.size() - 3);
                return unread.size() > RequestHead.MAX_BYTES && reject("The request headers are too large");
            }
            if (end == RequestHead.BAD_LINE_END) {
                return reject("A request or header line does not end with CR LF");
            }
            RequestHead head = RequestHead.parse(unread.slice(0, end).decodeString(StandardCharsets.ISO_8859_1));
            if (head.violation().isPresent()) {
                String reason = head.violation().get();
                return reject(
                        GuardHeaders.VIOLATION,
                        reason + (head.unimplemented() ? "\r\n" + GuardHeaders.UNIMPLEMENTED + ": 1" : ""));
            }
            if (overload.isPresent()) {
                return reject(GuardHeaders.OVERLOAD, overload.get());
            }
            pass(head.annotated());
            unread = unread.drop(end);
            headScanned = 0;
            hadEmptyLine = false;
            bodyLeft = head.length();
            clientWaits = head.expects();
            mode = head.last() ? Mode.IGNORING : head.chunked() ? Mode.CHUNKS : bodyLeft > 0 ? Mode.BODY : Mode.HEAD;
            chunks = new ChunkScanner();
            return true;
        }

        private boolean beginsWithEmptyLine() {
            return unread.size() >= 2 && unread.apply(0) == '\r' && unread.apply(1) == '\n';
        }

        private boolean readBody() {
            int take = (int) Math.min(bodyLeft, unread.size());
            checked = checked.concat(unread.take(take));
            unread = unread.drop(take);
            bodyLeft -= take;
            clientWaits = false;
            mode = bodyLeft == 0 ? Mode.HEAD : Mode.BODY;
            return true;
        }

        private boolean readChunks() {
            int taken = chunks.scan(unread);
            checked = checked.concat(chunks.takeRecoded());
            unread = unread.drop(taken);
            if (chunks.isBad()) {
                mode = Mode.IGNORING;
                unread = ByteString.emptyByteString();
            } else if (chunks.isDone()) {
                mode = Mode.HEAD;
            }
            return true;
        }

        private boolean ignore() {
            unread = ByteString.emptyByteString();
            return true;
        }

        private boolean reject(String reason) {
            return reject(GuardHeaders.VIOLATION, reason);
        }

        private boolean reject(String header, String reason) {
            pass("GET / HTTP/1.1\r\nHost: refused\r\n" + header + ": " + reason + "\r\nConnection: close\r\n\r\n");
            mode = Mode.IGNORING;
            return true;
        }

        private void pass(String head) {
            checked = checked.concat(ByteString.fromString(head, StandardCharsets.ISO_8859_1));
        }

        /** Pushes the validated bytes or pulls more input. Ends the input if a body had invalid framing. */
        private void pushOrPull() {
            if (!checked.isEmpty() && isAvailable(out)) {
                announcedBytes = mode == Mode.BODY && !clientWaits ? bodyLeft : 0;
                push(out, checked);
                checked = ByteString.emptyByteString();
            }
            if (chunks.isBad() && checked.isEmpty() && !isClosed(out)) {
                complete(out);
                scheduleOnce(LINGER, headTimeout);
            }
            endIfBetweenRequests();
            boolean wanted = isClosed(out) || isAvailable(out) || mode == Mode.IGNORING;
            if (wanted && checked.isEmpty()) {
                pullIfPossible();
            }
            watchHead();
        }

        private void pullIfPossible() {
            if (!isClosed(in) && !hasBeenPulled(in)) {
                pull(in);
            }
        }

        private final class FromSocket extends AbstractInHandler {
            @Override
            public void onPush() {
                // Leftover bytes are an incomplete request head. Compact them, because heads are scanned byte by byte.
                unread = unread.isEmpty() ? grab(in) : unread.concat(grab(in)).compact();
                read();
                pushOrPull();
            }

            @Override
            public void onUpstreamFinish() {
                ByteString rest = checked.concat(unread);
                if (rest.isEmpty() || isClosed(out)) {
                    completeStage();
                } else {
                    emit(out, rest, RequestGuard.Logic.this::completeStage);
                }
            }
        }

        private final class ToParser extends AbstractOutHandler {
            @Override
            public void onPull() {
                pushOrPull();
            }
        }
    }
}
