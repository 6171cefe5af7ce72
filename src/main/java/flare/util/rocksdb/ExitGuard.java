package flare.util.rocksdb;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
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

    /** Held during the exit, so that no call starts even if a running call prevents the exit from taking the write lock. */
    private static final Lock ADMISSION = new ReentrantLock();

    private ExitGuard() {}

    public static <T, E extends Exception> T call(Call<T, E> call) throws E {
        ADMISSION.lock();
        try {
            LOCK.readLock().lock();
        } finally {
            ADMISSION.unlock();
        }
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

    /**
     * Waits for running calls, and blocks new ones during the exit.
     *
     * @param limit ends the wait, because a disk may hang. It does not limit the exit itself, in which RocksDB joins its threads.
     */
    public static void exit(Duration limit, Runnable exit) {
        ADMISSION.lock();
        try {
            awaitCalls(limit);
            exit.run();
        } finally {
            ADMISSION.unlock();
        }
    }

    /** Defers interrupts, because a component that closes after a fatal error may interrupt the thread that reported it. */
    private static void awaitCalls(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        boolean interrupted = false;
        while (true) {
            try {
                if (LOCK.writeLock().tryLock(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    LOCK.writeLock().unlock();
                }
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
