package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static flare.data.store.StoreFixture.bytes;
import static flare.data.store.StoreFixture.crc32c;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.chunk.Parity;
import flare.chunk.ParityMatrix;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.ForgetfulDisk;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Reconstructs the shards of a 3+2 stripe, whose last data shard is short, on a real store (invariant E5). */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReconstructTest {

    private static final Path SOURCE = Path.of("/source");
    private static final Path TARGET = Path.of("/target");

    private final StoreFixture fixture = new StoreFixture();
    private final List<byte[]> shards = new ArrayList<>();
    private ForgetfulDisk disk;
    private LocalDataNode source;
    private LocalDataNode target;

    @BeforeEach
    void open() {
        disk = new ForgetfulDisk(new Random(2));
        Materializer materializer = Materializer.matFromSystem(fixture.system);
        source = new LocalDataNode(StoreFixture.open(disk, SOURCE), request -> target, materializer);
        target = new LocalDataNode(StoreFixture.open(disk, TARGET), request -> source, materializer);
        Random random = new Random(1);
        Parity parity = new Parity(2, 700_001);
        shards.clear();
        for (int length : new int[] {700_001, 700_001, 70_003}) {
            shards.add(bytes(random, length));
            parity.update(ByteString.fromArray(shards.getLast()));
            parity.endShard();
        }
        parity.finish().forEach(shard -> shards.add(shard.toArray()));
        for (int position = 0; position < shards.size(); position++) {
            await(source.put(id(position), ByteString.fromArray(shards.get(position)), materializer));
        }
    }

    @AfterEach
    void closeNodes() {
        source.close();
        target.close();
    }

    @AfterAll
    void closeFixture() {
        fixture.close();
    }

    @Test
    void reconstructsEachShardFromAnyThreeOthers() {
        for (int lost = 0; lost < shards.size(); lost++) {
            for (int unused = 1; unused < shards.size(); unused++) {
                List<Integer> positions = new ArrayList<>(List.of(0, 1, 2, 3, 4));
                positions.removeAll(List.of(lost, (lost + unused) % shards.size()));
                await(target.reconstruct(id(lost), request(lost, positions, ParityMatrix.factors(lost, positions))));
                assertThat(fixture.get(target.store(), id(lost))).isEqualTo(shards.get(lost));
                assertThat(await(target.delete(id(lost), 9))).isFalse();
                assertThat(await(target.delete(id(lost), 10))).isTrue();
            }
        }
    }

    @Test
    void storesNothingIfTheResultDoesNotMatchTheRecord() throws Exception {
        assertFails(request(0, List.of(1, 2, 3), new int[] {1, 2, 1}), Kind.CHECKSUM_MISMATCH);
    }

    @Test
    void storesNothingIfASourceIsCorruptOrGone() throws Exception {
        Path path = new StoreLayout(SOURCE).file(id(1));
        byte[] file = disk.bytes(path);
        file[600_000] ^= 1;
        disk.replace(path, file);
        ReconstructRequest request = request(0, List.of(1, 2, 3), new int[] {1, 1, 1});
        assertFails(request, Kind.CORRUPT);
        disk.delete(path);
        assertFails(request, Kind.NOT_FOUND);
    }

    private void assertFails(ReconstructRequest request, Kind kind) throws Exception {
        assertThatThrownBy(() -> await(target.reconstruct(id(0), request)))
                .isInstanceOfSatisfying(
                        DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(kind));
        assertThat(await(target.inventory(Optional.empty(), 10))).isEmpty();
        assertThat(disk.names(new StoreLayout(TARGET).temporary())).isEmpty();
    }

    private ReconstructRequest request(int lost, List<Integer> positions, int[] factors) {
        List<ShardSource> sources = new ArrayList<>();
        for (int i = 0; i < factors.length; i++) {
            byte[] shard = shards.get(positions.get(i));
            URI url = URI.create("http://localhost:9000");
            sources.add(new ShardSource(positions.get(i), factors[i], source.uuid(), url, shard.length, crc32c(shard)));
        }
        return new ReconstructRequest(sources, shards.get(lost).length, crc32c(shards.get(lost)), 9);
    }

    private static ChunkId id(int position) {
        return new ChunkId(new BlobId(1, 1), position);
    }
}
