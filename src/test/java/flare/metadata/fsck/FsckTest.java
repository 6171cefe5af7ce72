package flare.metadata.fsck;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.FsckReport;
import flare.metadata.codec.CommandCheck;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.Replica;
import flare.metadata.state.ModelState;
import flare.metadata.state.RandomCommands;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.BucketRow;
import flare.testing.Rounds;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that fsck finds damage. {@code SequenceTwin} tests that it reports no problems for a consistent state. */
@Tag("slow")
class FsckTest {

    private static final int ENTRIES = 60;

    @TempDir
    private Path directory;

    private static void fill(Replica replica, long seed) throws Exception {
        replica.clear();
        ModelState model = new ModelState();
        RandomCommands commands = new RandomCommands(new Random(seed), model);
        for (int index = 1; index <= ENTRIES; index++) {
            List<Envelope> entry = index == 1 ? commands.firstEntry() : commands.entry(1);
            model.apply(new Position(1, index), LogTime.of(1_000_000L + index), entry);
            replica.state().apply(new Position(1, index), LogTime.of(1_000_000L + index), entry);
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "BUCKET",
                "BUCKET_NAME",
                "OBJECT",
                "EXTENTS",
                "BLOB",
                "CHUNK",
                "PENDING",
                "FREED",
                "DEAD",
                "REPAIR",
                "NODE",
                "USAGE",
                "UPLOAD",
                "VERSION",
                "NULL_VERSION",
                "VERSION_ID",
                "USER",
                "ACCESS_KEY",
                "IDENTITY"
            })
    void findsALostRow(Family family) throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            int lost = 0;
            for (long seed = 1; lost < Rounds.of(3, 10); seed++) {
                fill(replica, seed);
                assertThat(replica.fsck(100).first()).as("seed %d", seed).isEmpty();
                List<byte[]> keys = replica.keys(family);
                if (family == Family.NODE || family == Family.USAGE) {
                    // Pick a node that holds something, because the loss of an empty usage row cannot be detected.
                    keys = replica.keys(Family.FREED).stream()
                            .map(key -> Keys.node(Keys.nodeOf(key)))
                            .toList();
                }
                if (!keys.isEmpty()) {
                    replica.lose(family, keys.get(new Random(seed).nextInt(keys.size())));
                    FsckReport report = replica.fsck(2);
                    assertThat(report.problems()).as("seed %d", seed).isPositive();
                    assertThat(report.first()).isNotEmpty();
                    lost++;
                }
            }
        }
    }

    @Test
    void checksByteTotalsAfterCountingIsComplete() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            for (long seed = 1; replica.keys(Family.BLOB).isEmpty(); seed++) {
                fill(replica, seed);
            }
            byte[] bucketKey = replica.keys(Family.BUCKET).get(0);
            BucketRow bucket =
                    EntryBatch.parse(Family.BUCKET, replica.row(Family.BUCKET, bucketKey), BucketRow.parser());
            byte[] blobKey = replica.keys(Family.BLOB).get(0);
            BlobRow blob = EntryBatch.parse(Family.BLOB, replica.row(Family.BLOB, blobKey), BlobRow.parser());
            Position next = new Position(1, ENTRIES + 1);
            Envelope count = new Envelope(0, 0, 0, new Command.CountSpace(CommandCheck.MAX_ROWS, 1));
            replica.state().apply(next, LogTime.of(2_000_000L), List.of(count));
            assertThat(replica.fsck(100).first()).isEmpty();

            replica.change(
                    Family.BUCKET,
                    bucketKey,
                    bucket.toBuilder().setBytes(-1).setUploadBytes(-1).build().toByteArray());
            replica.change(
                    Family.BLOB,
                    blobKey,
                    blob.toBuilder().setReferredBytes(-1).build().toByteArray());
            assertThat(replica.fsck(1).first())
                    .anyMatch(problem -> problem.startsWith("total size of the objects in bucket " + bucket.getName()))
                    .anyMatch(problem -> problem.startsWith("bytes of open uploads of bucket " + bucket.getName()))
                    .anyMatch(problem -> problem.startsWith("referenced bytes of blob"))
                    .hasSize(3);
        }
    }

    @Test
    void reportsTheRecordedAndTheCountedValue() throws Exception {
        FsckFindings findings = new FsckFindings();
        findings.compare("blobs", 3, 3);
        findings.compare("chunks", 3, 4);
        for (int problem = 0; problem < FsckFindings.MAX_REPORTED; problem++) {
            findings.problem("another");
        }
        FsckReport report = findings.report(new Position(2, 7));
        assertThat(report.first().get(0)).isEqualTo("chunks: recorded 3, counted 4");
        assertThat(report.first()).hasSize(FsckFindings.MAX_REPORTED);
        assertThat(report.problems()).isEqualTo(FsckFindings.MAX_REPORTED + 1);
        assertThat(report.index()).isEqualTo(7);
    }
}
