package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DoctorTest {

    private static final Duration LIMIT = Duration.ofMillis(100);

    private final List<CompletableFuture<List<Finding>>> looks = new ArrayList<>();

    private CompletionStage<List<Finding>> begun() {
        CompletableFuture<List<Finding>> look = new CompletableFuture<>();
        looks.add(look);
        return look;
    }

    private static DoctorReport get(CompletionStage<DoctorReport> stage) throws Exception {
        return stage.toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    @Test
    void quickRunsRepeatAFailedMeasurementUntilItPasses() throws Exception {
        Deque<Finding> measurements = new ArrayDeque<>(List.of(
                Finding.fail(DiskCheck.SYNC, "", "slow", "Replace it"),
                Finding.fail(DiskCheck.SYNC, "", "slow", "Replace it"),
                Finding.ok(DiskCheck.SYNC, "", "fast")));
        Check disk = new Check() {
            @Override
            public String name() {
                return DiskCheck.SYNC;
            }

            @Override
            public CompletionStage<List<Finding>> run() {
                return CompletableFuture.completedStage(List.of(measurements.remove()));
            }

            @Override
            public CompletionStage<List<Finding>> runQuickly() {
                return CompletableFuture.completedStage(List.of());
            }
        };
        Doctor doctor = new Doctor(List.of(disk), LIMIT);

        assertThat(get(doctor.run()).worst()).isEqualTo(Severity.FAIL);
        assertThat(get(doctor.runQuickly()).worst()).isEqualTo(Severity.FAIL);
        assertThat(get(doctor.runQuickly()).worst()).isEqualTo(Severity.OK);
        assertThat(get(doctor.runQuickly()).findings()).isEmpty();
    }

    @Test
    void reportsFailedCheckAsFinding() throws Exception {
        Doctor doctor = new Doctor(
                List.of(
                        Check.of(
                                "sound",
                                () -> CompletableFuture.completedStage(List.of(Finding.ok("sound", "it", "yes")))),
                        Check.of("throws", () -> {
                            throw new IllegalStateException("a disk hangs");
                        }),
                        Check.of("fails", () -> CompletableFuture.failedStage(new IllegalStateException("no leader"))),
                        Check.of("hangs", CompletableFuture::new)),
                LIMIT);

        DoctorReport report = get(doctor.run());

        assertThat(report.worst()).isEqualTo(Severity.FAIL);
        assertThat(report.findings())
                .extracting(Finding::check, Finding::severity, Finding::value)
                .containsExactly(
                        tuple("sound", Severity.OK, "yes"),
                        tuple("throws", Severity.FAIL, "a disk hangs"),
                        tuple("fails", Severity.FAIL, "no leader"),
                        tuple("hangs", Severity.FAIL, "timed out after 100 ms"));
        assertThat(report.findings())
                .filteredOn(finding -> finding.severity() != Severity.OK)
                .allSatisfy(finding -> assertThat(finding.wayOut()).isNotNull());
    }

    @Test
    void sharesOneRunBetweenConcurrentCallers() throws Exception {
        Doctor doctor = new Doctor(List.of(Check.of("slow", this::begun)), Duration.ofSeconds(10));
        CompletionStage<DoctorReport> first = doctor.run();
        CompletionStage<DoctorReport> second = doctor.run();
        looks.get(0).complete(List.of(Finding.warn("slow", "", "x", "y")));

        assertThat(get(first)).isEqualTo(get(second));
        assertThat(get(first).worst()).isEqualTo(Severity.WARN);
        assertThat(looks).hasSize(1);
        CompletionStage<DoctorReport> third = doctor.run();
        assertThat(looks).hasSize(2);
        looks.get(1).complete(List.of());
        assertThat(get(third).worst()).isEqualTo(Severity.OK);
    }

    @Test
    void singleVoterIsRiskOnlyIfChunksWouldSurviveItsDisk() {
        List<URI> here = List.of(URI.create("http://127.0.0.1:9000"));
        List<URI> apart = List.of(here.get(0), URI.create("http://10.0.0.7:9000"));
        assertThat(SingleVoterRisk.risk(1, 1, false, here)).isEmpty();
        assertThat(SingleVoterRisk.risk(1, 3, true, here)).get().asString().contains("erasure coding does not protect");
        assertThat(SingleVoterRisk.risk(3, 3, false, apart)).isEmpty();
        assertThat(SingleVoterRisk.risk(0, 3, false, apart)).as("not known").isEmpty();
        assertThat(SingleVoterRisk.risk(1, 3, false, here)).get().asString().contains("3 copies");
        assertThat(SingleVoterRisk.risk(1, 1, false, apart)).get().asString().contains("10.0.0.7");
        assertThat(SingleVoterRisk.risk(1, 1, false, List.of(URI.create("http://[::1]:9000"))))
                .isEqualTo(Optional.empty());
    }
}
