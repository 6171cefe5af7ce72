package flare.http.tls;

import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/** Stage handlers that forward one direction of a connection unchanged, independently of the other direction. */
final class PassThrough extends AbstractInOutHandler {

    private final GraphStageLogic logic;
    private final Inlet<ByteString> in;
    private final Outlet<ByteString> out;

    PassThrough(GraphStageLogic logic, Inlet<ByteString> in, Outlet<ByteString> out) {
        this.logic = logic;
        this.in = in;
        this.out = out;
    }

    /** Installs this object as the inlet and outlet handler, and forwards the bytes already read ({@code taken}). */
    void begin(ByteString taken) {
        logic.setHandler(in, this);
        logic.setHandler(out, this);
        if (logic.isClosed(out)) {
            logic.cancel(in);
        } else if (logic.isClosed(in)) {
            logic.complete(out);
        } else if (!taken.isEmpty()) {
            logic.emit(out, taken);
        } else if (logic.isAvailable(out)) {
            onPull();
        }
    }

    @Override
    public void onPush() {
        logic.push(out, logic.grab(in));
    }

    @Override
    public void onPull() {
        if (!logic.isClosed(in) && !logic.hasBeenPulled(in)) {
            logic.pull(in);
        }
    }

    @Override
    public void onUpstreamFinish() {
        logic.complete(out);
    }

    @Override
    public void onUpstreamFailure(Throwable failure) {
        logic.fail(out, failure);
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
        logic.cancel(in, cause);
    }
}
