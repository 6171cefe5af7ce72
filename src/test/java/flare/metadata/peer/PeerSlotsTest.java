package flare.metadata.peer;

import static flare.testing.DiskFailures.await;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.metadata.files.RestoredGroup;
import flare.metadata.recovery.RetiredDirectories;
import flare.testing.ManualDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerSlotsTest {

    @TempDir
    Path root;

    private ManualDisks disks;
    private PeerSlots slots;
    private Path meta;

    @BeforeEach
    void createSlots() throws IOException {
        disks = ManualDisks.create(root, 1);
        meta = disks.directories().get(0).resolve("meta");
        slots = new PeerSlots(disks, meta);
    }

    @Test
    void doesNotMoveADirectoryBecauseOfAnErrorThatHasPassed() throws IOException {
        Path unreadable = Files.createDirectories(meta.resolve("local-peer"));
        FoundPeer found = awaitIdle();
        Files.delete(unreadable);

        slots.all().get(0).changeIfIdle(found, () -> RetiredDirectories.keep(meta, Instant.EPOCH));

        assertThat(awaitIdle().damage()).isEmpty();
        assertThat(meta).exists();
    }

    @Test
    void startsNoPeerOnADiskThatWasUnmountedSinceItsLastCheck() {
        awaitIdle();
        disks.unmountUnnoticed(0);

        slots.all().get(0).start("a", true, onFailure -> {
            Files.createDirectory(meta);
            throw new IOException("The peer was started");
        });

        awaitIdle();
        assertThat(meta).doesNotExist();
        assertThat(disks.reported()).hasSize(1);
    }

    @Test
    void opensAReturningDiskOnlyAfterItsOldSlotHasFinished() {
        FoundPeer found = awaitIdle();
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        slots.all().get(0).changeIfIdle(found, finished::join);
        try {
            disks.fail(0);
            slots.update();
            disks.restore(0);
            slots.update();

            assertThat(slots.all()).isEmpty();
            assertThat(slots.slowDisks()).isEqualTo(disks.directories());
        } finally {
            finished.complete(true);
        }
        assertThat(awaitIdle()).isEqualTo(found);
    }

    @Test
    void findsALaterRestoreByItsPeerIfTheDiskHasNoRecord() throws IOException {
        UUID cluster = UUID.randomUUID();
        Origin restored = new Origin(cluster, 1, RestoredGroup.newId(Instant.now()));
        try (MetaDirectory directory = MetaDirectory.open(meta)) {
            directory.writeIdentity(new MetaDirectory.Identity("a", restored.group()));
        }
        new PeerRecord(0, Optional.of(restored)).write(meta);
        awaitIdle();

        assertThat(slots.findLaterRestore(new Origin(cluster, 0, UUID.randomUUID())))
                .contains(new RestoreRecord(meta, restored));
        assertThat(slots.findLaterRestore(restored)).isEmpty();
        assertThat(slots.findLaterRestore(new Origin(UUID.randomUUID(), 0, UUID.randomUUID())))
                .isEmpty();
    }

    private FoundPeer awaitIdle() {
        return await().atMost(DiskProcess.LIMIT)
                .until(
                        () -> {
                            slots.update();
                            return slots.states().stream().findFirst().flatMap(SlotState::idle);
                        },
                        Optional::isPresent)
                .orElseThrow();
    }
}
