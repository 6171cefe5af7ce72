package flare.metadata.recovery;

import flare.data.store.StoppedStore;
import flare.metadata.Query;
import flare.metadata.Referent;
import flare.metadata.fsck.ChunkUsers;
import flare.metadata.state.RocksState;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.model.text.Plurals;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Compares restored metadata with the data nodes of the stopped server, to find the objects whose data is gone. A chunk
 * counts as present on any node, because repair finds chunks that have moved. Contents are not verified.
 */
final class MissingData {

    private static final String LATER = " The server checks it after the start, and 'flare fsck --disks --repair' lists"
            + " the objects that are unreadable.";

    /** Limits the memory, because the check keeps a hash of every stored copy. */
    private static final int MAX_COPIES = 4_000_000;

    private static final int MAX_MISSING_CHUNKS = 200_000;
    private static final int MAX_OBJECTS = 100_000;
    private static final int MAX_NAMES = 10;
    private static final int PAGE_SIZE = 1_000;

    private final RocksState state;
    private int copies;

    MissingData(RocksState state) {
        this.state = state;
    }

    /** Returns the lines of a warning, or no lines if all data is present. */
    List<String> check(List<Path> directories) {
        List<Query.NodeUsage> holders = state.query(new Query.ListNodes()).stream()
                .filter(usage -> usage.copies() > 0)
                .toList();
        if (holders.isEmpty()) {
            return List.of();
        }
        // Each loopback address counts as a machine here, because its disks are not among the given directories.
        if (holders.stream()
                        .map(usage -> usage.node().url().getHost())
                        .distinct()
                        .count()
                > 1) {
            return List.of("The object data was not checked, because it is on several machines." + LATER);
        }
        try {
            List<StoppedStore> stores = new ArrayList<>();
            for (Path directory : directories) {
                StoppedStore.find(directory).ifPresent(stores::add);
            }
            List<NodeId> absent = holders.stream()
                    .map(Query.NodeUsage::node)
                    .filter(node -> stores.stream()
                            .noneMatch(store -> store.identity().node().equals(node.uuid())))
                    .map(NodeInfo::id)
                    .toList();
            return describe(findMissing(hashCopies(stores)), absent);
        } catch (IOException e) {
            return List.of("The object data was not checked: " + IoReason.of(e) + "." + LATER);
        }
    }

    private long[] hashCopies(List<StoppedStore> stores) throws IOException {
        LongStream.Builder hashes = LongStream.builder();
        for (StoppedStore store : stores) {
            store.forEachChunk(chunk -> {
                if (copies <= MAX_COPIES) {
                    copies++;
                    hashes.add(hash(chunk));
                }
            });
            if (copies > MAX_COPIES) {
                throw new IOException("the disks hold more than " + MAX_COPIES + " copies");
            }
        }
        return hashes.build().sorted().toArray();
    }

    private static long hash(ChunkId chunk) {
        long session = new SplittableRandom(chunk.blob().session()).nextLong();
        return new SplittableRandom(session + chunk.blob().counter()).nextLong() + chunk.ordinal();
    }

    private Set<ChunkId> findMissing(long[] hashes) {
        Predicate<ChunkRecord> isMissing = chunk -> Arrays.binarySearch(hashes, hash(chunk.id())) < 0;
        Set<ChunkId> missing = new HashSet<>();
        List<ChunkRecord> page = state.query(new Query.ScanChunks(Optional.empty(), PAGE_SIZE));
        while (!page.isEmpty() && missing.size() < MAX_MISSING_CHUNKS) {
            Stream<ChunkRecord> shards = Stripe.allOf(page).stream()
                    .filter(stripe -> stripe.shards().stream().filter(isMissing).count()
                            > stripe.coding().parity())
                    .flatMap(stripe -> stripe.shards().subList(0, stripe.dataShards()).stream());
            Stream.concat(page.stream().filter(chunk -> chunk.shard().isEmpty()), shards)
                    .filter(isMissing)
                    .forEach(chunk -> missing.add(chunk.id()));
            page = state.query(new Query.ScanChunks(Optional.of(page.getLast().id()), PAGE_SIZE));
        }
        return missing;
    }

    private List<String> describe(Set<ChunkId> missing, List<NodeId> absent) {
        List<Referent> objects =
                missing.isEmpty() ? List.of() : state.read(rows -> new ChunkUsers(rows, MAX_OBJECTS).of(missing));
        boolean isCut = missing.size() >= MAX_MISSING_CHUNKS || objects.size() >= MAX_OBJECTS;
        if (objects.isEmpty()) {
            return isCut ? List.of("Only a part of the object data was checked." + LATER) : List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add((isCut ? "At least " : "") + Plurals.count(objects.size(), "object is", "objects are")
                + " unreadable"
                + (absent.isEmpty() ? "" : " without the data nodes " + absent + ", which are not in these directories")
                + ". The backup refers to data that is not on the disks:");
        objects.stream()
                .limit(MAX_NAMES)
                .forEach(object ->
                        lines.add("  " + (object.bucket() + "/" + object.key()).replaceAll("\\p{Cntrl}", "?")));
        lines.add("Import a newer backup if you have one. After the start, 'flare fsck --disks --repair' lists "
                + (objects.size() > MAX_NAMES ? "all of them." : "them too."));
        lines.add("If the data is gone for good, run 'flare fsck --disks --remove-unreadable'.");
        return lines;
    }
}
