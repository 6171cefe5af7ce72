package flare.metadata;

import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ModelState;
import flare.metadata.state.ReplicatedState;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * A {@link Metadata} without Raft or a disk, for the tests of other packages. Each command is applied immediately on
 * the caller's thread, under one lock. The session is only renewed by calling {@link #renew()}.
 */
public final class InMemoryMetadata implements Metadata {

    private long term = 1;

    private final ReplicatedState state;
    private final LongSupplier clockMillis;
    private long sequence;
    private long queries;
    private boolean unavailable;
    private MemorySession session;

    /** Creates a cluster with these settings, an open session and the bucket {@code object}, which has id 1. */
    public InMemoryMetadata(ClusterSettings settings, LongSupplier clockMillis) {
        this(settings, clockMillis, FeatureLevel.SUPPORTED);
    }

    /** Creates a cluster at the given feature level. A level below the highest simulates an upgrade in progress. */
    public InMemoryMetadata(ClusterSettings settings, LongSupplier clockMillis, int featureLevel) {
        this(settings, clockMillis, featureLevel, new ModelState());
    }

    /** Creates a cluster on an empty state, such as the real one for a test that has too much data for the model. */
    public InMemoryMetadata(
            ClusterSettings settings, LongSupplier clockMillis, int featureLevel, ReplicatedState state) {
        this.state = state;
        this.clockMillis = clockMillis;
        this.session = new MemorySession(
                apply(0, new Command.OpenSession(Command.OpenSession.processOf("api-1"), Optional.empty())));
        apply(0, new Command.InitCluster(new UUID(0, 2), settings));
        for (int level = 2; level <= featureLevel; level++) {
            apply(session.number, new Command.RaiseFeatureLevel(level));
        }
    }

    /** Creates a cluster with one copy, 64 KiB chunks, round-robin placement and the system clock. */
    public InMemoryMetadata() {
        this(new ClusterSettings(1, 64 * 1024, "round-robin"), System::currentTimeMillis);
    }

    /** Adds nodes 1 to {@code count} with UUID (0, id), URL {@code http://127.0.0.1:{20000 + id}}, zone {@code z{id}}. */
    public InMemoryMetadata withNodes(int count) {
        for (int id = 1; id <= count; id++) {
            URI url = URI.create("http://127.0.0.1:" + (20_000 + id));
            NodeId made = apply(0, new Command.AddNode(new UUID(0, id), url, "z" + id, 1.0));
            if (made.value() != id) {
                throw new AssertionError("node " + id + " became " + made);
            }
        }
        return this;
    }

    /** While true, commands and queries fail with UNAVAILABLE and have no effect, as if there were no leader. */
    public synchronized void setUnavailable(boolean on) {
        unavailable = on;
    }

    /** Returns the term that coordinator commands must carry. */
    public synchronized long term() {
        return term;
    }

    /** Returns the number of commands and queries so far. */
    public synchronized long calls() {
        return sequence + queries;
    }

    /** Simulates an election, after which commands of the previous term are rejected. */
    public synchronized void elect() {
        term++;
    }

    /** Renews the session, as a real process does every few seconds. */
    public synchronized void renew() {
        List<Command.NewContent.Blob> reported = List.copyOf(session.abandoned);
        apply(
                0,
                new Command.RenewSession(
                        session.number,
                        session.writeMark(),
                        session.readMark(state.applied().index()),
                        reported));
        reported.forEach(blob -> session.inFlight.remove(blob.id().counter()));
        session.abandoned.removeAll(reported);
    }

    /** Expires the session and opens a new one. */
    public synchronized void replaceSession() {
        apply(0, new Command.ExpireSession(session.number, term));
        session = new MemorySession(
                apply(0, new Command.OpenSession(Command.OpenSession.processOf("api-1"), Optional.empty())));
    }

    /** Opens the session of another process. */
    public synchronized Session openSession(String process) {
        return new MemorySession(
                apply(0, new Command.OpenSession(Command.OpenSession.processOf(process), Optional.empty())));
    }

    /** Applies a command without checking the feature level, like a log entry that an earlier version has written. */
    public synchronized void replay(Command<?> command) {
        apply(session.number, command);
    }

    @Override
    public synchronized <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        return submitInSession(session.number, command);
    }

    /** Applies a command of another process, whose session comes from {@link #openSession}. */
    public synchronized <R> CompletionStage<R> submitInSession(long sessionId, Command<R> command) {
        if (unavailable) {
            return CompletableFuture.failedFuture(new FlareException(Fault.UNAVAILABLE, "no leader"));
        }
        try {
            int level = state.query(new Query.GetCluster())
                    .map(ClusterState::featureLevel)
                    .orElse(1);
            CommandSpecs.of(command).requireLevel(level, command);
            return CompletableFuture.completedFuture(apply(sessionId, command));
        } catch (FlareException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    @Override
    public synchronized <R> CompletionStage<R> read(Query<R> query) {
        if (unavailable) {
            return CompletableFuture.failedFuture(new FlareException(Fault.UNAVAILABLE, "no leader"));
        }
        queries++;
        try {
            return CompletableFuture.completedFuture(state.query(query));
        } catch (FlareException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    @Override
    public synchronized boolean isLogged(BucketId bucket) {
        return state.query(new ChangeQuery.GetChangeLog(bucket)).isPresent();
    }

    @Override
    public synchronized Session session() {
        return session;
    }

    @Override
    public synchronized RaftStatus status() {
        long index = state.applied().index();
        return new RaftStatus(
                "api-1", Optional.of("api-1"), term, OptionalLong.of(term), index, index, true, Set.of("api-1"), -1);
    }

    @SuppressWarnings("unchecked")
    private <R> R apply(long sessionId, Command<R> command) {
        CommandSpecs.of(command).check(command);
        sequence++;
        ReplicatedState.Position next =
                new ReplicatedState.Position(term, state.applied().index() + 1);
        Envelope envelope = new Envelope(sessionId, sequence, sequence, command);
        Outcome outcome;
        try {
            outcome = state.apply(next, LogTime.of(clockMillis.getAsLong()), List.of(envelope))
                    .get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (outcome instanceof Outcome.Rejected refused) {
            throw new FlareException(refused.fault(), refused.message());
        }
        return (R) ((Outcome.Accepted) outcome).value();
    }

    private final class MemorySession implements Session {

        private final long number;
        private final TreeSet<Long> inFlight = new TreeSet<>();
        private final TreeMap<Long, Integer> pins = new TreeMap<>();
        private final List<Command.NewContent.Blob> abandoned = new ArrayList<>();
        private long counter;

        MemorySession(long number) {
            this.number = number;
        }

        long writeMark() {
            return inFlight.isEmpty() ? counter : inFlight.first();
        }

        long readMark(long applied) {
            return pins.isEmpty() ? applied : Math.min(applied, pins.firstKey());
        }

        @Override
        public long id() {
            return number;
        }

        @Override
        public BlobId newBlob() {
            synchronized (InMemoryMetadata.this) {
                inFlight.add(counter);
                return new BlobId(number, counter++);
            }
        }

        @Override
        public void settle(BlobId blob) {
            synchronized (InMemoryMetadata.this) {
                if (blob.session() == number) {
                    inFlight.remove(blob.counter());
                }
            }
        }

        @Override
        public void abandon(BlobId blob, List<ChunkRecord> chunks) {
            synchronized (InMemoryMetadata.this) {
                if (blob.session() == number) {
                    abandoned.add(new Command.NewContent.Blob(blob, 1, chunks));
                }
            }
        }

        @Override
        public void reportUnusedCopies(BlobId blob, List<ChunkRecord> chunks) {
            abandon(blob, chunks);
        }

        @Override
        public Pin pin() {
            synchronized (InMemoryMetadata.this) {
                long index = state.applied().index();
                pins.merge(index, 1, Integer::sum);
                return new MemoryPin(index);
            }
        }

        private final class MemoryPin implements Pin {

            private final long index;
            private boolean open = true;

            MemoryPin(long index) {
                this.index = index;
            }

            @Override
            public long session() {
                return number;
            }

            @Override
            public void close() {
                synchronized (InMemoryMetadata.this) {
                    if (open) {
                        open = false;
                        pins.computeIfPresent(index, (at, count) -> count == 1 ? null : count - 1);
                    }
                }
            }
        }
    }
}
