package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import flare.model.DiskClass;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassRowsTest {

    private static final long VERSION = 7;

    /** Each part gets its class when it is uploaded, and the store can gain its second class between two parts. */
    @ParameterizedTest
    @CsvSource({
        "HDD, HDD DEFAULT HDD, true",
        "HDD, DEFAULT HDD, true",
        "HDD, HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD HDD DEFAULT, true",
        "HDD, HDD HDD, false",
        "SSD, DEFAULT SSD, true",
        "SSD, DEFAULT DEFAULT, false"
    })
    void aVersionMustMoveIfAnyPartIsOnTheSsds(DiskClass declared, String parts, boolean moves) {
        Rows rows = new Rows();
        ClusterSettings settings = new ClusterSettings(3, 8 << 20, "round-robin")
                .withDeclared(Optional.of(new ClusterSettings.DeclaredClass(declared, Optional.empty())));
        ClusterState cluster = new ClusterState(new UUID(1, 1), FeatureLevel.SUPPORTED, 1, settings);
        rows.put(Family.META, Keys.CLUSTER, ValueCodec.encode(cluster));
        ExtentsRow.Builder extents = ExtentsRow.newBuilder();
        for (String part : parts.split(" ", -1)) {
            BlobId id = new BlobId(1, extents.getSlicesCount() + 1);
            BlobRow.Builder blob = BlobRow.newBuilder().setDiskClass(part.equals("DEFAULT") ? "" : part);
            rows.put(Family.BLOB, Keys.blob(id), blob.build());
            extents.addSlices(SliceRow.newBuilder().setSession(id.session()).setCounter(id.counter()));
        }
        rows.put(Family.EXTENTS, Keys.number(VERSION), extents.build());

        assertThat(new ClassRows(rows).needsMove(VERSION)).isEqualTo(moves);
    }

    private static final class Rows implements RowReader {

        private final Map<Map.Entry<Family, ByteBuffer>, byte[]> values = new HashMap<>();

        void put(Family family, byte[] key, MessageLite row) {
            values.put(Map.entry(family, ByteBuffer.wrap(key)), row.toByteArray());
        }

        @Override
        public byte @Nullable [] get(Family family, byte[] key) {
            return values.get(Map.entry(family, ByteBuffer.wrap(key)));
        }

        @Override
        public RowScan scan(Family family, byte[] from, byte[] to) {
            throw new UnsupportedOperationException();
        }
    }
}
