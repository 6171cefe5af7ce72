package flare.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalPeerNoiseTest {

    private static final String LOGGER = "org.apache.ratis.grpc.server.GrpcLogAppender";

    @Test
    void dropsOnlyEndedStreamsOfLocalPeers() {
        assertThat(LocalPeerNoise.isNoise(LOGGER, "a->a~3c9c1918-GrpcLogAppender is interrupted"))
                .isTrue();
        assertThat(LocalPeerNoise.isNoise(LOGGER, "a->b-GrpcLogAppender is interrupted"))
                .isFalse();
        assertThat(LocalPeerNoise.isNoise(LOGGER, "a->b~3c9c1918: Failed appendEntries: UNAVAILABLE"))
                .isFalse();
    }
}
