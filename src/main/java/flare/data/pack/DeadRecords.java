package flare.data.pack;

import flare.data.CorruptChunkException;
import flare.data.disk.Disk;
import flare.data.pack.PackIndex.PackStats;
import flare.data.pack.PackRecord.Located;
import flare.data.pack.Packs.LiveRecord;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the copies in pack files that are out of service: deleted copies, copies that recovery could not read, and all
 * copies in packs that are in the trash or in quarantine. Tombstones are ignored. Nothing is changed.
 */
public final class DeadRecords {

    private final Disk disk;
    private final PackFolder folder;
    private final Map<Long, PackStats> stats;
    private final Function<ChunkId, Optional<LiveRecord>> live;

    DeadRecords(
            Disk disk, PackFolder folder, Map<Long, PackStats> stats, Function<ChunkId, Optional<LiveRecord>> live) {
        this.disk = disk;
        this.folder = folder;
        this.stats = stats;
        this.live = live;
    }

    public record DeadRecord(ChunkId chunk, PackLocation location, int length) {}

    /**
     * Returns the file's dead copies of the wanted chunks. Returns nothing if the file is not a pack.
     *
     * @param name starts with the file's original name
     */
    public List<DeadRecord> in(Path path, String name, Predicate<ChunkId> wanted) throws IOException {
        Optional<Long> number = PackFolder.numberInPrefix(name);
        if (number.isEmpty() || isAllLive(number.get())) {
            return List.of();
        }
        try (Disk.DiskFile file = disk.open(path)) {
            return PackContents.salvage(folder.format(number.get()), file, PackFile.HEADER_BYTES).records().stream()
                    .filter(found -> found.record().isCopy() && wanted.test(found.chunk()) && !isLive(found))
                    .map(found -> new DeadRecord(
                            found.chunk(), found.location(), found.record().length()))
                    .toList();
        }
    }

    private boolean isAllLive(long number) {
        PackStats pack = stats.get(number);
        return pack != null
                && pack.state() == PackIndex.State.CLOSED
                && pack.liveBytes() == pack.mark() - PackFile.HEADER_BYTES;
    }

    private boolean isLive(Located found) {
        return live.apply(found.chunk())
                .filter(copy -> copy.location().equals(found.location()))
                .isPresent();
    }

    /** Reads and verifies a copy. */
    public PackedCopy read(Path path, DeadRecord dead) throws IOException, CorruptChunkException {
        try (Disk.DiskFile file = disk.open(path)) {
            PackReader.ReadResult found =
                    PackReader.read(folder.format(dead.location.pack()), file, dead.location, dead.length);
            PackedCopy copy = found.copy();
            if (copy == null) {
                throw new CorruptChunkException(found.fault());
            }
            return copy;
        }
    }
}
