package flare.metadata.raft;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the Ratis thread that applies log entries if it fails while its peer is closing. In Ratis 3.3.0, that thread
 * then spins forever, and the close waits for it. The peer's directory would stay locked, so no new peer could start on
 * a replacement disk. Ratis has no public method for stopping the thread.
 */
final class FailedApplier {

    private static final Logger LOG = LoggerFactory.getLogger(FailedApplier.class);
    private static final long POLL_MILLIS = 50;

    private FailedApplier() {}

    /** Watches the thread until it ends. Call this method before closing a peer that has started. */
    static void watch(RaftServer.Division division) {
        Thread watcher = new Thread(() -> stopOnFailure(division), "close-" + division.getId());
        watcher.setDaemon(true);
        watcher.start();
    }

    private static void stopOnFailure(RaftServer.Division division) {
        try {
            Object updater = invoke(invoke(division, "getState"), "getStateMachineUpdater");
            Thread thread = (Thread) read(updater, "updater");
            // The index is set only while another thread waits for this one. Otherwise, the thread closes the peer
            // itself.
            AtomicReference<?> stopIndex = (AtomicReference<?>) read(updater, "stopIndex");
            while (thread.isAlive()) {
                if (stopIndex.get() != null && read(updater, "state").toString().equals("EXCEPTION")) {
                    // In this state, the method stops the thread at once instead of waiting for the remaining entries.
                    method(updater, "stopAndJoin").invoke(updater);
                }
                thread.join(POLL_MILLIS);
            }
        } catch (ReflectiveOperationException e) {
            LOG.debug("Cannot watch the state machine thread of Raft peer {}", division.getId(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Object invoke(Object target, String name) throws ReflectiveOperationException {
        return method(target, name).invoke(target);
    }

    private static Method method(Object target, String name) throws NoSuchMethodException {
        Method method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method;
    }

    private static Object read(Object target, String name) throws ReflectiveOperationException {
        Field field = target.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(target);
    }
}
