package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.encryption.MasterKey;
import flare.model.encryption.WrappedKey;
import flare.object.EncryptionKeys.Shares;
import flare.object.EncryptionKeys.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EncryptionKeyCheckTest {

    private static final List<MasterKey> KEYS =
            List.of(new MasterKey("m", "f1", "0".repeat(2 * WrappedKey.BYTES), Instant.EPOCH, MasterKey.UNNAMED));

    @Test
    void advisesDeletingUnusedCopiesOnlyIfNoKeyIsMissing() {
        List<String> unused = List.of("/disk1/encryption-key");
        assertThat(EncryptionKeyCheck.of(new State(
                        KEYS,
                        List.of(),
                        List.of(),
                        "/k",
                        Optional.empty(),
                        false,
                        unused,
                        List.of(),
                        Optional.empty(),
                        Shares.NONE,
                        Optional.empty())))
                .singleElement()
                .satisfies(finding -> assertThat(finding.wayOut()).contains("delete these files"));
        assertThat(EncryptionKeyCheck.of(new State(
                        KEYS,
                        List.of("f1"),
                        List.of(),
                        "/k",
                        Optional.empty(),
                        false,
                        unused,
                        List.of(),
                        Optional.empty(),
                        Shares.NONE,
                        Optional.empty())))
                .last()
                .satisfies(finding -> assertThat(finding.wayOut()).startsWith("Keep these files"));
    }

    @Test
    void warnsOfKeysOnTheDisksAndOfAnUnusableCopy() {
        State state = new State(
                KEYS,
                List.of(),
                List.of(),
                "/d1/k",
                Optional.empty(),
                true,
                List.of("/d1/k"),
                List.of("/d2/k: error"),
                Optional.empty(),
                Shares.NONE,
                Optional.empty());
        assertThat(EncryptionKeyCheck.of(state))
                .satisfiesExactly(
                        unusable -> assertThat(unusable.value()).contains("/d2/k: error"),
                        stolen -> assertThat(stolen.wayOut()).contains("shares", "export-key"));
    }

    @Test
    void reportsNothingIfNothingIsEncrypted() {
        assertThat(EncryptionKeyCheck.of(new State(
                        List.of(),
                        List.of(),
                        List.of(),
                        "/k",
                        Optional.empty(),
                        true,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Shares.NONE,
                        Optional.empty())))
                .isEmpty();
    }

    @Test
    void explainsConsequenceOfLosingKeyFile() {
        assertThat(EncryptionKeyCheck.of(new State(
                        KEYS,
                        List.of(),
                        List.of(),
                        "/k",
                        Optional.empty(),
                        false,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Shares.NONE,
                        Optional.empty())))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.OK);
                    assertThat(finding.value()).contains("Keep a backup", "lost");
                });
    }

    @Test
    void warnsOfKeyOnDataDiskAndFailsWithoutKey() {
        assertThat(EncryptionKeyCheck.of(new State(
                        KEYS,
                        List.of("f1"),
                        List.of(),
                        "/k",
                        Optional.empty(),
                        true,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Shares.NONE,
                        Optional.empty())))
                .extracting(Finding::severity)
                .containsExactly(Severity.FAIL, Severity.WARN);
    }

    @Test
    void advisesAgainstRestartWhileKeyIsOnlyInMemory() {
        State state = new State(
                KEYS,
                List.of("f1"),
                List.of("f1"),
                "/k",
                Optional.of("/k no longer exists"),
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Shares.NONE,
                Optional.empty());

        assertThat(EncryptionKeyCheck.of(state)).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.FAIL);
            assertThat(finding.value()).contains("Do not restart", "/k no longer exists");
            assertThat(finding.wayOut()).contains("flare encryption restore-key");
        });
    }
}
