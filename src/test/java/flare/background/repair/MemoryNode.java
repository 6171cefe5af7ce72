package flare.background.repair;

import flare.chunk.GaloisField;
import flare.data.BasicDataNode;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ChunkId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** An in-memory data node that stores only the generation and the checksum of each copy. */
public final class MemoryNode implements BasicDataNode {

    /** Callbacks that let the simulation act around a call. */
    @FunctionalInterface
    public interface Hooks {
        void before(String call);

        default void deleting(MemoryNode node, ChunkId chunk, long freedIndex) {}
    }

    static final Hooks NO_HOOKS = call -> {};

    public record Copy(long generation, long length, int crc32c) {}

    public final int number;
    /** Thread-safe, because rate-limited transfers start on several threads. */
    public final NavigableMap<ChunkId, Copy> copies = new ConcurrentSkipListMap<>();
    /** The copies that {@link #restore} can find. */
    public final Map<ChunkId, Copy> discarded = new HashMap<>();
    /** The errors that reads of some copies return. */
    public final Map<ChunkId, Kind> readErrors = new HashMap<>();

    private final Map<UUID, MemoryNode> peers;
    private final Hooks hooks;
    public volatile boolean up = true;

    /** If false, repair does not choose the node for new copies, as with a full or failed disk. */
    public boolean writable = true;

    /** If true, pulls never complete, even if the node looks healthy. */
    public boolean hangs;

    /** Nodes that this node cannot reach, although other nodes can. */
    public final Set<Integer> cutOff = new HashSet<>();

    long incarnation = 1;
    /** Changes at each restart. */
    public UUID process = UUID.randomUUID();

    public int trashEmptied;
    public int trashReleased;
    public long trashBytes;
    public boolean refusesToReconstruct;

    public int reconstructed;

    MemoryNode(int number, Map<UUID, MemoryNode> peers, Hooks hooks) {
        this.number = number;
        this.peers = peers;
        this.hooks = hooks;
        peers.put(uuid(), this);
    }

    @Override
    public UUID uuid() {
        return new UUID(0, number);
    }

    @Override
    public Sink<ByteString, CompletionStage<CopyReceipt>> put(ChunkId chunk, long length) {
        throw new UnsupportedOperationException("repair never uploads");
    }

    @Override
    public CompletionStage<CopyContent> get(ChunkId chunk, int firstBlock, int blocks) {
        throw new UnsupportedOperationException("repair never downloads");
    }

    @Override
    public CompletionStage<CopyReceipt> verify(ChunkId chunk) {
        return answer("verify", () -> receipt(chunk));
    }

    @Override
    public CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex) {
        return answer("delete", () -> {
            Copy copy = copies.get(chunk);
            if (copy != null && copy.generation < freedIndex) {
                hooks.deleting(this, chunk, freedIndex);
                copies.remove(chunk);
            }
            return copy == null || copy.generation < freedIndex;
        });
    }

    @Override
    public CompletionStage<CopyReceipt> pull(ChunkId chunk, PullRequest order) {
        if (hangs) {
            hooks.before("pull");
            return new CompletableFuture<>();
        }
        return answer("pull", () -> {
            MemoryNode source = reachable(order.sourceUuid());
            CopyReceipt got = source.receipt(chunk);
            if (got.crc32c() != order.crc32c() || got.length() != order.length()) {
                throw new DataNodeException(Kind.CHECKSUM_MISMATCH, "chunk " + chunk + " from node " + source.number);
            }
            copies.put(chunk, new Copy(order.generation(), got.length(), got.crc32c()));
            return got;
        });
    }

    /** Treats the four bytes of each checksum as the shard's content. See {@link MemoryStripes}. */
    @Override
    public CompletionStage<CopyReceipt> reconstruct(ChunkId shard, ReconstructRequest request) {
        if (refusesToReconstruct) {
            return BasicDataNode.super.reconstruct(shard, request);
        }
        return answer("reconstruct", () -> {
            byte[] sum = new byte[Integer.BYTES];
            for (ShardSource source : request.sources()) {
                CopyReceipt got = reachable(source.uuid()).receipt(new ChunkId(shard.blob(), source.ordinal()));
                GaloisField.multiplyAdd(source.factor(), MemoryStripes.content(got.crc32c()), sum, 0);
            }
            if (MemoryStripes.checksum(ByteString.fromArray(sum)) != request.crc32c()) {
                throw new DataNodeException(Kind.CHECKSUM_MISMATCH, "shard " + shard + " on node " + number);
            }
            reconstructed++;
            copies.put(shard, new Copy(request.generation(), request.length(), request.crc32c()));
            return receipt(shard);
        });
    }

    private MemoryNode reachable(UUID peer) {
        MemoryNode source = peers.get(peer);
        if (source == null || !source.up || cutOff.contains(source.number)) {
            throw new DataNodeException(Kind.UNREACHABLE, "node " + number + " can't reach its source");
        }
        return source;
    }

    private CopyReceipt receipt(ChunkId chunk) {
        Copy copy = copies.get(chunk);
        if (copy == null) {
            throw new DataNodeException(Kind.NOT_FOUND, "chunk " + chunk + " on node " + number);
        }
        Kind error = readErrors.get(chunk);
        if (error != null) {
            throw new DataNodeException(error, "chunk " + chunk + " on node " + number);
        }
        return new CopyReceipt(copy.length, copy.crc32c);
    }

    @Override
    public CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected) {
        return answer("restore", () -> {
            if (discarded.containsKey(chunk)) {
                copies.put(chunk, discarded.get(chunk));
            }
            return receipt(chunk);
        });
    }

    @Override
    public CompletionStage<List<ChunkId>> inventory(Optional<ChunkId> after, int limit) {
        return answer(
                "inventory",
                () -> Stream.iterate(
                                after.isPresent() ? copies.higherEntry(after.get()) : copies.firstEntry(),
                                Objects::nonNull,
                                entry -> copies.higherEntry(entry.getKey()))
                        .limit(limit)
                        .map(Map.Entry::getKey)
                        .toList());
    }

    @Override
    public CompletionStage<Done> releaseTrash() {
        trashReleased++;
        return CompletableFuture.completedStage(Done.getInstance());
    }

    @Override
    public CompletionStage<Done> emptyTrash() {
        return answer("empty-trash", () -> {
            trashEmptied++;
            trashBytes = 0;
            return Done.getInstance();
        });
    }

    @Override
    public CompletionStage<NodeHealth> health() {
        return answer(
                "health",
                () -> new NodeHealth(
                        uuid(),
                        Optional.empty(),
                        incarnation,
                        process,
                        100,
                        50,
                        DiskState.OK,
                        0,
                        0,
                        0,
                        trashBytes,
                        "",
                        true,
                        DataNode.Slot.NONE));
    }

    private <T> CompletionStage<T> answer(String call, Supplier<T> body) {
        hooks.before(call);
        if (!up) {
            return CompletableFuture.failedStage(
                    new DataNodeException(Kind.UNREACHABLE, "node " + number + " is down"));
        }
        try {
            return CompletableFuture.completedStage(body.get());
        } catch (DataNodeException e) {
            return CompletableFuture.failedStage(e);
        }
    }
}
