package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.store.StoreFixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailStopDiskTest {

    private static final Path ROOT = Path.of("/");
    private static final Path FILE = Path.of("/file");

    private final ForgetfulDisk disk = new ForgetfulDisk(new Random(1));
    private final FailStopDisk latched = new FailStopDisk(disk, ROOT, StoreFixture.anyNumberOfReadFaults());

    @Test
    void neverRetriesAFailedSync() throws IOException {
        try (Disk.DiskFile file = latched.create(FILE)) {
            file.write(ByteBuffer.wrap(new byte[1]));
            disk.failSyncs(true);
            assertRefused(file::sync, Kind.REFUSED);
            disk.failSyncs(false);
            long changes = disk.changes();
            assertRefused(file::sync, Kind.REFUSED);
            assertRefused(() -> file.write(ByteBuffer.wrap(new byte[1])), Kind.REFUSED);
            assertRefused(() -> latched.rename(FILE, Path.of("/other")), Kind.REFUSED);
            assertRefused(() -> latched.syncDirectory(ROOT), Kind.REFUSED);
            assertThat(disk.changes()).isEqualTo(changes);
            assertThat(latched.failure())
                    .hasValueSatisfying(cause -> assertThat(cause).contains("fsync /file"));
        }
    }

    @Test
    void aFullDiskIsNotAFailureInAnyLocale() throws IOException {
        try (Disk.DiskFile file = latched.create(FILE)) {
            disk.setCapacity(0);
            assertRefused(() -> file.write(ByteBuffer.wrap(new byte[10])), Kind.FULL);
            disk.failSyncs(true);
            assertRefused(file::sync, Kind.FULL);
            assertThat(latched.failure()).isEmpty();
        }
    }

    @Test
    void runningOutOfDescriptorsOrClosingIsNotADiskFailure() {
        disk.failCreates(new FileSystemException("/file", null, "Too many open files"));
        assertRefused(() -> latched.create(FILE), Kind.REFUSED);
        disk.failCreates(new ClosedChannelException());
        assertRefused(() -> latched.create(FILE), Kind.REFUSED);
        assertThat(latched.failure()).isEmpty();
        disk.failCreates(new IOException("Input/output error"));
        assertRefused(() -> latched.create(FILE), Kind.REFUSED);
        assertThat(latched.failure()).isPresent();
    }

    /** Uses glibc's translations of EMFILE, ENFILE, EDQUOT and EIO. */
    @Test
    void distinguishesFailuresFromShortagesInTheProcessLocale(@TempDir Path locales) throws IOException {
        SystemErrors german = SystemErrorsTest.german(locales);
        FailStopDisk speaking = new FailStopDisk(disk, ROOT, StoreFixture.anyNumberOfReadFaults(), german);
        for (String shortage : new String[] {"Zu viele offene Dateien", "Zu viele offene Dateien im System"}) {
            disk.failCreates(new FileSystemException("/file", null, shortage));
            assertRefused(() -> speaking.create(FILE), Kind.REFUSED);
        }
        disk.failCreates(
                new FileSystemException("/file", null, "Der zugewiesene Plattenplatz (Quota) ist überschritten"));
        assertRefused(() -> speaking.create(FILE), Kind.FULL);
        assertThat(speaking.failure()).isEmpty();
        disk.failCreates(new FileSystemException("/file", null, "Eingabe-/Ausgabefehler"));
        assertRefused(() -> speaking.create(FILE), Kind.REFUSED);
        assertThat(speaking.failure()).isPresent();
    }

    @Test
    void anExternallyRemovedFileIsNotADiskFailure() throws IOException {
        assertRefused(() -> latched.rename(FILE, Path.of("/other")), Kind.REFUSED);
        latched.delete(FILE);
        assertThat(latched.failure()).isEmpty();

        latched.create(FILE).close();
        assertRefused(() -> latched.rename(FILE, Path.of("/gone/other")), Kind.REFUSED);
        assertThat(latched.failure()).isPresent();
    }

    private static void assertRefused(ThrowingCallable call, Kind kind) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}
