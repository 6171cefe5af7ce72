package flare.metadata.codec;

import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.SnapshotReader;
import flare.metadata.rows.Store;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.metadata.state.States;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Log entries and the rows they make, as released versions write them: fixtures in {@code src/test/resources/flare/metadata}, written
 * once and never changed. All but the first follow it.
 */
enum Golden {
    FIRST("level-1", GoldenEntry::entry),
    VERSIONS("level-1-versions", GoldenVersions::entry),
    USERS("level-1-users", GoldenUsers::entry),
    BUCKETS("level-1-buckets", GoldenBuckets::entry),
    LOST_NODES("level-1-lost-nodes", GoldenLostNodes::entry),
    NODES("level-1-nodes", GoldenNodes::entry),
    WORKERS("level-1-workers", GoldenWorkers::entry),
    SETTINGS("level-1-settings", GoldenSettings::entry),
    SPACE("level-1-space", GoldenSpace::entry),
    ADOPTION("level-1-adoption", GoldenAdoption::entry),
    DRAINED("level-2-drained", GoldenDrained::entry),
    LOCKS("level-3-locks", GoldenLocks::entry),
    ENCRYPTED("level-4-encrypted", GoldenEncrypted::entry),
    LIFECYCLE("level-4-lifecycle", GoldenLifecycle::entry),
    BUCKET_SETTINGS("level-5-bucket-settings", GoldenBucketSettings::entry),
    RESET_TIME("level-5-reset-time", GoldenResetTime::entry);

    /** Of all but the first. */
    static final Position SECOND = new Position(3, 2);

    private final String file;

    @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
    private final Supplier<EntryCodec.Entry> entry;

    Golden(String file, Supplier<EntryCodec.Entry> entry) {
        this.file = file;
        this.entry = entry;
    }

    /** Writes a new one: {@code main NAME DIRECTORY}. */
    public static void main(String[] arguments) throws Exception {
        Golden golden = valueOf(arguments[0]);
        Path to = Path.of(arguments[1]);
        Files.write(to.resolve("entry-" + golden.file + ".bin"), EntryBytes.of(golden.entry()));
        Path store = Files.createTempDirectory("golden").resolve("state");
        Files.write(to.resolve("rows-" + golden.file + ".txt"), golden.rows(store, golden.entry()));
    }

    /** What the fixture was made from. */
    EntryCodec.Entry entry() {
        return entry.get();
    }

    byte[] released() {
        return resource("entry-" + file + ".bin");
    }

    List<String> releasedRows() {
        return new String(resource("rows-" + file + ".txt"), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    /**
     * Every row after the entry, as {@code family key value} in hex.
     *
     * @param directory of a store to be made
     */
    List<String> rows(Path directory, EntryCodec.Entry applied) throws IOException {
        try (RocksState state = States.open(directory)) {
            EntryCodec.Entry first = this == FIRST ? applied : FIRST.entry();
            state.apply(GoldenEntry.POSITION, first.stampMillis(), first.commands());
            if (this != FIRST) {
                state.apply(SECOND, applied.time(), applied.commands());
            }
        }
        List<String> rows = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        try (Store store = Store.open(directory, States.MEMORY);
                SnapshotReader latest = new SnapshotReader(store)) {
            for (Family family : Family.values()) {
                try (RowScan scan = latest.scan(family, Keys.FIRST, Keys.LAST)) {
                    while (scan.next()) {
                        rows.add(family.id() + " " + hex.formatHex(scan.key()) + " " + hex.formatHex(scan.value()));
                    }
                }
            }
        }
        return rows;
    }

    private static byte[] resource(String name) {
        try (InputStream stream = Golden.class.getResourceAsStream("/flare/metadata/" + name)) {
            return Objects.requireNonNull(stream, name).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
