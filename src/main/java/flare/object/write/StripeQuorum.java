package flare.object.write;

import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tracks which shards of one stripe are durable or missing, and decides when a stalled shard may be given up. A shard
 * that the quorum needs is never given up for being slow, so an overloaded cluster delays uploads instead of failing
 * them. This class does no I/O and reads no clock. Not thread-safe.
 */
final class StripeQuorum {

    private final int allowedMissing;
    /** Positions that are missing or may become so, because they have no node or were given up. */
    private final Set<Integer> atRisk = new HashSet<>();

    private final Map<Integer, FlareException> missing = new TreeMap<>();
    /** The time from the last byte of each durable shard to its receipt, by position. */
    private final Map<Integer, Long> latencyNanos = new TreeMap<>();

    private int shards;
    private OptionalLong reachedNanos = OptionalLong.empty();

    /**
     * Creates the state of a new stripe.
     *
     * @param shards the expected number of shards, including parity
     * @param placed the number of leading positions that have a node
     */
    StripeQuorum(int shards, int placed, int allowedMissing) {
        this.shards = shards;
        this.allowedMissing = allowedMissing;
        for (int position = placed; position < shards; position++) {
            atRisk.add(position);
        }
    }

    /** Lowers the number of shards, because a body of unknown length has ended within this stripe. */
    void shorten(int actualShards) {
        shards = actualShards;
        atRisk.removeIf(position -> position >= actualShards);
    }

    void markDurable(int position, long lastByteNanos, long nowNanos) {
        atRisk.remove(position);
        latencyNanos.put(position, nowNanos - lastByteNanos);
        if (reachedNanos.isEmpty() && latencyNanos.size() >= shards - allowedMissing) {
            reachedNanos = OptionalLong.of(nowNanos);
        }
    }

    void markMissing(int position, FlareException cause) {
        atRisk.add(position);
        missing.put(position, cause);
    }

    /**
     * Returns true if a shard that makes no progress may be given up. A shard whose node has stopped reading blocks the
     * rest of the body, so it is given up if the stripe can spare it. A shard that only awaits its receipt blocks
     * nothing, so it is given up when the quorum has been durable for {@code lagNanos}.
     */
    boolean tryGiveUp(int position, boolean stoppedReading, long nowNanos, long lagNanos) {
        boolean quorumWaited = reachedNanos.isPresent() && nowNanos - reachedNanos.getAsLong() >= lagNanos;
        boolean canSpare = atRisk.size() - (atRisk.contains(position) ? 1 : 0) < allowedMissing;
        if (quorumWaited || (stoppedReading && canSpare)) {
            atRisk.add(position);
            return true;
        }
        return false;
    }

    boolean isUnreachable() {
        return missing.size() > allowedMissing;
    }

    /** Returns true if every shard is either durable or missing. */
    boolean isComplete() {
        return latencyNanos.size() + missing.size() == shards;
    }

    /** Returns whether each durable shard was slow compared with the median, by position. */
    Map<Integer, Boolean> slowShards() {
        long[] sorted = latencyNanos.values().stream()
                .mapToLong(nanos -> nanos)
                .sorted()
                .toArray();
        long median = sorted[(sorted.length - 1) / 2];
        return latencyNanos.entrySet().stream()
                .collect(
                        Collectors.toMap(Map.Entry::getKey, entry -> StragglerPolicy.isSlow(entry.getValue(), median)));
    }

    /** Returns the error for an unreachable quorum. It blames full or busy nodes if they would have been enough. */
    FlareException failure(ChunkId stripe) {
        int excess = missing.size() - allowedMissing;
        long full = count(Fault.INSUFFICIENT_STORAGE);
        Fault otherwise = full + count(Fault.SLOW_DOWN) >= excess ? Fault.SLOW_DOWN : Fault.UNAVAILABLE;
        return new FlareException(
                full >= excess ? Fault.INSUFFICIENT_STORAGE : otherwise,
                "Cannot write the " + (shards - allowedMissing) + " required shards of stripe " + stripe + ". "
                        + missing.values().stream().map(Throwable::getMessage).collect(Collectors.joining(". ")));
    }

    private long count(Fault fault) {
        return missing.values().stream().filter(cause -> cause.fault() == fault).count();
    }
}
