package flare.metadata.ratis;

import flare.metadata.ratis.RatisMember.Methods;
import flare.metadata.ratis.RatisMember.UpdaterFields;
import flare.util.DaemonThreads;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the Ratis thread that applies log entries if it fails while its peer is closing. In Ratis 3.3.0, that thread
 * then spins forever, and the close waits for it. The peer's directory would stay locked, so no new peer could start on
 * a replacement disk. Ratis has no public method for stopping the thread.
 */
public final class FailedApplier {

    static final String FAILED_STATE = "EXCEPTION";

    private static final Logger LOG = LoggerFactory.getLogger(FailedApplier.class);
    private static final long POLL_MILLIS = 50;

    private FailedApplier() {}

    /** Watches the thread until it ends. Call this method before closing a peer that has started. */
    public static void watch(RaftServer.Division division) {
        DaemonThreads.start("close-" + division.getId(), () -> stopOnFailure(division));
    }

    private static void stopOnFailure(RaftServer.Division division) {
        try {
            Object updater = Methods.GET_UPDATER
                    .resolve()
                    .invoke(Methods.GET_STATE.resolve().invoke(division));
            Thread thread = (Thread) UpdaterFields.THREAD.resolve().get(updater);
            // The index is set only while another thread waits for this one. Otherwise, the thread closes the peer
            // itself.
            AtomicReference<?> stopIndex =
                    (AtomicReference<?>) UpdaterFields.STOP_INDEX.resolve().get(updater);
            Field state = UpdaterFields.STATE.resolve();
            while (thread.isAlive()) {
                if (stopIndex.get() != null && state.get(updater).toString().equals(FAILED_STATE)) {
                    // In this state, the method stops the thread at once instead of waiting for the remaining entries.
                    Methods.STOP_AND_JOIN.resolve().invoke(updater);
                }
                thread.join(POLL_MILLIS);
            }
        } catch (InvocationTargetException e) {
            LOG.debug("Raft peer {} has no state machine thread, because its start has failed", division.getId(), e);
        } catch (ReflectiveOperationException | ClassCastException | IllegalArgumentException e) {
            LOG.warn(
                    "Cannot watch the state machine thread of Raft peer {}, probably because this version of Ratis is"
                            + " not supported. If the peer does not close, restart this process.",
                    division.getId(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
