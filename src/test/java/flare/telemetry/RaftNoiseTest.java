package flare.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftNoiseTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a->b-CatchUpAppender is interrupted | interrupted | DENY | DENY",
                "Failed to groupInfo: GroupInfoRequest | Found duplicated element b | DENY | DENY",
                "Failed to groupInfo: GroupInfoRequest | Something else | NEUTRAL | NEUTRAL",
                "a->b: Failed appendEntries | Connection refused: /10.0.0.2:8010 | DENY | NEUTRAL",
                "a->b: Failed appendEntries | PKIX path building failed | NEUTRAL | NEUTRAL"
            })
    void decidesByTheMessageAndItsCause(String message, String cause, FilterReply withDisks, FilterReply withoutDisks) {
        LoggingEvent event = new LoggingEvent(
                "",
                new LoggerContext().getLogger("org.apache.ratis.grpc.server.GrpcLogAppender"),
                Level.WARN,
                message,
                new IllegalStateException(cause),
                new Object[0]);

        assertThat(new RaftNoise(true).decide(event)).isEqualTo(withDisks);
        assertThat(new RaftNoise(false).decide(event)).isEqualTo(withoutDisks);
    }
}
