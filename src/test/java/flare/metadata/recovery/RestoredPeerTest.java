package flare.metadata.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.InvalidSettingException;
import flare.config.UncheckedSettings;
import org.junit.jupiter.api.Test;

class RestoredPeerTest {

    @Test
    void isAListedMachine() {
        assertThat(peerOf("127.0.0.12")).isEqualTo("127.0.0.12@127.0.0.12:8010");
        assertThatThrownBy(() -> peerOf("127.0.0.15"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("(127.0.0.15) is not in the list of peers");
    }

    private static String peerOf(String machine) {
        return MetadataImport.configuredPeer(
                UncheckedSettings.load("flare.peers = [\"127.0.0.{12...14}\"]\nflare.advertise = \"" + machine + "\""));
    }
}
