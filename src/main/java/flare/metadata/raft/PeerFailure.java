package flare.metadata.raft;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Reports, at most once, a fatal failure of the local peer, after which the peer must stop. */
final class PeerFailure {

    private final Consumer<Throwable> onFailure;
    private final AtomicBoolean reported = new AtomicBoolean();
    private volatile boolean happened;

    PeerFailure(Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
    }

    boolean happened() {
        return happened;
    }

    void report(Throwable cause) {
        if (reported.compareAndSet(false, true)) {
            happened = true;
            onFailure.accept(cause);
        }
    }
}
