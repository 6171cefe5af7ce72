package flare.sync.client;

import flare.model.text.Durations;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A response body that fails if the server stalls or trickles. The JDK's own streams would wait forever, because the
 * timeout of a request ends with the response headers.
 *
 * <p>It holds only one delivery at a time, because the socket's receive buffer already reads ahead.
 */
final class ResponseBody implements BodySubscriber<ByteStream>, ByteStream {

    /** The amount of data that must arrive, unless the body ends, within each period of waiting. */
    private static final int MIN_BYTES_PER_PERIOD = 1024 * 1024;

    /** A period is long, because a store can send only white space for minutes while it completes an upload. */
    private static final int STALL_TIMEOUTS_PER_PERIOD = 15;

    private record Signal(
            List<ByteBuffer> buffers,
            boolean isEnd,
            @Nullable Throwable failure) {}

    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final String server;
    private final Duration stallTimeout;
    private final LongSupplier nanoTime;
    private Iterator<ByteBuffer> delivered = Collections.emptyIterator();
    private boolean needsRequest;
    private boolean ended;
    private long periodNanos;
    private long periodBytes;

    ResponseBody(String server, Duration stallTimeout, LongSupplier nanoTime) {
        this.server = server;
        this.stallTimeout = stallTimeout;
        this.nanoTime = nanoTime;
    }

    @Override
    public @Nullable ByteBuffer next() {
        while (!delivered.hasNext() && !ended) {
            if (needsRequest) {
                subscription.join().request(1);
            }
            long startNanos = nanoTime.getAsLong();
            Signal signal = take();
            if (signal.failure() != null) {
                throw RemoteException.connection(
                        server, "The connection to " + server + " broke during a response", signal.failure());
            }
            ended = signal.isEnd();
            requireProgress(signal, nanoTime.getAsLong() - startNanos);
            delivered = signal.buffers().iterator();
            needsRequest = true;
        }
        return delivered.hasNext() ? delivered.next() : null;
    }

    /** Counts only the time spent waiting for the server, so that a reader with a rate limit does not fail. */
    private void requireProgress(Signal signal, long waitedNanos) {
        Duration period = stallTimeout.multipliedBy(STALL_TIMEOUTS_PER_PERIOD);
        periodNanos += waitedNanos;
        for (ByteBuffer buffer : signal.buffers()) {
            periodBytes += buffer.remaining();
        }
        if (periodBytes >= MIN_BYTES_PER_PERIOD) {
            periodNanos = 0;
            periodBytes = 0;
        } else if (!ended && periodNanos > period.toNanos()) {
            throw RemoteException.connection(
                    server,
                    "The response from " + server + " is too slow: only " + periodBytes + " bytes arrived in "
                            + Durations.format(period),
                    null);
        }
    }

    private Signal take() {
        try {
            Signal signal = signals.poll(stallTimeout.toNanos(), TimeUnit.NANOSECONDS);
            if (signal == null) {
                throw S3Client.stalled(server, stallTimeout);
            }
            return signal;
        } catch (InterruptedException e) {
            throw RetryPolicy.cancelled();
        }
    }

    /** Closes the connection unless the body was read to its end. */
    @Override
    public void close() {
        if (!ended) {
            var _ = subscription.thenAccept(Flow.Subscription::cancel);
        }
    }

    @Override
    public CompletionStage<ByteStream> getBody() {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription.complete(started);
        started.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        signals.add(new Signal(buffers, false, null));
    }

    @Override
    public void onError(Throwable failure) {
        signals.add(new Signal(List.of(), true, failure));
    }

    @Override
    public void onComplete() {
        signals.add(new Signal(List.of(), true, null));
    }
}
