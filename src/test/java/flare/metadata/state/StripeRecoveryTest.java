package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FsckRepair;
import flare.metadata.Query;
import flare.metadata.fsck.ChunkUsers;
import flare.metadata.fsck.Fsck;
import flare.metadata.fsck.Restore;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.wire.BlobRow;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.UploadRef;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the consistency check, its repairs and the restore of a backup with erasure coded blobs. */
class StripeRecoveryTest extends StripeRulesFixture {

    @Test
    void lostBlobRowIsRebuiltFromTheChunkRows() throws Exception {
        store(1, 9);
        accept(new Command.CountSpace(100, TERM));
        assertThat(problems()).isEmpty();
        BlobRow before = blobRow();
        lose(Family.BLOB, Keys.blob(blobId()));

        repair();
        assertThat(problems()).isEmpty();
        assertThat(blobRow()).isEqualTo(before);
    }

    @Test
    void missingShardIsQueuedAgainAndTheTotalsAreRecounted() throws Exception {
        store(1);
        Query.StripeCounts totals = state.query(new Query.GetStripeCounts());
        lose(Family.REPAIR, Keys.repair(2, shard(1)));
        state.change(state.applied(), entry -> entry.batch().counters().clearStripes());
        assertThat(problems())
                .hasSize(2)
                .contains("shard " + shard(1) + " needs repair, but is not in the repair queue");

        repair();
        assertThat(problems()).isEmpty();
        assertThat(state.query(new Query.GetStripeCounts())).isEqualTo(totals);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "7, 7", "9, 9", "0, 6", "0, 8", "1, 9", "6, 9"})
    void lostChunkRowsGetPlaceholdersWithTheirRolesAndLengths(int first, int last) throws Exception {
        store();
        for (int ordinal = first; ordinal <= last; ordinal++) {
            lose(Family.CHUNK, Keys.chunk(shard(ordinal)));
        }

        repair();
        List<ChunkRecord> expected = blob().chunks().stream()
                .map(chunk -> chunk.id().ordinal() < first || chunk.id().ordinal() > last
                        ? chunk
                        : new ChunkRecord(chunk.id(), chunk.length(), 0, List.of(), chunk.shard()))
                .toList();
        assertThat(state.query(new Query.ListChunks(blobId(), 0, 10))).isEqualTo(expected);
        assertThat(problems()).isNotEmpty().allMatch(problem -> problem.contains(" is in use"));
        accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));
        accept(new Command.FreeBlob(blobId(), 100, TERM));
        assertThat(problems()).isEmpty();
    }

    @Test
    void usersOfAShardAreFoundByItsOffsetInTheData() throws Exception {
        store();
        UploadRef upload = new UploadRef(
                BUCKET,
                KEY,
                accept(new Command.CreateUpload(
                        BUCKET,
                        KEY,
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.COMPOSITE)));
        long version = state.query(new Query.StatObject(BUCKET, KEY)).version();
        Command.CopySource source = new Command.CopySource(BUCKET, KEY, Optional.empty(), version);
        accept(new Command.CopyPart(
                upload, 1, source, new ByteRange(410, 20), Optional.empty(), Optional.empty(), List.of()));
        accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));

        IntStream used = IntStream.range(0, 10)
                .filter(ordinal -> !state.read(rows -> new ChunkUsers(rows, 10).of(Set.of(shard(ordinal))))
                        .isEmpty());
        assertThat(used).as("the fifth data shard and the parity of its stripe").containsExactly(6, 8, 9);
    }

    @Test
    void restoreKeepsThePolicyAndAdoptsAShardThatWasRebuiltAfterTheBackup() throws Exception {
        store(1);
        CodingPolicy policy = new CodingPolicy(Optional.of(SCHEME), false, FailureDomain.ZONE);
        accept(new Command.SetCoding(policy, OptionalLong.empty()));

        Restore.of(state, new UUID(1, 1), new Position(TERM, ++index));
        assertThat(state.query(new Query.GetCluster()).orElseThrow().settings().coding())
                .isEqualTo(policy);
        assertThat(accept(new Command.AdoptCopies(SPARE, List.of(shard(1)), TERM)))
                .isEqualTo(1);
        assertThat(state.query(new Query.GetStripeCounts()).missingShards()).isZero();
        assertThat(problems()).isEmpty();
    }

    private BlobRow blobRow() {
        return state.read(rows -> Optional.ofNullable(rows.read(Family.BLOB, Keys.blob(blobId()), BlobRow.parser())))
                .orElseThrow();
    }

    private void lose(Family family, byte[] key) throws IOException {
        state.change(state.applied(), entry -> entry.batch().delete(family, key));
    }

    private void repair() throws IOException {
        Fsck.repair(state, FsckRepair.KEEP_REFERENCES, Fsck.BLOBS_PER_PASS, 2);
    }

    private List<String> problems() {
        return Fsck.run(state, Fsck.BLOBS_PER_PASS).first();
    }
}
