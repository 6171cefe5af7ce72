package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.StoredContent;
import flare.model.BlobId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.ObjectKey;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** API processes that upload, overwrite, delete, abort, read under pins, renew their sessions and crash. */
final class SimulatedApis {

    static final int WANTED = 2;
    private static final Coding CODING = new Coding(2, 2);

    private static final int KEYS = 12;

    /** One API process: its session, uploads in flight, readers and pending reports. */
    private static final class Api {
        final long session;
        long counter;
        final TreeMap<Long, List<ChunkRecord>> inFlight = new TreeMap<>();
        final List<Reader> readers = new ArrayList<>();
        final List<Command.NewContent.Blob> abandoned = new ArrayList<>();

        Api(long session) {
            this.session = session;
        }

        long writeMark() {
            return inFlight.isEmpty() ? counter : inFlight.firstKey();
        }
    }

    record Reader(long pin, List<ChunkRecord> chunks) {}

    private final Random random;
    private final World world;
    private final Interleaver interleaver;
    private final SimulatedCoordinators coordinators;
    private final List<Api> all = new ArrayList<>();
    private int started;
    /** If true, about half of the uploads are erasure coded. */
    boolean coding;

    SimulatedApis(Random random, World world, Interleaver interleaver, SimulatedCoordinators coordinators) {
        this.random = random;
        this.world = world;
        this.interleaver = interleaver;
        this.coordinators = coordinators;
    }

    void start() {
        all.add(new Api(
                world.blockingMetadata.submit(new Command.OpenSession(new UUID(7, started++), Optional.empty()))));
    }

    private Api any() {
        return all.get(random.nextInt(all.size()));
    }

    void upload() {
        Api api = any();
        BlobId blob = new BlobId(api.session, api.counter++);
        int[] up = world.nodes.stream()
                .filter(node -> node.up)
                .mapToInt(node -> node.number)
                .toArray();
        if (up.length == 0) {
            return;
        }
        int first = random.nextInt(up.length);
        int[] on = up.length == 1 || random.nextInt(4) == 0
                ? new int[] {up[first]}
                : new int[] {up[first], up[(first + 1) % up.length]};
        api.inFlight.put(
                blob.counter(),
                coding && up.length >= CODING.width() && random.nextBoolean()
                        ? writeStripes(blob, up, first)
                        : world.write(blob, 1 + random.nextInt(3), on));
        if (random.nextInt(4) > 0) {
            settle(api, blob.counter());
        }
    }

    /** Writes one or two stripes, of which the last may be short. Sometimes a shard of each is missing. */
    private List<ChunkRecord> writeStripes(BlobId blob, int[] up, int first) {
        int[] on = IntStream.range(0, CODING.width())
                .map(position -> up[(first + position) % up.length])
                .toArray();
        if (random.nextInt(4) == 0) {
            on[random.nextInt(on.length)] = 0;
        }
        return new MemoryStripes(world).write(blob, CODING, 1 + random.nextInt(3), on);
    }

    void settleOne() {
        Api api = any();
        if (!api.inFlight.isEmpty()) {
            settle(api, api.inFlight.firstKey());
        }
    }

    private void settle(Api api, long counter) {
        BlobId blob = new BlobId(api.session, counter);
        List<ChunkRecord> chunks = Objects.requireNonNull(api.inFlight.remove(counter));
        if (random.nextInt(4) == 0) {
            // An abort may report only some of the written copies. The sweep finds the rest.
            if (random.nextBoolean()) {
                api.abandoned.add(new Command.NewContent.Blob(blob, WANTED, written(chunks)));
            }
        } else {
            try {
                world.commit(key(), blob, chunks.get(0).shard().isPresent() ? 1 : WANTED, chunks);
                leaveOver(api, blob, chunks);
            } catch (FlareException refused) {
                assertThat(refused.fault()).isEqualTo(Fault.UNAVAILABLE);
            }
        }
    }

    /** Returns the copies on the disks as plain records, which is how an aborted upload reports them. */
    private static List<ChunkRecord> written(List<ChunkRecord> chunks) {
        return chunks.stream()
                .filter(chunk -> !chunk.nodes().isEmpty())
                .map(chunk -> new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), chunk.nodes()))
                .toList();
    }

    private String key() {
        return "key-" + random.nextInt(KEYS);
    }

    /** Adds a copy that the write did not wait for. It may or may not be reported, and may arrive at any time. */
    private void leaveOver(Api api, BlobId blob, List<ChunkRecord> chunks) {
        ChunkRecord chunk = chunks.get(0);
        MemoryNode node = world.nodes.get(random.nextInt(world.nodes.size()));
        NodeId id = new NodeId(node.number);
        if (random.nextInt(3) > 0 || !node.up || chunk.nodes().contains(id)) {
            return;
        }
        if (random.nextInt(3) > 0) {
            ChunkRecord other = new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), List.of(id));
            api.abandoned.add(new Command.NewContent.Blob(blob, WANTED, List.of(other)));
        }
        if (random.nextBoolean()) {
            renew(api);
            coordinators.stepOne();
        }
        node.copies.putIfAbsent(chunk.id(), new MemoryNode.Copy(0, chunk.length(), chunk.crc32c()));
    }

    void delete() {
        world.delete(key());
    }

    void openReader() {
        Api api = any();
        long pin = world.metadata.status().appliedIndex();
        // Pin before reading, as a real API process does.
        Reader pinned = new Reader(pin, new ArrayList<>());
        api.readers.add(pinned);
        interleaver.interleave();
        try {
            Query.OpenedObject opened = world.blockingMetadata.read(new Query.OpenObject(
                    World.BUCKET, ObjectKey.of(key()), Optional.empty(), Optional.empty(), api.session));
            if (opened.content() instanceof StoredContent.Extents slices) {
                pinned.chunks.addAll(slices.firstChunks());
            }
        } catch (FlareException refused) {
            api.readers.remove(pinned);
        }
    }

    void closeReader() {
        Api api = any();
        if (!api.readers.isEmpty()) {
            api.readers.remove(random.nextInt(api.readers.size()));
        }
    }

    void renewOne() {
        renew(any());
    }

    void renewAll() {
        List.copyOf(all).forEach(this::renew);
    }

    private void renew(Api api) {
        long applied = world.metadata.status().appliedIndex();
        long mark = api.readers.stream().mapToLong(Reader::pin).min().orElse(applied);
        List<Command.NewContent.Blob> reported = List.copyOf(api.abandoned);
        try {
            world.blockingMetadata.submit(
                    new Command.RenewSession(api.session, api.writeMark(), Math.min(mark, applied), reported));
            api.abandoned.removeAll(reported);
        } catch (FlareException expired) {
            all.remove(api);
            start();
        }
        world.metadata.renew();
    }

    /** Crashes a process. Its session remains until it expires. */
    void crashOne() {
        if (random.nextInt(3) == 0) {
            all.remove(any());
            start();
        }
    }

    /** Finishes all operations in flight: closes readers, and commits or aborts uploads. */
    void finish() {
        all.forEach(api -> api.readers.clear());
        all.forEach(api -> List.copyOf(api.inFlight.keySet()).forEach(counter -> settle(api, counter)));
    }

    /** Returns the readers whose session is live. */
    List<Reader> readers() {
        List<Long> live = world.blockingMetadata.read(new Query.ListSessions()).live().stream()
                .map(Query.SessionInfo::id)
                .toList();
        return all.stream()
                .filter(api -> live.contains(api.session))
                .flatMap(api -> api.readers.stream())
                .toList();
    }
}
