package flare.metadata.peer;

import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.raft.CommandLog;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The Raft peers of this process: a single one, or several on {@code flare.disks}. No method waits for other peers. */
interface Peers extends CommandLog, Closeable {

    /** Returns the name under which this process opens its session. */
    String process();

    /** Returns the peer that was chosen last. It may have failed since. */
    OpenPeer serving();

    /** Chooses the peer that is now best suited to serve this process. Returns a failed peer if there is no other. */
    OpenPeer choose();

    /** Returns an applied log index that never decreases, and that every later confirmed read includes (I13). */
    long appliedIndex();

    /** Returns the fraction of the metadata disk that is free. */
    double freeShare() throws IOException;

    /** Returns true once no peer can or may run any more. */
    boolean hasStopped();

    List<String> notReadyReasons();

    /** Returns true once this process has added the peers that its disks allow. */
    boolean hasSettled();

    @Override
    default CompletionStage<Committed> propose(List<EncodedEnvelope> commands) {
        return choose().propose(commands);
    }

    @Override
    default long nanosPerCommand() {
        return serving().node().nanosPerCommand();
    }
}
