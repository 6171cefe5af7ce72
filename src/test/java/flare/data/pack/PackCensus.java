package flare.data.pack;

import flare.data.disk.Disk;
import flare.data.disk.LocalDisk;
import flare.data.pack.PackRecord.Located;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the live copies in packs by reading the pack files, without using the index. */
public final class PackCensus {

    private static final Pattern IDENTITY =
            Pattern.compile("(?s)flare data node 2\n.*cluster (\\S+)\n.*packs (\\S+)\n.*");

    private PackCensus() {}

    /**
     * Returns the packed chunks of a data directory, each with the path of its pack.
     *
     * @param identity the directory's identity file
     */
    public static Map<ChunkId, Path> copies(Path identity) throws IOException {
        Matcher known = IDENTITY.matcher(Files.readString(identity));
        Path packs = identity.resolveSibling("packs");
        Map<ChunkId, Path> copies = new TreeMap<>();
        if (!known.matches() || !Files.isDirectory(packs)) {
            return copies;
        }
        LocalDisk disk = new LocalDisk();
        PackFolder folder =
                new PackFolder(disk, packs, UUID.fromString(known.group(1)), UUID.fromString(known.group(2)), 0);
        List<Located> all = new ArrayList<>();
        for (long number : folder.numbers()) {
            try (Disk.DiskFile file = disk.open(folder.path(number))) {
                all.addAll(PackContents.read(folder.format(number), file, PackFile.HEADER_BYTES)
                        .records());
            }
        }
        Set<PackLocation> ended = new HashSet<>();
        all.forEach(located -> located.record().deletes().ifPresent(ended::add));
        for (Located located : all) {
            if (located.record().isCopy() && !ended.contains(located.location())) {
                copies.put(located.chunk(), folder.path(located.location().pack()));
            }
        }
        return copies;
    }
}
