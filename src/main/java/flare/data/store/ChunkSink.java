package flare.data.store;

import flare.data.DataNode.CopyReceipt;
import flare.data.disk.FileBuffers;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.stream.AbruptStageTerminationException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.SinkShape;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.GraphStageWithMaterializedValue;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.Tuple2;

/**
 * The disk sink: writes a stream of bytes as one chunk, using a {@link ChunkWriter}. It replaces Pekko's FileIO,
 * which does not fsync, compute checksums or delete the file of an aborted write (see decision 0004).
 *
 * <pre>
 *   stream thread:    push ─► buffer ─► push ─► buffer ─► … ─► finish
 *                                 │ more than 256 KiB             │ the rest
 *   disk threads:                 └─► copy, checksum, write       └─► write, sync, rename, sync directory ─► receipt
 * </pre>
 *
 * <p>A chunk of up to 256 KiB is buffered completely, so it can go into a pack without a file of its own. If the writer
 * collects the file in memory, the stream's thread copies each piece itself, and only the commit needs a disk thread.
 *
 * <p>Otherwise, at most one batch is being written while the next is buffered, which bounds the memory of a transfer.
 */
final class ChunkSink extends GraphStageWithMaterializedValue<SinkShape<ByteString>, CompletionStage<CopyReceipt>> {

    private final Inlet<ByteString> in = Inlet.create("ChunkSink.in");
    private final SinkShape<ByteString> shape = SinkShape.of(in);
    private final Supplier<ChunkWriter> begin;
    private final FileBuffers buffers;
    private final Executor disk;

    /** @param begin starts the write without blocking, or throws if it is rejected; called once per materialization */
    ChunkSink(Supplier<ChunkWriter> begin, FileBuffers buffers, Executor disk) {
        this.begin = begin;
        this.buffers = buffers;
        this.disk = disk;
    }

    @Override
    public SinkShape<ByteString> shape() {
        return shape;
    }

    @Override
    public Tuple2<GraphStageLogic, CompletionStage<CopyReceipt>> createLogicAndMaterializedValue(
            Attributes inheritedAttributes) {
        CompletableFuture<CopyReceipt> result = new CompletableFuture<>();
        return Tuple2.apply(new Logic(result), result);
    }

    private final class Logic extends GraphStageLogic {

        private final CompletableFuture<CopyReceipt> result;
        private @Nullable ChunkWriter writer;
        private List<ByteString> buffered = new ArrayList<>();
        private int bufferedBytes;
        private boolean isCollected;
        private boolean diskBusy;
        private boolean upstreamFinished;
        private boolean ended;

        Logic(CompletableFuture<CopyReceipt> result) {
            super(shape);
            this.result = result;
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    ByteString piece = grab(in);
                    if (isCollected) {
                        collect(piece);
                        return;
                    }
                    buffered.add(piece);
                    bufferedBytes += piece.size();
                    proceed();
                }

                @Override
                public void onUpstreamFinish() {
                    upstreamFinished = true;
                    setKeepGoing(true);
                    proceed();
                }

                @Override
                public void onUpstreamFailure(Throwable cause) {
                    fail(cause);
                }
            });
        }

        @Override
        public void preStart() {
            try {
                writer = begin.get();
                isCollected = writer.tryCollect(buffers);
                pull(in);
            } catch (RuntimeException rejected) {
                fail(rejected);
            }
        }

        private void collect(ByteString piece) {
            try {
                Objects.requireNonNull(writer).append(List.of(piece));
                pull(in);
            } catch (RuntimeException e) {
                fail(e);
            }
        }

        private void proceed() {
            if (!diskBusy && upstreamFinished) {
                List<ByteString> rest = drainBuffer();
                onDisk(target -> target.commit(rest), this::complete);
            } else if (!diskBusy && bufferedBytes > ChunkWriter.WRITE_BYTES) {
                List<ByteString> pieces = drainBuffer();
                onDisk(
                        target -> {
                            target.append(pieces);
                            return CompletableFuture.completedStage(pieces);
                        },
                        written -> proceed());
            }
            if (!upstreamFinished && bufferedBytes <= ChunkWriter.WRITE_BYTES && !hasBeenPulled(in)) {
                pull(in);
            }
        }

        private List<ByteString> drainBuffer() {
            List<ByteString> taken = buffered;
            buffered = new ArrayList<>();
            bufferedBytes = 0;
            return taken;
        }

        private <T> void onDisk(Function<ChunkWriter, CompletionStage<T>> work, Consumer<T> then) {
            ChunkWriter target = writer;
            if (target == null) {
                throw new IllegalStateException("The write has not started");
            }
            diskBusy = true;
            AsyncCallback<T> done = createAsyncCallback(value -> {
                diskBusy = false;
                then.accept(value);
            });
            AsyncCallback<Throwable> failed = createAsyncCallback(this::fail);
            disk.execute(() -> {
                try {
                    // A pack write completes on the pack writer's thread, so do not block on the result.
                    work.apply(target).whenComplete((value, failure) -> {
                        if (failure == null) {
                            done.invoke(value);
                        } else {
                            failed.invoke(FlareException.unwrap(failure));
                        }
                    });
                } catch (RuntimeException | Error e) {
                    failed.invoke(e);
                }
            });
        }

        private void complete(CopyReceipt receipt) {
            ended = true;
            result.complete(receipt);
            completeStage();
        }

        private void fail(Throwable cause) {
            abort(cause);
            failStage(cause);
        }

        @Override
        public void postStop() {
            abort(new AbruptStageTerminationException(this));
        }

        /** Aborts the write. Deletes the temporary file first, and then completes the result with the failure. */
        private void abort(Throwable cause) {
            if (ended) {
                return;
            }
            ended = true;
            ChunkWriter abandoned = writer;
            if (abandoned == null) {
                result.completeExceptionally(cause);
                return;
            }
            Runnable remove = () -> {
                abandoned.abort();
                result.completeExceptionally(cause);
            };
            try {
                disk.execute(remove);
            } catch (RuntimeException closing) {
                remove.run();
            }
        }
    }
}
