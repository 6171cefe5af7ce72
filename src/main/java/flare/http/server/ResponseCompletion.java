package flare.http.server;

import flare.util.FlowStage;
import java.util.function.LongConsumer;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Passes a response body through and reports its size in bytes when the stream terminates for any reason. This is a
 * custom stage because {@code watchTermination} would wake a thread of the JVM's common pool for each response.
 */
public final class ResponseCompletion extends FlowStage<ByteString, ByteString> {

    private final LongConsumer ended;

    /** @param ended called on the stream's thread */
    public ResponseCompletion(LongConsumer ended) {
        this.ended = ended;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {

        private long passed;

        Logic() {
            super(shape);
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    ByteString piece = grab(in);
                    passed += piece.size();
                    push(out, piece);
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    pull(in);
                }
            });
        }

        @Override
        public void postStop() {
            ended.accept(passed);
        }
    }
}
