package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.backup.BackupHeader;
import flare.metadata.codec.EntryCodec;
import flare.metadata.recovery.MetadataImport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MetadataImportTest {

    private static final Instant TAKEN = Instant.parse("2026-12-31T12:00:00Z");
    private static final long ENTRIES_A_SECOND = 30_000;

    @Test
    void theLogContinuesAboveEntriesWrittenSinceAnEarlierRestore() throws IOException {
        BackupHeader backup = backup(5_000);
        Instant restored = TAKEN.plusSeconds(60);
        long index = MetadataImport.nextLogIndex(backup, restored);
        assertThat(index).isGreaterThan(backup.index() + 60 * ENTRIES_A_SECOND);

        for (Duration later : new Duration[] {Duration.ofSeconds(1), Duration.ofDays(3), Duration.ofDays(10_000)}) {
            long written = index + later.toSeconds() * ENTRIES_A_SECOND;
            assertThat(MetadataImport.nextLogIndex(backup, restored.plus(later)))
                    .isGreaterThan(written);
        }
    }

    @Test
    void versionIdsDoNotOverflowForDecades() throws IOException {
        long index = MetadataImport.nextLogIndex(backup(5_000), Instant.parse("2100-01-01T00:00:00Z"));
        assertThat(Math.multiplyExact(index, (long) EntryCodec.MAX_COMMANDS)).isPositive();
    }

    @Test
    void rejectsAClockThatIsBehindTheBackup() throws IOException {
        assertThatThrownBy(() -> MetadataImport.nextLogIndex(backup(5_000), TAKEN.minusSeconds(1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(
                        "The system clock (2026-12-31T11:59:59Z) is behind the time of the backup (" + TAKEN);

        long ahead = MetadataImport.nextLogIndex(backup(5_000), TAKEN.plus(Duration.ofDays(2)));
        assertThatThrownBy(() -> MetadataImport.nextLogIndex(backup(ahead), TAKEN.plus(Duration.ofDays(1))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("behind the time of the backup (2027-01-02T12:00:00.001Z");
    }

    private static BackupHeader backup(long index) {
        return new BackupHeader(new UUID(1, 2), 0, 1, 1, index, TAKEN, "0.1.0");
    }
}
