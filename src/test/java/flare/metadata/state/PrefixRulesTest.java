package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.FsckRepair;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.fsck.Fsck;
import flare.metadata.fsck.PortableRows;
import flare.metadata.fsck.PortableState;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.wire.PrefixCounterRow;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import flare.model.prefix.PrefixUsage.Counter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the quotas of declared prefixes, their limits, and their check by fsck. */
class PrefixRulesTest extends HistoryFixture {

    private static final PrefixRule TEAMS = new PrefixRule("t/*/", new Quota(Optional.of(10L), Optional.empty()));

    @BeforeEach
    void raiseLevel() throws Exception {
        accept(new Command.RaiseFeatureLevel(FeatureLevel.PREFIXES));
    }

    @Test
    void eachFolderHasItsOwnQuota() throws Exception {
        declare(TEAMS);
        write("t/a/1", 6);
        write("t/b/1", 10);
        write("t/file", 50);
        assertThat(rejection(upload("t/a/2", 5)))
                .isEqualTo("Prefix t/a/ of bucket object would exceed its quota of 10 bytes"
                        + " (used: 6 bytes, requested: 5 bytes)");
        rejectQuery(Fault.QUOTA_EXCEEDED, new Query.CheckQuota(BUCKET, ObjectKey.of("t/a/2"), 5));
        write("t/a/1", 10);
        remove("t/b/1");
        assertThat(usage(9).counters()).containsExactly(new Counter("t/a/", 1, 10, 0, 0, 0));
    }

    @Test
    void aRenameIsCheckedOnlyIfItEntersAFolder() throws Exception {
        long outside = write("outside", 1);
        long inside = write("t/a/1", 20);
        declare(TEAMS);
        assertThat(rejection(rename("outside", outside, "t/a/2"))).startsWith("Prefix t/a/");
        assertThat(rejection(rename("t/a/1", inside, "t/b/1"))).startsWith("Prefix t/b/");
        accept(rename("t/a/1", inside, "t/a/2"));
    }

    @Test
    void foldersBeyondTheLimitShareOneCounterAndOneQuota() throws Exception {
        for (int first = 0; first < PrefixRule.MAX_FOLDERS; first += 250) {
            List<Envelope> puts = IntStream.range(first, first + 250)
                    .mapToObj(folder -> new Envelope(0, 0, 0, upload("t/" + folder + "/1", 1)))
                    .toList();
            state.apply(new Position(TERM, ++index), LogTime.of(index), puts);
        }
        declare(TEAMS);
        assertThat(usage(0).counted()).isFalse();
        finishCount();
        write("t/x/1", 4);
        write("t/y/1", 4);
        assertThat(rejection(upload("t/z/1", 4))).startsWith("Prefix t/z/ of bucket object, together with the other");

        // A folder keeps its counter while its only object becomes noncurrent.
        versioning(true);
        write("t/0/1", 9);
        // A free counter must not go to a folder that is already in the shared one.
        accept(deleteNull("t/1/1"));
        write("t/x/2", 1);
        assertThat(usage(1).counters())
                .containsExactly(new Counter("", 3, 9, 0, 0, 0), new Counter("t/0/", 1, 9, 1, 1, 0));
        assertThat(usage(1).omitted()).isEqualTo(PrefixRule.MAX_FOLDERS - 2);
        assertThat(problems()).isEmpty();

        declare();
        assertThat(state.<Long>read(rows -> rows.count(Family.PREFIX))).isZero();
    }

    @Test
    void patternsShareTheLimitOfAListing() throws Exception {
        for (String key : List.of("a/1/x", "a/2/x", "a/3/x", "a/4/x", "b/1/x")) {
            write(key, 1);
        }
        declare(Stream.of("a/*/", "b/*/", "c/")
                .map(each -> new PrefixRule(each, Quota.NONE))
                .toArray(PrefixRule[]::new));
        assertThat(state.query(new Query.ListPrefixUsage(List.of(NAME), 4)))
                .map(usage -> usage.counters().size() + "+" + usage.omitted())
                .containsExactly("3+1", "1+0", "1+0");
    }

    @Test
    void fsckFindsAWrongCounterAndHasItCountedAgain() throws Exception {
        declare(TEAMS);
        write("t/a/1", 6);
        write("t/b/1", 6);
        PrefixUsage correct = usage(9);
        state.change(state.applied(), entry -> {
            List<byte[]> keys = entry.batch().firstKeys(Family.PREFIX, Keys.FIRST, Keys.LAST, 2);
            entry.batch()
                    .put(
                            Family.PREFIX,
                            keys.get(0),
                            PrefixCounterRow.newBuilder().setObjects(7).build());
            entry.batch().delete(Family.PREFIX, keys.get(1));
        });
        assertThat(problems())
                .containsExactly(
                        "folders of prefix t/*/ of bucket object: recorded 2, counted 1",
                        "usage of t/a/ in prefix t/*/ of bucket object: recorded {objects: 7}, counted {objects: 1 bytes: 6}",
                        "usage of the other folders in prefix t/*/ of bucket object: recorded {}, counted {objects: 1 bytes: 6}");

        Fsck.repair(state, FsckRepair.ALL, 1000, 1000);
        assertThat(problems()).isEmpty();
        finishCount();
        assertThat(usage(9)).isEqualTo(correct);
    }

    @Test
    void aWholeStoreBackupLeavesOutTheOpenUploads(@TempDir Path directory) throws Exception {
        declare(TEAMS);
        write("t/a/1", 6);
        for (ObjectKey key : List.of(ObjectKey.of("t/a/2"), ObjectKey.of("t/b/2"))) {
            UploadId id = accept(new Command.CreateUpload(
                    BUCKET,
                    key,
                    ObjectAttributes.NONE,
                    ObjectExtras.NONE,
                    Optional.empty(),
                    Checksum.Type.FULL_OBJECT));
            accept(new Command.PutPart(
                    new UploadRef(BUCKET, key, id),
                    1,
                    3,
                    "e",
                    Optional.empty(),
                    new Command.NewContent.Inline(new byte[3])));
        }
        Path checkpoint = directory.resolve("backup/checkpoint");
        Files.createDirectories(directory.resolve("backup"));
        state.checkpoint(checkpoint);
        state.close();
        state = States.open(directory.resolve("restored"));
        try (PortableRows rows = new PortableRows(checkpoint, directory.resolve("backup"), now())) {
            PortableState restored = new PortableState(state, rows.summary().header());
            rows.forEachSegment(restored::add);
            restored.finish(new ClusterSettings(1, 1 << 20, "round-robin"), List.of());
        }
        assertThat(usage(9).counters()).containsExactly(new Counter("t/a/", 1, 6, 0, 0, 0));
        assertThat(problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "logs", "teams/*", "team*/", "a/**/", "a,b/", "a\n/", "\ud800/"})
    void rejectsInvalidPatterns(String pattern) {
        assertThatThrownBy(() -> new PrefixRule(pattern, Quota.NONE)).hasMessageStartingWith("Invalid prefix");
    }

    @Test
    void limitsTheDeclarations() {
        assertThatThrownBy(() -> new PrefixRule("\u00e9".repeat(128) + "/", Quota.NONE))
                .hasMessageContaining("256 bytes");
        assertThatThrownBy(() -> declare(TEAMS, TEAMS)).hasMessageContaining("listed twice");
        assertThatThrownBy(() -> declare(IntStream.rangeClosed(0, PrefixRule.MAX_PER_BUCKET)
                        .mapToObj(i -> new PrefixRule(i + "/", Quota.NONE))
                        .toArray(PrefixRule[]::new)))
                .hasMessageContaining("at most 20 prefixes");
    }

    private void declare(PrefixRule... rules) throws Exception {
        accept(new Command.SetPrefixes(BUCKET, List.of(rules)));
    }

    private void finishCount() throws Exception {
        for (int steps = 0; accept(new Command.CountSpace(Command.SetPrefixes.PAGE_ROWS, TERM)); steps++) {
            assertThat(steps).isLessThan(10);
        }
    }

    private PrefixUsage usage(int folders) {
        return state.query(new Query.ListPrefixUsage(List.of(NAME), folders)).getFirst();
    }

    private List<String> problems() {
        return Fsck.run(state, 1000).first();
    }

    private String rejection(Command<?> command) throws Exception {
        Outcome.Rejected rejected = (Outcome.Rejected) apply(new Envelope(0, 0, 0, command));
        assertThat(rejected.fault()).isEqualTo(Fault.QUOTA_EXCEEDED);
        return rejected.message();
    }

    private static Command<?> deleteNull(String key) {
        return new Command.DeleteObject(
                BUCKET, ObjectKey.of(key), Optional.of(VersionId.NULL), WriteCondition.NONE, false);
    }

    private static Command<?> rename(String from, long version, String to) {
        return new Command.RenameObject(
                new Command.CopySource(BUCKET, ObjectKey.of(from), Optional.empty(), version),
                ObjectKey.of(to),
                WriteCondition.NONE,
                0);
    }
}
