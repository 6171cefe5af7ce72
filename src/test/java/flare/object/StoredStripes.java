package flare.object;

import static org.assertj.core.api.Assertions.assertThat;

import flare.chunk.Parity;
import flare.chunk.RunningCrc;
import flare.metadata.Command;
import flare.metadata.Command.NewContent;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.util.ByteString;

/** Inspects the blob of a fixture's latest upload directly on the data nodes, without the read path. */
final class StoredStripes {

    private StoredStripes() {}

    static NewContent content(ObjectFixture flare) {
        List<NewContent> contents = new ArrayList<>();
        for (Command<?> command : flare.metadata.commands) {
            if (command instanceof Command.PutObject put) {
                contents.add(put.content());
            } else if (command instanceof Command.PutPart part) {
                contents.add(part.content());
            }
        }
        NewContent last = contents.getLast();
        return last instanceof NewContent.Encrypted encrypted ? encrypted.stored() : last;
    }

    static List<ChunkRecord> chunks(ObjectFixture flare) {
        return ((NewContent.Blob) content(flare)).chunks();
    }

    static List<Stripe> stripes(ObjectFixture flare) {
        return Stripe.allOf(chunks(flare));
    }

    static List<ChunkRecord> missing(ObjectFixture flare) {
        return chunks(flare).stream().filter(shard -> shard.nodes().isEmpty()).toList();
    }

    /** Asserts that the records and the stored shards are exactly the stripes of the given unencrypted body. */
    static void assertEncodes(ObjectFixture flare, byte[] body) {
        ByteString remaining = ByteString.fromArrayUnsafe(body);
        for (Stripe stripe : stripes(flare)) {
            Parity parity = new Parity(
                    stripe.coding().parity(), (int) stripe.shards().get(0).length());
            List<ByteString> expected = new ArrayList<>();
            for (ChunkRecord shard : stripe.shards().subList(0, stripe.dataShards())) {
                ByteString data = remaining.take((int) shard.length());
                remaining = remaining.drop(data.size());
                parity.update(data);
                parity.endShard();
                expected.add(data);
            }
            expected.addAll(parity.finish());
            for (int position = 0; position < expected.size(); position++) {
                assertShard(flare, stripe.shards().get(position), expected.get(position));
            }
            assertThat(stripe.shards().stream().flatMap(shard -> shard.nodes().stream()))
                    .doesNotHaveDuplicates();
        }
        assertThat(remaining.size()).as("bytes that no shard holds").isZero();
    }

    private static void assertShard(ObjectFixture flare, ChunkRecord shard, ByteString expected) {
        RunningCrc crc = new RunningCrc();
        crc.update(expected);
        assertThat(shard.crc32c()).as("checksum of %s", shard).isEqualTo(crc.value());
        for (NodeId node : shard.nodes()) {
            byte[] stored =
                    Objects.requireNonNull(flare.node(node.value()).copies.get(shard.id()));
            assertThat(Arrays.mismatch(stored, expected.toArray()))
                    .as("first wrong byte of %s", shard)
                    .isEqualTo(-1);
        }
    }
}
