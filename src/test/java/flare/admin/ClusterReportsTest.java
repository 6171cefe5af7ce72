package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.doctor.ClusterReports;
import flare.admin.doctor.Diagnosis;
import flare.admin.doctor.Diagnosis.Verdict;
import flare.admin.doctor.Finding;
import flare.admin.doctor.ProcessReport;
import flare.admin.doctor.Severity;
import flare.admin.doctor.SharedSettings;
import flare.config.Settings;
import flare.http.token.ClusterSecret;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterReportsTest {

    private static final String OLD = "the old cluster secret of this test\n";
    private static final String NEW = "the new cluster secret of this test\n";

    @Test
    void isOnlyDegradedWhileWritesWorkAndNoAlarmIsRaised() {
        Finding down = new Finding("data node", "2", Severity.FAIL, "does not respond", "Start it");
        ProcessReport leader = report("a", Map.of(), down);
        ProcessReport blocked = parseReport("b", "", "\"no space\"");

        assertThat(diagnose(leader).verdict()).hasToString("DEGRADED");
        assertThat(diagnose(report("b", Map.of(), down)).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(diagnose(leader, parseReport("b", "{\"name\":\"audit\",\"alarm\":\"stuck\"}", ""))
                        .verdict())
                .isEqualTo(Verdict.UNHEALTHY);
        assertThat(diagnose(leader, blocked).verdict()).isEqualTo(Verdict.UNHEALTHY);
        assertThat(diagnose(leader, blocked).findings())
                .extracting(Finding::value)
                .contains("no space");
    }

    @Test
    void isUnhealthyIfNoDiskOfAClassWithDataWorks() {
        assertThat(withHardDisks(false, 5).verdict()).isEqualTo(Verdict.UNHEALTHY);
        assertThat(withHardDisks(false, 5).summary()).isEqualTo("failed checks: classes");
        assertThat(withHardDisks(true, 5).verdict()).isEqualTo(Verdict.HEALTHY);
        assertThat(withHardDisks(false, 0).verdict()).isEqualTo(Verdict.HEALTHY);
    }

    /** An SSD works, and the first hard disk does not. */
    private static Diagnosis withHardDisks(boolean secondWorks, int copies) {
        String json = """
                {"nodes":[{"readable":true,"copies":9},{"diskClass":"hdd","readable":false,"copies":%d},
                {"diskClass":"hdd","readable":%s,"copies":0}],"nodesWithVoters":[],"raft":{"leading":true},"workers":[],
                "obstacles":[],"warnings":[],"checks":[],"fingerprints":{}}""".formatted(copies, secondWorks);
        return diagnose(PeerReports.parse("a", json.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void mergesEqualFindingsAndNamesTheSourceOfOthers() {
        Finding rule = new Finding("policy", "p", Severity.WARN, "too wide", "Narrow it");
        Finding disk = new Finding("disks", "/d", Severity.FAIL, "failed", "Replace it");
        ProcessReport a = report("a", Map.of(), rule);
        ProcessReport b = report("b", Map.of(), rule, disk);

        assertThat(diagnose(a, b)).isEqualTo(diagnose(b, a));
        assertThat(diagnose(a, b).summary()).isEqualTo("failed checks: disks");
        assertThat(diagnose(a, b).findings()).extracting(Finding::subject).containsExactly("/d (reported by b)", "p");
        assertThat(diagnose(a).verdict()).isEqualTo(Verdict.HEALTHY);
    }

    @Test
    void saysWhichProcessesWereNotChecked() {
        assertThat(new ClusterReports(List.of(report("b", Map.of())), Map.of("a", "no response"))
                        .diagnose()
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
        assertThat(new ClusterReports(List.of(report("a", Map.of())), Map.of("b", "no response"))
                        .diagnose()
                        .summary())
                .endsWith("could not check b");
    }

    @Test
    void recognizesUnreadableDataInAnAlarmOfThePreviousRelease() {
        ProcessReport leader = parseReport("a", "{\"name\":\"scrub\",\"alarm\":\"1 chunk has no good copy\"}", "");

        Diagnosis diagnosis = diagnose(leader, report("b", fingerprints("", "password", OLD)));

        assertThat(diagnosis.summary()).isEqualTo("some objects cannot be read");
        assertThat(diagnosis.findings()).extracting(Finding::check).containsExactly("alarm");
    }

    @Test
    void comparesParsedSettingsDuringARotationOfTheSecret() {
        Diagnosis diagnosis = diagnose(
                report("a", fingerprints("flare.data.token-ttl = 1m", "password", OLD + NEW)),
                report("b", fingerprints("flare.data.token-ttl = 60s", "forgotten", NEW + OLD)),
                report("c", fingerprints("flare.encryption.new-buckets = on", "password", NEW)));

        assertThat(diagnosis.findings())
                .extracting(found -> found.severity() + " " + found.subject() + ": " + found.value())
                .containsExactly(
                        "FAIL flare.s3.root-secret-key: one value on a, c; another on b",
                        "WARN flare.encryption.new-buckets: one value on a, b; another on c");
    }

    @Test
    void fingerprintsCannotBeComputedWithoutTheClusterSecret() {
        assertThat(fingerprints("", "password", OLD).values())
                .doesNotContainAnyElementsOf(fingerprints("", "password", NEW).values());
    }

    private static Map<String, List<String>> fingerprints(String settings, String password, String secrets) {
        return new SharedSettings(Settings.load(settings), password, ClusterSecret.of(secrets)).fingerprints();
    }

    private static Diagnosis diagnose(ProcessReport... reports) {
        return new ClusterReports(List.of(reports), Map.of()).diagnose();
    }

    private static ProcessReport report(String name, Map<String, List<String>> fingerprints, Finding... checks) {
        return new ProcessReport(name, parseReport(name, "", "").status(), List.of(checks), fingerprints);
    }

    /** The process "a" is the leader. */
    private static ProcessReport parseReport(String name, String worker, String obstacle) {
        String json = """
                {"nodes":[],"nodesWithVoters":[],"raft":{"leading":%s},"workers":[%s],"obstacles":[%s],"warnings":[],
                "checks":[],"fingerprints":{}}""".formatted(name.equals("a"), worker, obstacle);
        return PeerReports.parse(name, json.getBytes(StandardCharsets.UTF_8));
    }
}
