package flare.placement;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import flare.model.NodeId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SlowNodeTrackerTest {

    private static final NodeId NODE = new NodeId(1);

    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);
    private final SlowNodeTracker pace = new SlowNodeTracker("reads", nanos::get, NodeId::toString);

    private void transfers(boolean late, int times) {
        for (int i = 0; i < times; i++) {
            pace.recordTransfer(NODE, late);
        }
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void lagsOnceHalfOfItsLastTransfersWereLate() {
        transfers(false, 100);
        transfers(true, 3);
        assertThat(pace.lags(NODE)).isFalse();
        transfers(true, 1);
        assertThat(pace.lags(NODE)).isTrue();
        assertThat(pace.lags(new NodeId(2))).isFalse();
        transfers(false, 4);
        assertThat(pace.lags(NODE)).isTrue();
        transfers(false, 1);
        assertThat(pace.lags(NODE)).isFalse();
    }

    @Test
    void logsOnlyALagThatLasts() {
        Logger log = (Logger) LoggerFactory.getLogger(SlowNodeTracker.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        log.addAppender(logged);
        log.setLevel(Level.INFO);
        try {
            transfers(true, 8);
            transfers(false, 8);
            assertThat(logged.list).isEmpty();

            transfers(true, 8);
            pass(Duration.ofSeconds(3));
            transfers(true, 2);
            transfers(false, 8);
            assertThat(logged.list)
                    .map(ILoggingEvent::getFormattedMessage)
                    .satisfiesExactly(
                            first -> assertThat(first).contains("slowly"),
                            second -> assertThat(second).contains("normal speed"));
        } finally {
            log.detachAppender(logged);
            log.setLevel(null);
        }
    }

    @Test
    void trialsBackOffWhileNodeStaysSlow() {
        transfers(true, 8);
        assertThat(pace.shouldSkip(NODE)).isTrue();
        Duration pause = Duration.ofSeconds(1);
        for (int trial = 0; trial < 10; trial++) {
            pass(pause.minusMillis(1));
            assertThat(pace.shouldSkip(NODE)).as("trial %s", trial).isTrue();
            pass(Duration.ofMillis(1));
            assertThat(pace.shouldSkip(NODE)).as("trial %s", trial).isFalse();
            assertThat(pace.beginsTrial(NODE)).as("trial %s", trial).isTrue();
            assertThat(pace.shouldSkip(NODE)).as("one at a time").isTrue();
            assertThat(pace.beginsTrial(NODE)).as("one at a time").isFalse();
            transfers(true, 1);
            pause = Duration.ofSeconds(Math.min(64, 2 * pause.toSeconds()));
        }
    }

    @Test
    void aTrialStaysDueUntilOneBegins() {
        assertThat(pace.beginsTrial(NODE)).as("of a node that keeps up").isFalse();
        transfers(true, 8);
        pass(Duration.ofSeconds(1));
        for (int i = 0; i < 100; i++) {
            assertThat(pace.shouldSkip(NODE)).isFalse();
        }
        assertThat(pace.beginsTrial(NODE)).isTrue();
    }

    @Test
    void nextTrialIsDueImmediatelyAfterSuccessfulTrial() {
        transfers(true, 8);
        pass(Duration.ofSeconds(1));
        for (int trial = 0; trial < 5; trial++) {
            assertThat(pace.beginsTrial(NODE)).isTrue();
            transfers(false, 1);
        }
        assertThat(pace.lags(NODE)).isFalse();
    }
}
