package flare.data.store;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.disk.Disk;
import flare.data.disk.DiskThreads;
import flare.data.disk.FailStopDisk;
import flare.data.disk.ForgetfulDisk;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TrashTest {

    private static final Path ROOT = Path.of("/");
    private static final Path TRASH = Path.of("/trash");
    private static final Duration TTL = Duration.ofMinutes(10);

    private final ForgetfulDisk disk = new ForgetfulDisk(new Random(1));
    private int names;

    private Trash at(long minute) throws Exception {
        return at(minute, disk);
    }

    private Trash at(long minute, Disk on) throws Exception {
        Clock clock = Clock.fixed(Instant.EPOCH.plus(Duration.ofMinutes(100 + minute)), ZoneOffset.UTC);
        disk.createDirectory(TRASH);
        return new Trash(
                new FailStopDisk(on, ROOT, StoreFixture.anyNumberOfReadFaults()),
                TRASH,
                clock,
                TTL,
                () -> "u" + names++);
    }

    private Path file(String name) throws Exception {
        Path file = ROOT.resolve(name);
        disk.create(file).close();
        disk.replace(file, new byte[5]);
        return file;
    }

    @Test
    void removesExpiredFilesAndCountsAcrossRestarts() throws Exception {
        at(0).add(file("a"));
        at(5).add(file("a"));
        Trash early = at(9);
        assertThat(early.usage()).isEqualTo(new TrashUsage(2, 10));
        early.expire();
        assertThat(early.usage()).isEqualTo(new TrashUsage(2, 10));
        Trash later = at(10);
        later.expire();
        assertThat(later.usage()).isEqualTo(new TrashUsage(1, 5));
        later.empty(() -> {});
        assertThat(later.usage()).isEqualTo(new TrashUsage(0, 0));
        assertThat(disk.names(TRASH)).isEmpty();
    }

    /** Returns a disk that blocks in the given call. Health checks report the trash, so they must not wait for it. */
    private Disk slowAt(String call, CountDownLatch reached, CountDownLatch goOn) {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals(call)) {
                        reached.countDown();
                        goOn.await();
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void reportsUsageWhileTheDiskIsBusy() throws Exception {
        CountDownLatch reached = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        Trash trash = at(0, slowAt("syncDirectory", reached, goOn));
        Path file = file("a");
        CompletableFuture<Void> taking = CompletableFuture.runAsync(() -> trash.add(file));
        reached.await();
        assertThat(trash.usage()).isEqualTo(new TrashUsage(1, 5));
        goOn.countDown();
        taking.get(10, TimeUnit.SECONDS);
    }

    @Test
    void removesFilesOnOnlyOneThread() throws Exception {
        at(0).add(file("a"));
        CountDownLatch reached = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        Trash trash = at(20, slowAt("delete", reached, goOn));
        try (DiskThreads threads = new DiskThreads("trash", 2)) {
            threads.execute(trash::expire);
            reached.await();
            CompletionStage<TrashUsage> emptied = trash.empty(threads);
            assertThat(trash.empty(threads)).isSameAs(emptied);
            for (int i = 0; i < 5; i++) {
                threads.execute(trash::expire);
            }
            assertThat(threads.call(() -> "read").toCompletableFuture().get(10, TimeUnit.SECONDS))
                    .isEqualTo("read");
            trash.add(file("b"));
            goOn.countDown();
            assertThat(emptied.toCompletableFuture().get(10, TimeUnit.SECONDS)).isEqualTo(new TrashUsage(0, 0));
        }
    }

    @Test
    void removesUnrelatedFilesToo() throws Exception {
        Trash trash = at(0);
        Path stranger = file("stranger");
        disk.rename(stranger, TRASH.resolve("stranger"));
        at(0).expire();
        assertThat(disk.names(TRASH)).isEmpty();
        assertThat(trash.usage()).isEqualTo(new TrashUsage(0, 0));
    }
}
