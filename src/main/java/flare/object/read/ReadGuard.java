package flare.object.read;

import flare.config.SessionSettings;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.object.common.ObjectMetrics;
import flare.util.FlowStage;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Closes a download's {@link ReadLease} when the download's stream ends. Also aborts a download that takes too long or
 * is too slow, because data that is deleted during a download cannot be reclaimed until the download ends.
 *
 * <p>This is a custom stage because it must see every kind of termination, including an abrupt one.
 */
final class ReadGuard extends FlowStage<ByteString, ByteString> {

    static final Duration RATE_INTERVAL = Duration.ofSeconds(30);
    private static final String AGE = "age";
    private static final String RATE = "rate";

    private final ReadLease lease;
    private final SessionSettings settings;
    private final ObjectMetrics metrics;
    private final BooleanSupplier memoryPressure;
    private final Duration rateInterval;

    /** @param memoryPressure true while download memory is nearly used up; see {@link MinimumRate#endInterval} */
    ReadGuard(
            ReadLease lease,
            SessionSettings settings,
            ObjectMetrics metrics,
            BooleanSupplier memoryPressure,
            Duration rateInterval) {
        this.lease = lease;
        this.settings = settings;
        this.metrics = metrics;
        this.memoryPressure = memoryPressure;
        this.rateInterval = rateInterval;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private final MinimumRate rate =
                new MinimumRate(settings.minReadRate().bytes() * rateInterval.toMillis() / 1_000);
        private boolean started;

        Logic() {
            super(shape);
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    ByteString bytes = grab(in);
                    rate.sent(bytes.size());
                    metrics.downloaded(bytes.size());
                    push(out, bytes);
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
        public void preStart() {
            started = lease.start();
            if (started) {
                scheduleOnce(AGE, settings.maxReadAge());
                scheduleWithFixedDelay(RATE, rateInterval, rateInterval);
            } else {
                failStage(new FlareException(
                        Fault.UNAVAILABLE, "The download stream was started too late or more than once"));
            }
        }

        @Override
        public void onTimer(Object key) {
            if (key.equals(AGE)) {
                abort(AGE, "The download took longer than the limit of " + Durations.format(settings.maxReadAge()));
                return;
            }
            // Apply the stricter rate check only if the stream is waiting for the client, not for data nodes.
            boolean underPressure = !hasBeenPulled(in) && memoryPressure.getAsBoolean();
            if (!rate.endInterval(underPressure)) {
                abort(
                        RATE,
                        "The download is slower than flare.session.min-read-rate, "
                                + settings.minReadRate().bytes() + " bytes per second"
                                + (underPressure ? ", and other downloads need its memory" : ""));
            }
        }

        private void abort(String reason, String message) {
            metrics.readAborted(reason);
            failStage(new FlareException(Fault.REQUEST_TIMEOUT, message));
        }

        @Override
        public void postStop() {
            if (started) {
                lease.close();
            }
        }
    }
}
