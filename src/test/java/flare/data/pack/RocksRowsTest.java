package flare.data.pack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.testing.RocksOptions;
import flare.util.rocksdb.BackgroundThreads;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RocksRowsTest {

    @TempDir
    private Path directory;

    private IndexRows.Source source() {
        return RocksRows.in(directory.resolve("index"));
    }

    private static byte[] key(int number) {
        return new byte[] {(byte) (number >> 4), (byte) number};
    }

    private static List<String> rows(IndexRows rows, byte[] from, byte[] to) throws IOException {
        List<String> found = new ArrayList<>();
        rows.scan(from, to, (key, value) -> found.add(Arrays.toString(key) + Arrays.toString(value)));
        return found;
    }

    @Test
    void manifestIsRolledOverWhileItIsSmall() throws Exception {
        source().open().close();

        assertThat(RocksOptions.of(directory.resolve("index"))).contains("max_manifest_file_size=1048576");
    }

    @Test
    void flushThatHangsDoesNotBlockTheIndexOfAnotherDisk() throws Exception {
        Path hangingDirectory = directory.resolve("hanging");
        SortedMap<byte[], byte @Nullable []> batch = new TreeMap<>(IndexRows.ORDER);
        batch.put(key(1), key(2));
        ExecutorService threads = Executors.newCachedThreadPool();
        try (IndexRows healthy = source().open();
                IndexRows hanging = RocksRows.in(hangingDirectory).open()) {
            BackgroundThreads.provideFor(2);
            // The next table file is one of these named pipes. A write to it blocks once the pipe's buffer is full.
            List<String> command = new ArrayList<>(List.of("mkfifo"));
            for (int number = 1; number <= 20; number++) {
                command.add(
                        hangingDirectory.resolve("%06d.sst".formatted(number)).toString());
            }
            assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
            List<RandomAccessFile> pipes = new ArrayList<>();
            try {
                for (String pipe : command.subList(1, command.size())) {
                    pipes.add(new RandomAccessFile(pipe, "rw"));
                }
                healthy.write(batch);
                byte[] large = new byte[512 * 1024];
                new Random(1).nextBytes(large);
                batch.put(key(1), large);
                hanging.write(batch);
                Future<?> blocked = threads.submit(() -> flush(hanging));
                await().atMost(Duration.ofMinutes(1)).until(() -> hasData(pipes));

                threads.submit(() -> flush(healthy)).get(1, TimeUnit.MINUTES);
                assertThat(blocked).isNotDone();
            } finally {
                for (RandomAccessFile pipe : pipes) {
                    pipe.close();
                }
                threads.shutdown();
            }
        }
    }

    private static boolean flush(IndexRows rows) throws IOException {
        rows.flush();
        return true;
    }

    private static boolean hasData(List<RandomAccessFile> pipes) throws IOException {
        for (RandomAccessFile pipe : pipes) {
            if (new FileInputStream(pipe.getFD()).available() > 0) {
                return true;
            }
        }
        return false;
    }

    @Test
    void matchesASortedMapAndKeepsFlushedRows() throws IOException {
        Random random = new Random(1);
        TreeMap<byte[], byte[]> model = new TreeMap<>(IndexRows.ORDER);
        for (int life = 0; life < 3; life++) {
            try (IndexRows rows = source().open()) {
                for (int step = 0; step < 300; step++) {
                    SortedMap<byte[], byte @Nullable []> batch = new TreeMap<>(IndexRows.ORDER);
                    for (int i = 0; i < 5; i++) {
                        byte[] key = key(random.nextInt(256));
                        byte[] value = {(byte) step, (byte) i};
                        batch.put(key, random.nextInt(3) == 0 ? null : value);
                    }
                    rows.write(batch);
                    for (Map.Entry<byte[], byte @Nullable []> change : batch.entrySet()) {
                        byte[] value = change.getValue();
                        if (value == null) {
                            model.remove(change.getKey());
                        } else {
                            model.put(change.getKey(), value);
                        }
                    }
                    byte[] asked = key(random.nextInt(256));
                    assertThat(rows.get(asked)).isEqualTo(model.get(asked));
                }
                byte[] from = key(40);
                byte[] to = key(200);
                assertThat(rows(rows, from, to))
                        .containsExactlyElementsOf(model.subMap(from, to).entrySet().stream()
                                .map(row -> Arrays.toString(row.getKey()) + Arrays.toString(row.getValue()))
                                .toList());
                rows.flush();
            }
        }
    }

    /** Counts the bytes that the thread reads from files. The filter of this many rows is larger than a cache shard. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void lookupInALargeIndexReadsOnlyAFewBlocks() throws IOException {
        int count = 600_000;
        int lookups = 200;
        try (IndexRows rows = source().open()) {
            SortedMap<byte[], byte @Nullable []> batch = new TreeMap<>(IndexRows.ORDER);
            for (int number = 0; number < count; number++) {
                batch.put(ByteBuffer.allocate(Integer.BYTES).putInt(number).array(), new byte[0]);
            }
            rows.write(batch);
            rows.flush();

            long before = bytesReadByThisThread();
            for (int number = 0; number < count; number += count / lookups) {
                assertThat(rows.get(ByteBuffer.allocate(Integer.BYTES)
                                .putInt(number)
                                .array()))
                        .isNotNull();
            }
            assertThat((bytesReadByThisThread() - before) / lookups).isLessThan(32 * 1024);
        }
    }

    private static long bytesReadByThisThread() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/thread-self/io")).get(0).replace("rchar: ", ""));
    }

    @Test
    void failsAllCallsAfterClose() throws IOException {
        IndexRows rows = source().open();
        rows.close();
        rows.close();
        assertThatThrownBy(() -> rows.get(key(1))).isInstanceOf(IOException.class);
    }

    @Test
    void discardsAnIndexThatCannotBeOpened() throws IOException {
        source().open().close();
        Files.writeString(directory.resolve("index").resolve("CURRENT"), "damaged");
        assertThatThrownBy(() -> source().open()).isInstanceOf(IOException.class);
        source().discard();
        source().open().close();
    }

    @Test
    void discardsTheRemainsOfAnInterruptedLibraryExtraction(@TempDir Path index) throws IOException {
        Files.createFile(Files.createDirectory(index.resolve("flare-native-1")).resolve("library.so"));

        RocksRows.in(index).discard();

        assertThat(index).isEmptyDirectory();
    }
}
