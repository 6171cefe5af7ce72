package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.ObjectSettings;
import flare.metadata.Command;
import flare.metadata.CommandTypes;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.WorkerCursor;
import flare.metadata.rows.Family;
import flare.metadata.state.ModelState;
import flare.metadata.state.ReplicatedState;
import flare.metadata.wire.Entry;
import flare.metadata.wire.OutcomeValue;
import flare.metadata.wire.RefusalValue;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class EntryCodecTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void goldenEntryIsDecodedAndEncodedUnchanged(Golden golden) throws Exception {
        byte[] released = golden.released();
        byte[] expected = released.clone();
        // The second byte is the level. A released entry may have any level up to the baseline.
        byte level = EntryBytes.of(golden.entry())[1];
        assertThat(Math.max(level, FeatureLevel.BASELINE)).isEqualTo(Math.max(released[1], FeatureLevel.BASELINE));
        expected[1] = level;
        assertThat(EntryBytes.of(EntryBytes.decode(released))).isEqualTo(expected);
        assertThat(EntryBytes.of(golden.entry())).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void goldenEntryProducesTheGoldenRows(Golden golden) throws Exception {
        List<String> rows = golden.rows(directory.resolve("state"), EntryBytes.decode(golden.released()));
        assertThat(Golden.withoutMessages(rows)).isEqualTo(Golden.withoutMessages(golden.releasedRows()));
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORTED", "REPLICATION"})
    void goldenReplicasAreStored(Golden golden) {
        assertThat(golden.releasedRows()).anyMatch(row -> row.startsWith(Family.VERSION_ID.id() + " "));
    }

    @Test
    void everyCommandAppearsInAGoldenEntry() {
        assertThat(goldenCommands().map(Command::getClass).collect(Collectors.toSet()))
                .isEqualTo(Set.of(CommandTypes.all()));
    }

    private static Stream<Command<?>> goldenCommands() {
        return Stream.of(Golden.values())
                .flatMap(golden -> golden.entry().commands().stream())
                .map(Envelope::command);
    }

    @Test
    void encodedSizeOfACommandMatchesItsEstimate() {
        BlobId blob = new BlobId(Long.MAX_VALUE, Long.MAX_VALUE);
        List<ChunkRecord> chunks = IntStream.range(0, 1_000)
                .mapToObj(i -> new ChunkRecord(
                        new ChunkId(blob, i),
                        ObjectSettings.MAX_CHUNK.bytes(),
                        -1,
                        List.of(new NodeId(Integer.MAX_VALUE), new NodeId(Integer.MAX_VALUE - 1))))
                .toList();
        List<Command<?>> commands = new ArrayList<>(goldenCommands().toList());
        commands.add(
                new Command.AlignChunks(chunks.stream().map(ChunkRecord::id).toList(), Long.MAX_VALUE));
        commands.add(new Command.SaveCursor(
                "w".repeat(256), new WorkerCursor("€".repeat(4096), Map.of("n".repeat(256), -1L)), Long.MAX_VALUE));
        commands.add(new Command.FreeOrphans(
                new NodeId(1), chunks.stream().map(ChunkRecord::id).toList(), Long.MAX_VALUE));
        commands.add(new Command.AdoptCopies(
                new NodeId(1), chunks.stream().map(ChunkRecord::id).toList(), Long.MAX_VALUE));
        commands.add(new Command.ClearFreed(chunks.stream()
                .map(chunk -> new Command.FreedCopy(new NodeId(Integer.MAX_VALUE), chunk.id(), Long.MAX_VALUE))
                .toList()));
        Command.NewContent.Blob content = new Command.NewContent.Blob(blob, 2, chunks);
        commands.add(Commands.putObject(
                new BucketId(Long.MAX_VALUE),
                ObjectKey.of("€".repeat(300)),
                chunks.size() * ObjectSettings.MAX_CHUNK.bytes(),
                "€".repeat(100),
                new ObjectAttributes(Optional.of("€"), Map.of("€", "€"), Map.of("a", "", "b", "€")),
                content,
                new WriteCondition(List.of("€", ""), List.of())));
        for (Command<?> command : commands) {
            Envelope envelope = new Envelope(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, command);
            int bytes = EntryBytes.of(0, List.of(envelope)).length;
            assertThat(CommandBytes.of(command).size())
                    .as("%s", command.getClass())
                    .isBetween(bytes - 2L, bytes + 16L);
        }
    }

    @Test
    void timestampIsSetWithoutDecoding() throws Exception {
        byte[] unstamped = EntryBytes.of(
                new EntryCodec.Entry(LogTime.of(0), GoldenEntry.entry().commands()));
        assertThat(EntryCodec.stampOf(unstamped)).isZero();
        EntryCodec.Entry stamped = EntryBytes.decode(EntryCodec.stamp(unstamped, LogTime.of(77)));
        assertThat(stamped.time().stampMillis()).isEqualTo(77);
        byte[] proposed = EntryBytes.of(new EntryCodec.Entry(LogTime.of(66), stamped.commands()));
        assertThat(EntryCodec.stampOf(proposed)).isEqualTo(66);
        assertThat(EntryBytes.decode(EntryCodec.stamp(proposed, LogTime.of(1)))
                        .time()
                        .stampMillis())
                .isEqualTo(1);
        assertThat(stamped.commands()).hasSameSizeAs(GoldenEntry.entry().commands());
    }

    @Test
    void corruptBytesOnlyCauseTheExpectedException() throws Exception {
        byte[] released = Golden.FIRST.released();
        Random random = new Random(5);
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = released.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                EntryBytes.decode(damaged);
            } catch (IOException reported) {
                assertThat(reported.getMessage()).isNotBlank();
            }
        }
    }

    @Test
    void errorNamesTheInvalidField() {
        Entry.Builder entry = Entry.newBuilder().setLevel(1);
        entry.addOperationsBuilder().getDeleteBucketBuilder().setBucket(-1);
        assertThatThrownBy(() -> EntryBytes.decode(entry.build().toByteArray()))
                .isInstanceOf(MalformedEntryException.class)
                .hasMessageContaining("delete_bucket.bucket");
        Entry.Builder empty = Entry.newBuilder().setLevel(1);
        empty.addOperationsBuilder();
        assertThatThrownBy(() -> EntryBytes.decode(empty.build().toByteArray()))
                .isInstanceOf(MalformedEntryException.class)
                .hasMessageContaining("command");
    }

    @Test
    void entryWithAHigherFeatureLevelFailsWithAClearMessage() {
        byte[] newer =
                Entry.newBuilder().setLevel(FeatureLevel.SUPPORTED + 1).build().toByteArray();
        assertThatThrownBy(() -> EntryBytes.decode(newer))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        "A log entry has feature level %d, but this version of Flare supports only up to %d. Start a newer"
                                + " version on this node.",
                        FeatureLevel.SUPPORTED + 1, FeatureLevel.SUPPORTED);
    }

    @Test
    void entryHasTheFeatureLevelThatItsCommandsNeed() throws Exception {
        Envelope ofStart = new Envelope(1, 1, 1, new Command.CloseSession(1));
        Envelope regular = new Envelope(1, 2, 1, new Command.DeleteBucket(new BucketId(1)));
        Envelope newer = new Envelope(1, 3, 1, new Command.ConfirmTime());
        assertThat(levelOf(List.of())).isEqualTo(1);
        assertThat(levelOf(List.of(ofStart))).isEqualTo(1);
        assertThat(levelOf(List.of(regular, ofStart))).isEqualTo(FeatureLevel.BASELINE);
        assertThat(levelOf(List.of(newer, regular))).isEqualTo(13);
    }

    private static int levelOf(List<Envelope> commands) throws IOException {
        return Entry.parseFrom(EntryBytes.of(new EntryCodec.Entry(LogTime.of(1), commands)))
                .getLevel();
    }

    @Test
    void rejectionFromANewerVersionKeepsItsMessage() throws Exception {
        byte[] newer = OutcomeValue.newBuilder()
                .setRefused(RefusalValue.newBuilder().setFault("OBJECT_ON_LOAN").setMessage("bring it back first"))
                .build()
                .toByteArray();
        assertThat(OutcomeCodec.decode(newer))
                .isEqualTo(new Outcome.Rejected(Fault.INVALID_REQUEST, "bring it back first"));
    }

    @Test
    void outcomesSurviveARoundTrip() throws Exception {
        ReplicatedState model = new ModelState();
        long index = 0;
        // The model has no history and no disk classes. HistoryModelTest checks the outcomes of the former.
        for (Golden golden : EnumSet.complementOf(EnumSet.of(
                Golden.HISTORY,
                Golden.RESTORE_RULES,
                Golden.HISTORY_AUTHORS,
                Golden.KEPT_SETTINGS,
                Golden.PREFIXES,
                Golden.DISK_CLASSES))) {
            ReplicatedState.Position next = new ReplicatedState.Position(3, ++index);
            for (Outcome outcome :
                    model.apply(next, LogTime.of(1), golden.entry().commands())) {
                assertThat(OutcomeCodec.decode(OutcomeCodec.encode(outcome))).isEqualTo(outcome);
            }
        }
        assertThatThrownBy(() -> OutcomeCodec.decode(new byte[0])).isInstanceOf(MalformedEntryException.class);
    }
}
