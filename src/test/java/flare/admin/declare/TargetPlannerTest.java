package flare.admin.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.InvalidSettingException;
import flare.config.minio.MinioTarget;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.sync.targets.TargetDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TargetPlannerTest {

    private static final DeclaredTarget WEBHOOK = declare(TargetKind.WEBHOOK, Map.of("url", "http://app.invalid/hook"));
    private static final DeclaredTarget KAFKA = declare(TargetKind.KAFKA, Map.of("url", "kafka.invalid", "topic", "t"));

    @Test
    void keepsTheStoredCertificatesIfAFileWasSkipped() throws IOException {
        String url = "https://app.invalid";
        String pem =
                Files.readString(Path.of("src/test/resources/tls/nodes-ca.crt")).strip();
        List<Target> stored = List.of(stored(declare(TargetKind.WEBHOOK, Map.of("url", url, "ca", pem)), "A"));
        MinioTarget incomplete = new MinioTarget("A", TargetKind.WEBHOOK, Map.of("url", url), "VARIABLES", true);
        assertThat(plan(stored, DeclaredTarget.of(incomplete))).isEmpty();
        assertThat(plan(stored, declare(TargetKind.WEBHOOK, Map.of("url", url))))
                .containsExactly("webhook target A: update ca");
    }

    @Test
    void targetsThatShareAMinioNameKeepTheirNames() {
        assertThat(plan(List.of(), KAFKA, WEBHOOK))
                .containsExactly("kafka target A: create", "webhook target A: create as A-webhook");
        assertThat(plan(List.of(stored(WEBHOOK, "A")), KAFKA, WEBHOOK))
                .containsExactly("kafka target A: create as A-kafka");
        assertThat(plan(List.of(stored(KAFKA, "A-kafka")), KAFKA)).isEmpty();
    }

    @Test
    void restoresTheOptionsButKeepsTheAllowedBucketsAndLimits() {
        Target limited = new TargetDefinition(
                        TargetKind.KAFKA,
                        Map.of("timeout", "2m", "concurrency", "1"),
                        Optional.of(List.of("photos")),
                        Optional.empty())
                .applyTo(stored(KAFKA, "A"));
        assertThat(plan(List.of(limited), KAFKA)).isEmpty();

        Target changed = new TargetDefinition(TargetKind.KAFKA, Map.of("topic", "other")).applyTo(limited);
        assertThat(plan(List.of(changed), KAFKA)).containsExactly("kafka target A: update topic");
    }

    @Test
    void namesTheVariablesOfAnInvalidTarget() {
        assertThatThrownBy(() -> declare(TargetKind.WEBHOOK, Map.of("url", "app.invalid/SECRET")))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith("Cannot use VARIABLES. Invalid url")
                .hasMessageNotContaining("SECRET");
    }

    private static DeclaredTarget declare(TargetKind kind, Map<String, String> options) {
        return DeclaredTarget.of(new MinioTarget("A", kind, options, "VARIABLES", false));
    }

    private static Target stored(DeclaredTarget target, String name) {
        return target.definition().toTarget(new TargetName(name));
    }

    private static List<String> plan(List<Target> stored, DeclaredTarget... declared) {
        Snapshot snapshot = new Snapshot(
                FeatureLevel.BASELINE,
                true,
                Duration.ZERO,
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                stored,
                Query.MasterKeys.NONE);
        return new TargetPlanner(snapshot)
                .plan(List.of(declared)).stream()
                        .map(change -> change.subject() + ": " + change.action())
                        .toList();
    }
}
