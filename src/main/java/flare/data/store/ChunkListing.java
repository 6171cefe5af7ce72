package flare.data.store;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.DiskThreads;
import flare.data.pack.Packs;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Lists and counts the chunks in files and packs together. */
final class ChunkListing {

    private final Path root;
    private final StoreDirectory directory;
    private final Inventory inventory;
    private final LiveCopies copies;
    private final DiskThreads threads;
    private final InventoryCalls calls;

    ChunkListing(Path root, StoreDirectory directory, Inventory inventory, LiveCopies copies, DiskThreads threads) {
        this.root = root;
        this.directory = directory;
        this.inventory = inventory;
        this.copies = copies;
        this.threads = threads;
        this.calls = new InventoryCalls(threads, this::readPage, System::nanoTime);
    }

    CompletionStage<List<ChunkId>> page(Optional<ChunkId> after, int limit) {
        return calls.page(after, limit);
    }

    private List<ChunkId> readPage(Optional<ChunkId> after, int limit) {
        try {
            directory.checkExists();
            // Omit the copies that are known to be bad, so that the disk check reports them as missing.
            Set<ChunkId> bad = copies.suspects().confirmed();
            int wanted = (int) Math.min(Integer.MAX_VALUE, (long) limit + bad.size());
            List<ChunkId> page = inventory.page(
                    after,
                    wanted,
                    () -> copies.packs().map(packs -> packs.page(after, wanted)).orElse(List.of()));
            return page.stream()
                    .filter(chunk -> !bad.contains(chunk))
                    .limit(limit)
                    .toList();
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, root + ": " + e.getMessage(), e);
        }
    }

    CompletionStage<Long> count() {
        return threads.call(() -> {
            try {
                directory.checkExists();
                return inventory.count() + copies.packs().map(Packs::count).orElse(0L);
            } catch (IOException e) {
                throw new DataNodeException(Kind.REFUSED, root + ": " + e.getMessage(), e);
            }
        });
    }
}
