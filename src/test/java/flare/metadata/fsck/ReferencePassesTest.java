package flare.metadata.fsck;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.Replica;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReferencePassesTest {

    private static final int BLOBS_PER_PASS = 256;
    private static final int SEGMENT_ROWS = BLOBS_PER_PASS / 64;
    private static final int VERSIONS = 20 * BLOBS_PER_PASS;

    @TempDir
    private Path directory;

    @Test
    void readsEachRowOncePerConcurrentSession() throws Exception {
        int sessions = 2;
        List<BlobId> blobs = IntStream.range(0, VERSIONS)
                .mapToObj(version -> new BlobId(1 + version % sessions, version / sessions))
                .toList();

        List<ReferencePasses.Pass> passes = checkedPasses(blobs);

        assertThat(passes).hasSize(VERSIONS / BLOBS_PER_PASS);
        int segmentsRead =
                passes.stream().mapToInt(pass -> pass.segments().cardinality()).sum();
        assertThat(segmentsRead * SEGMENT_ROWS).isEqualTo(sessions * VERSIONS);
    }

    @Test
    void findsScatteredAndRepeatedReferences() throws Exception {
        Random random = new Random(1);
        List<BlobId> blobs = IntStream.range(0, VERSIONS)
                .mapToObj(version -> new BlobId(random.nextInt(5), random.nextLong() >>> random.nextInt(45, 64)))
                .toList();

        assertThat(checkedPasses(blobs)).hasSizeGreaterThan(5);
    }

    /** Stores one version per element, and asserts that bounded passes find each reference exactly once. */
    private List<ReferencePasses.Pass> checkedPasses(List<BlobId> blobs) throws Exception {
        try (Replica replica = new Replica(directory)) {
            for (int version = 0; version < blobs.size(); version++) {
                SliceRow.Builder slice = SliceRow.newBuilder()
                        .setSession(blobs.get(version).session())
                        .setCounter(blobs.get(version).counter())
                        .setLength(1);
                replica.change(
                        Family.EXTENTS,
                        Keys.number(version),
                        ExtentsRow.newBuilder().addSlices(slice).build().toByteArray());
            }
            return replica.state().read(rows -> {
                ReferencePasses passes = new ReferencePasses(rows, BLOBS_PER_PASS, new FsckFindings());
                List<BlobId> found = new ArrayList<>();
                byte[] covered = Keys.FIRST;
                for (ReferencePasses.Pass pass : passes.all()) {
                    List<BlobId> ofPass = new ArrayList<>();
                    passes.forEachReference(pass, reference -> ofPass.add(reference.blob()));
                    assertThat(Set.copyOf(ofPass)).hasSizeLessThanOrEqualTo(BLOBS_PER_PASS);
                    assertThat(pass.from()).isEqualTo(covered);
                    covered = pass.to();
                    found.addAll(ofPass.stream().sorted().toList());
                }
                assertThat(covered).isEqualTo(Keys.LAST);
                assertThat(found).isEqualTo(blobs.stream().sorted().toList());
                return passes.all();
            });
        }
    }
}
