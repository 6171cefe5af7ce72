package flare.metadata.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes one thread, also if the signal comes just before the thread waits. Ratis 3.3.0 loses such a signal, so that an
 * entry can wait for the next heartbeat.
 */
final class WakeSignal extends AwaitForSignal {

    private final Semaphore signals = new Semaphore(0);

    WakeSignal(Object name) {
        super(name);
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
        signals.drainPermits();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signaled = signals.tryAcquire(time, unit);
        signals.drainPermits();
        return signaled;
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }
}
