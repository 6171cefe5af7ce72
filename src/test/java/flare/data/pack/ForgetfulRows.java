package flare.data.pack;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An in-memory index that rolls back to a random state since the last flush when reopened, and is sometimes lost. */
public final class ForgetfulRows implements IndexRows.Source {

    private static final int OPENED_UNTIL_LOST = 5;

    private final Random random;
    private final TreeMap<byte[], byte[]> flushed = new TreeMap<>(IndexRows.ORDER);
    private final List<SortedMap<byte[], byte @Nullable []>> unflushed = new ArrayList<>();
    private double lostRows;
    private boolean failing;
    private int discards;

    public ForgetfulRows(Random random) {
        this.random = random;
    }

    /** Drops this fraction of the rows when the index is next opened. */
    synchronized void loseRows(double share) {
        lostRows = share;
    }

    /** Fails all operations until the index is reopened. */
    synchronized void fail() {
        failing = true;
    }

    @Override
    public IndexRows openReadOnly() {
        return open();
    }

    @Override
    public synchronized IndexRows open() {
        failing = false;
        for (SortedMap<byte[], byte @Nullable []> batch : unflushed.subList(0, random.nextInt(unflushed.size() + 1))) {
            apply(batch, flushed);
        }
        unflushed.clear();
        flushed.keySet().removeIf(row -> random.nextDouble() < lostRows);
        if (random.nextInt(OPENED_UNTIL_LOST) == 0) {
            flushed.clear();
        }
        return new Rows(new TreeMap<>(flushed));
    }

    @Override
    public synchronized void discard() {
        discards++;
        flushed.clear();
        unflushed.clear();
    }

    synchronized int discards() {
        return discards;
    }

    private static void apply(SortedMap<byte[], byte @Nullable []> batch, SortedMap<byte[], byte[]> rows) {
        for (Map.Entry<byte[], byte @Nullable []> change : batch.entrySet()) {
            byte[] value = change.getValue();
            if (value == null) {
                rows.remove(change.getKey());
            } else {
                rows.put(change.getKey(), value);
            }
        }
    }

    private final class Rows implements IndexRows {

        private final NavigableMap<byte[], byte[]> live;
        private boolean closed;

        Rows(NavigableMap<byte[], byte[]> live) {
            this.live = live;
        }

        private void check() throws IOException {
            if (failing || closed) {
                throw new IOException("the rows are gone");
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) throws IOException {
            synchronized (ForgetfulRows.this) {
                check();
                return live.get(key);
            }
        }

        @Override
        public void write(SortedMap<byte[], byte @Nullable []> changes) throws IOException {
            synchronized (ForgetfulRows.this) {
                check();
                SortedMap<byte[], byte @Nullable []> batch = new TreeMap<>(IndexRows.ORDER);
                batch.putAll(changes);
                apply(batch, live);
                unflushed.add(batch);
            }
        }

        @Override
        public void scan(byte[] from, byte[] to, Visitor visitor) throws IOException {
            synchronized (ForgetfulRows.this) {
                check();
                for (Map.Entry<byte[], byte[]> row : live.subMap(from, to).entrySet()) {
                    if (!visitor.row(row.getKey(), row.getValue())) {
                        return;
                    }
                }
            }
        }

        @Override
        public void flush() throws IOException {
            synchronized (ForgetfulRows.this) {
                check();
                unflushed.forEach(batch -> apply(batch, flushed));
                unflushed.clear();
            }
        }

        @Override
        public void close() {
            synchronized (ForgetfulRows.this) {
                closed = true;
            }
        }
    }
}
