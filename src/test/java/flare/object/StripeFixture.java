package flare.object;

import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.chunk.Parity;
import flare.chunk.RunningCrc;
import flare.config.ObjectSettings;
import flare.config.ObjectSettings.Etag;
import flare.metadata.Command;
import flare.metadata.Command.NewContent;
import flare.metadata.Query;
import flare.model.ByteRange;
import flare.model.ByteSize;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import flare.model.layout.Stripe;
import flare.testing.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;

/**
 * Base class for tests that read stripes. It turns each uploaded chunk into a data shard just before the commit, so that
 * tests get small shards in known places: the shard at position p of each stripe is on node p + 1.
 */
abstract class StripeFixture extends ReadFixture {

    static final Coding CODING = new Coding(4, 2);
    /** A full stripe, and a stripe of three data shards whose last shard ends within its second block. */
    static final byte[] CONTENT = randomBytes(2, 6 * CHUNK_BYTES + 99_999);

    static final Duration NEVER = Duration.ofMinutes(1);

    final List<Stripe> stripes = new ArrayList<>();
    /** Changes the first parity shard before its checksum is computed. */
    UnaryOperator<ByteString> firstParity = UnaryOperator.identity();

    private final List<ObjectFixture> coded = new ArrayList<>();

    @AfterEach
    void assertMemoryIsReleased() {
        await().untilAsserted(() -> assertThat(coded)
                .allSatisfy(
                        flare -> assertThat(flare.environment.heap().reserved()).isZero()));
    }

    /** Returns a cluster that stores {@link #CONTENT}, and whose reads neither hedge nor time out. */
    ObjectFixture storedInStripes() {
        return storedInStripes(NEVER, 0);
    }

    ObjectFixture storedInStripes(Duration stallTimeout, int hedgePercent) {
        ObjectFixture flare = coded(CODING, stallTimeout, hedgePercent);
        flare.put(CONTENT);
        return flare;
    }

    ObjectFixture coded(Coding coding, Duration stallTimeout, int hedgePercent) {
        ObjectFixture flare = empty(coding.width(), 1, settings(stallTimeout, hedgePercent));
        flare.metadata.rewrite = command -> rewrite(flare, coding, command);
        coded.add(flare);
        return flare;
    }

    static ObjectSettings settings(Duration stallTimeout, int hedgePercent) {
        ObjectSettings base = ObjectFixture.settings(Etag.MD5);
        return new ObjectSettings(
                base.chunkSize(),
                base.copies(),
                base.writeQuorum(),
                base.inlineLimit(),
                base.etag(),
                base.maxObjectSize(),
                new ByteSize(1),
                base.maxCopySize(),
                base.maxUserMetadata(),
                base.maxUploads(),
                base.uploadMemory(),
                base.downloadMemory(),
                base.uploadChunksInFlight(),
                base.readAhead(),
                base.copyLagLimit(),
                NEVER,
                base.slowDiskWait(),
                NEVER,
                stallTimeout,
                base.readHedgeAfter(),
                hedgePercent);
    }

    private Command<?> rewrite(ObjectFixture flare, Coding coding, Command<?> command) {
        if (command instanceof Command.PutObject put) {
            return new Command.PutObject(
                    put.bucket(),
                    put.key(),
                    put.size(),
                    put.etag(),
                    put.attributes(),
                    put.extras(),
                    encode(flare, coding, put.content()),
                    put.condition(),
                    Optional.empty());
        }
        if (command instanceof Command.PutPart put) {
            return new Command.PutPart(
                    put.upload(),
                    put.number(),
                    put.size(),
                    put.etag(),
                    put.checksum(),
                    encode(flare, coding, put.content()));
        }
        return command;
    }

    private NewContent encode(ObjectFixture flare, Coding coding, NewContent content) {
        if (content instanceof NewContent.Encrypted encrypted) {
            return new NewContent.Encrypted(encode(flare, coding, encrypted.stored()), encrypted.salt());
        }
        NewContent.Blob blob = (NewContent.Blob) content;
        List<ByteString> data = blob.chunks().stream()
                .map(chunk -> ByteString.fromArray(
                        Objects.requireNonNull(holder(flare, chunk).copies.remove(chunk.id()))))
                .toList();
        List<ChunkRecord> records = new ArrayList<>();
        for (int from = 0; from < data.size(); from += coding.data()) {
            List<ByteString> shards = new ArrayList<>(data.subList(from, Math.min(data.size(), from + coding.data())));
            int dataShards = shards.size();
            Parity parity = new Parity(coding.parity(), CHUNK_BYTES);
            for (ByteString shard : shards) {
                parity.update(shard);
                parity.endShard();
            }
            shards.addAll(parity.finish());
            shards.set(dataShards, firstParity.apply(shards.get(dataShards)));
            for (int position = 0; position < shards.size(); position++) {
                Shard role = new Shard(coding, Math.max(0, position - dataShards + 1));
                records.add(store(flare, new ChunkId(blob.id(), records.size()), role, shards.get(position)));
            }
        }
        stripes.addAll(Stripe.allOf(records));
        return new NewContent.Blob(blob.id(), 1, records);
    }

    private static ChunkRecord store(ObjectFixture flare, ChunkId id, Shard role, ByteString bytes) {
        NodeId node = new NodeId(id.ordinal() % role.coding().width() + 1);
        flare.node(node.value()).copies.put(id, bytes.toArray());
        RunningCrc crc = new RunningCrc();
        crc.update(bytes);
        return new ChunkRecord(id, bytes.size(), crc.value(), List.of(node), Optional.of(role));
    }

    static MemoryDataNode holder(ObjectFixture flare, ChunkRecord chunk) {
        return flare.node(chunk.nodes().get(0).value());
    }

    /** Returns a shard of the first stripe as it was written. */
    ChunkRecord shard(int position) {
        return stripes.get(0).shards().get(position);
    }

    /** Returns the positions of the first stripe's shards that now have no location. */
    List<Integer> missing(ObjectFixture flare) {
        return ObjectFixture.await(flare.metadata.read(new Query.GetStripe(shard(0).id())))
                .orElseThrow()
                .shards()
                .stream()
                .filter(shard -> shard.nodes().isEmpty())
                .map(shard -> shard.id().ordinal())
                .toList();
    }

    static void assertRange(ObjectFixture flare, byte[] content, int from, int length) {
        byte[] read = flare.get(Optional.of(new ByteRange(from, length)));
        assertThat(Arrays.mismatch(read, Arrays.copyOfRange(content, from, from + length)))
                .as("first wrong byte of %s bytes from %s, seed %s", length, from, Seed.VALUE)
                .isEqualTo(-1);
    }

    static void assertRanges(ObjectFixture flare, byte[] content, Random random) {
        assertRange(flare, content, 0, content.length);
        assertRange(flare, content, content.length - 1, 1);
        for (int start = 0; start < content.length; start += CHUNK_BYTES) {
            int from = start + random.nextInt(Math.min(CHUNK_BYTES, content.length - start));
            assertRange(flare, content, from, 1 + random.nextInt(Math.min(100_000, content.length - from)));
        }
    }

    static long blocksRead(ObjectFixture flare) {
        return flare.nodes.stream().mapToLong(node -> node.readBlocks.get()).sum();
    }

    static double reconstructions(ObjectFixture flare, String outcome) {
        return flare.meters
                .counter("flare.read.reconstructions", "outcome", outcome)
                .count();
    }
}
