package flare.metadata;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** Records metrics for commands and queries: their latency (also on failure) and the number in flight. */
public final class MeteredMetadata extends ForwardingMetadata {

    private final LongSupplier nanoClock;
    private final AtomicInteger commands = new AtomicInteger();
    private final AtomicInteger queries = new AtomicInteger();
    private final Timer commits;
    private final Timer reads;

    public MeteredMetadata(Metadata delegate, MeterRegistry registry, LongSupplier nanoClock) {
        super(() -> delegate);
        this.nanoClock = nanoClock;
        commits = timer(registry, "flare.metadata.commit", "Time from submitting a command to its outcome");
        reads = timer(registry, "flare.metadata.read", "Time to run a linearizable query");
        gauge(registry, "flare.metadata.commands.pending", "Commands in flight", commands);
        gauge(registry, "flare.metadata.queries.pending", "Queries in flight", queries);
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        long begin = begin(commands);
        return super.submit(command, limit).whenComplete((result, failure) -> end(commands, commits, begin));
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        long begin = begin(queries);
        return super.read(query).whenComplete((result, failure) -> end(queries, reads, begin));
    }

    private long begin(AtomicInteger pending) {
        pending.incrementAndGet();
        return nanoClock.getAsLong();
    }

    private void end(AtomicInteger pending, Timer timer, long begin) {
        pending.decrementAndGet();
        timer.record(nanoClock.getAsLong() - begin, TimeUnit.NANOSECONDS);
    }

    private static Timer timer(MeterRegistry registry, String name, String description) {
        return Timer.builder(name).description(description).register(registry);
    }

    private static void gauge(MeterRegistry registry, String name, String description, AtomicInteger value) {
        Gauge.builder(name, value, AtomicInteger::get).description(description).register(registry);
    }
}
