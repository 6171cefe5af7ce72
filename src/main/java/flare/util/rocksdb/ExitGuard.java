package flare.util.rocksdb;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.RocksDB;

/**
 * Keeps the exit of the process from overlapping with calls that open or close a database, or create a column family. Even
 * {@link Runtime#halt} runs the destructors of RocksDB's static objects. A call that then uses one of them, such as the table of locked
 * files, aborts the process.
 */
public final class ExitGuard {

    /** A call that uses RocksDB's static objects. */
    public interface Call<T, E extends Exception> {
        T run() throws E;
    }

    private static final ReadWriteLock LOCK = new ReentrantReadWriteLock();

    private ExitGuard() {}

    public static <T, E extends Exception> T call(Call<T, E> call) throws E {
        LOCK.readLock().lock();
        try {
            return call.run();
        } finally {
            LOCK.readLock().unlock();
        }
    }

    public static void close(RocksDB db) {
        call(() -> {
            db.close();
            return db;
        });
    }

    /** Waits for running calls, and blocks new ones during the exit. Exits anyway after the limit, because a disk may hang. */
    public static void exit(Duration limit, Runnable exit) {
        boolean locked = false;
        try {
            locked = LOCK.writeLock().tryLock(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            exit.run();
        } finally {
            if (locked) {
                LOCK.writeLock().unlock();
            }
        }
    }
}
