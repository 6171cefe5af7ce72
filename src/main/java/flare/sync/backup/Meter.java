package flare.sync.backup;

import java.util.concurrent.atomic.AtomicLong;

/** The progress of a backup, a restore or a verification. Thread-safe. */
public final class Meter {

    final AtomicLong total = new AtomicLong();
    final AtomicLong done = new AtomicLong();
    final AtomicLong sent = new AtomicLong();

    public long totalBytes() {
        return Math.max(total.get(), done.get());
    }

    public long doneBytes() {
        return done.get();
    }

    void restart(long totalBytes) {
        done.set(0);
        total.set(totalBytes);
    }
}
