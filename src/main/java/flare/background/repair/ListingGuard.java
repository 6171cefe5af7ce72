package flare.background.repair;

import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.worker.BlockingMetadata;
import flare.metadata.HistoryQuery;
import flare.metadata.HistoryQuery.BlobRange;
import flare.metadata.HistoryQuery.EarlierData;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.ObjectInfo;
import flare.model.layout.ChunkRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Fails a page of a listing that contains an unreadable object, until a restore of the metadata is finished. A sync tool
 * would otherwise take the object for intact. Hiding the key is no remedy, because a sync in the other direction would then
 * delete the user's good copy.
 *
 * <p>A restore loses whole nodes, or whole objects that were deleted after the backup. The guard therefore requests only
 * the first chunk of each object, and judges the other chunks by the health of their nodes.
 */
public final class ListingGuard {

    private final BlockingMetadata metadata;
    private final ReadabilityCheck readability;
    private final Predicate<NodeId> isDown;

    /** Never becomes false again, because every process restarts for a restore. */
    private volatile boolean isFinished;

    public ListingGuard(BlockingMetadata metadata, ReadabilityCheck readability, Predicate<NodeId> isDown) {
        this.metadata = metadata;
        this.readability = readability;
        this.isDown = isDown;
    }

    /** Fails with INVALID_BUCKET_STATE. Clients would retry UNAVAILABLE for minutes before they show the cause. */
    public CompletionStage<Void> check(List<ObjectInfo> page) {
        return isFinished
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> checkIfRestored(page), Thread::startVirtualThread);
    }

    private void checkIfRestored(List<ObjectInfo> page) {
        if (!metadata.read(new Query.GetWorker(WorkerCursor.RECLAIM)).paused()) {
            isFinished = true;
            return;
        }
        List<EarlierData> objects = page.stream()
                .map(info -> new EarlierData(
                        info.key().text(),
                        info.version(),
                        metadata.readLocal(new HistoryQuery.FindVersionData(info.version()))))
                .filter(object -> !object.ranges().isEmpty())
                .toList();
        requireReadable(
                readability, objects.stream().map(ListingGuard::firstByte).toList());
        if (metadata.readLocal(new Query.ListNodes()).stream()
                .anyMatch(
                        usage -> usage.copies() > 0 && isDown.test(usage.node().id()))) {
            requireReadable(new ReadabilityCheck(metadata, this::judgeByHealth), objects);
        }
    }

    private static EarlierData firstByte(EarlierData object) {
        BlobRange first = object.ranges().getFirst();
        return new EarlierData(
                object.key(),
                object.version(),
                List.of(new BlobRange(first.blob(), first.offset(), first.offset() + 1)));
    }

    private Map<ChunkId, Map<NodeId, Verdict>> judgeByHealth(List<ChunkRecord> chunks) {
        Map<ChunkId, Map<NodeId, Verdict>> verdicts = new HashMap<>();
        for (ChunkRecord chunk : chunks) {
            Map<NodeId, Verdict> copies = verdicts.computeIfAbsent(chunk.id(), id -> new HashMap<>());
            chunk.nodes().forEach(node -> copies.put(node, isDown.test(node) ? Verdict.NO_RESPONSE : Verdict.GOOD));
        }
        return verdicts;
    }

    private static void requireReadable(ReadabilityCheck check, List<EarlierData> objects) {
        ReadabilityCheck.Result result = check.check(objects);
        for (EarlierData object : objects) {
            if (result.unreadableVersions().contains(object.version())) {
                throw new FlareException(
                        Fault.INVALID_BUCKET_STATE,
                        "Cannot list the bucket, because the metadata was restored and the data of '" + object.key()
                                + "' is missing. An administrator must start all data nodes, or run"
                                + " 'flare fsck --disks --remove-unreadable'");
            }
        }
    }
}
