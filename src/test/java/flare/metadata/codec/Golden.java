package flare.metadata.codec;

import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.SnapshotReader;
import flare.metadata.rows.Store;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.metadata.state.States;
import flare.metadata.wire.OutcomeValue;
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
 * Golden log entries and the rows that they produce, as released versions write them. The fixtures are in
 * {@code src/test/resources/flare/metadata} and must never change. Every other entry is applied after the first one.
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
    RESET_TIME("level-5-reset-time", GoldenResetTime::entry),
    STRIPES("level-6-stripes", GoldenStripes::entry),
    RECODING("level-7-recoding", GoldenRecoding::entry),
    WEBSITE("level-8-website", GoldenWebsite::entry),
    DECLARED_KEYS("level-8-declared-keys", GoldenDeclaredKeys::entry),
    IDENTITY("level-9-identity", GoldenIdentity::entry),
    REPLICAS("level-10-replicas", GoldenReplicaWrites::rejected),
    IMPORTED("level-10-imported", GoldenReplicaWrites::accepted),
    CHANGES("level-11-changes", GoldenChanges::entry),
    REPLICATION("level-11-replication", GoldenReplication::entry),
    CHANGES_UPGRADE("level-12-changes", GoldenChanges::upgrade),
    REVOCATIONS("level-12-revocations", GoldenRevocations::entry),
    LEADING_SLASHES("level-12-leading-slashes", GoldenLeadingSlashes::entry),
    RENAME("level-12-rename", GoldenRename::entry),
    HISTORY("level-12-history", GoldenHistory::entry),
    TIME_GAPS("level-13-time-gaps", GoldenResetTime::confirmation),
    RETENTION_AFTER_GAP("level-13-retention-after-gap", GoldenResetTime::retentionAfterGap),
    RESTORE_RULES("level-13-restore-rules", GoldenHistory::withRules),
    HISTORY_AUTHORS("level-13-history-authors", GoldenHistory::withAuthors),
    NAMED_KEYS("level-12-named-keys", GoldenNamedKeys::entry),
    ANNOUNCED_VERSION("level-13-announced-version", GoldenAnnouncedVersion::entry),
    VAULT("level-13-vault", GoldenVault::entry),
    DISK_CLASSES("level-13-disk-classes", GoldenDiskClasses::entry),
    KEPT_SETTINGS("level-13-kept-settings", GoldenKeptSettings::entry),
    FETCHED_BLOB("level-13-fetched-blob", GoldenFetchedBlob::entry),
    LDAP("level-13-ldap", GoldenLdap::entry),
    PREFIXES("level-13-prefixes", GoldenPrefixes::entry),
    DISCARDS("level-13-discards", GoldenDiscards::entry),
    DECLARED_GRANTS("level-13-declared-grants", GoldenDeclaredGrants::entry);

    /** The log position of every entry except the first. */
    static final Position SECOND = new Position(3, 2);

    private final String file;

    @SuppressWarnings("ImmutableEnumChecker") // The supplier is a reference to a static method.
    private final Supplier<EntryCodec.Entry> entry;

    Golden(String file, Supplier<EntryCodec.Entry> entry) {
        this.file = file;
        this.entry = entry;
    }

    /** Writes a new fixture. The arguments are {@code NAME DIRECTORY}. */
    public static void main(String[] arguments) throws Exception {
        Golden golden = valueOf(arguments[0]);
        Path to = Path.of(arguments[1]);
        Files.write(to.resolve("entry-" + golden.file + ".bin"), EntryBytes.of(golden.entry()));
        Path store = Files.createTempDirectory("golden").resolve("state");
        Files.write(to.resolve("rows-" + golden.file + ".txt"), golden.rows(store, golden.entry()));
    }

    /** Returns the entry that the fixture was generated from. */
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
     * Applies the entry to a new store in {@code directory}, and returns all rows as {@code family key value} in hex.
     */
    List<String> rows(Path directory, EntryCodec.Entry applied) throws IOException {
        try (RocksState state = States.open(directory)) {
            EntryCodec.Entry first = this == FIRST ? applied : FIRST.entry();
            state.apply(GoldenEntry.POSITION, LogTime.of(first.time().stampMillis()), first.commands());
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

    /** Clears the messages of saved rejections, which are informational and may differ between releases. */
    static List<String> withoutMessages(List<String> rows) throws IOException {
        HexFormat hex = HexFormat.of();
        List<String> cleared = new ArrayList<>(rows);
        for (int i = 0; i < rows.size(); i++) {
            String row = rows.get(i);
            if (row.startsWith(Family.RESULT.id() + " ")) {
                int valueStart = row.lastIndexOf(' ') + 1;
                OutcomeValue.Builder outcome =
                        OutcomeValue.parseFrom(hex.parseHex(row.substring(valueStart))).toBuilder();
                if (outcome.hasRefused()) {
                    outcome.getRefusedBuilder().clearMessage();
                    cleared.set(
                            i,
                            row.substring(0, valueStart)
                                    + hex.formatHex(outcome.build().toByteArray()));
                }
            }
        }
        return cleared;
    }

    private static byte[] resource(String name) {
        try (InputStream stream = Golden.class.getResourceAsStream("/flare/metadata/" + name)) {
            return Objects.requireNonNull(stream, name).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
