package flare.metadata.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoredGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OwnershipTest {

    private static final UUID CLUSTER = new UUID(1, 1);
    private static final Instant NOW = Instant.parse("2026-01-31T00:00:00Z");

    @Test
    void theLatestRestoreWinsEvenIfItsEpochIsLower() throws IOException {
        FoundPeer bootstrapped = peer(0, UUID.nameUUIDFromBytes(new byte[1]));
        FoundPeer recovered = peer(2, RestoredGroup.newId(NOW));
        FoundPeer imported = peer(1, RestoredGroup.newId(NOW.plusSeconds(1)));

        Optional<Origin> chosen = Ownership.choose(List.of(bootstrapped, imported, recovered), Optional.of(CLUSTER));

        assertThat(chosen).isEqualTo(imported.origin());
        assertThat(Ownership.of(recovered, chosen)).isEqualTo(Ownership.OUTDATED);
        assertThat(Ownership.of(bootstrapped, chosen)).isEqualTo(Ownership.OUTDATED);
    }

    private static FoundPeer peer(int epoch, UUID group) {
        PeerRecord origin = new PeerRecord(0, Optional.of(new Origin(CLUSTER, epoch, group)));
        return new FoundPeer(Path.of("meta"), Optional.of("a"), Optional.of(origin), Map.of(), false, Optional.empty());
    }
}
