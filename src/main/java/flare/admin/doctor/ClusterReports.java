package flare.admin.doctor;

import flare.admin.doctor.Diagnosis.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Combines the reports of all API processes. The result does not depend on which process has collected them.
 *
 * @param unreachable the reason for each process that sent no report, by its name
 */
public record ClusterReports(List<ProcessReport> reports, Map<String, String> unreachable) {

    public static final String NO_LEADER_REPORT = "the leader, which reports the alarms, cannot be reached";

    public ClusterReports {
        reports = reports.stream()
                .sorted(Comparator.comparing(ProcessReport::name))
                .toList();
        unreachable = new TreeMap<>(unreachable);
    }

    public Optional<ProcessReport> leader() {
        return reports.stream().filter(ProcessReport::isLeader).findFirst();
    }

    public boolean hasUnreadableData() {
        return reports.stream().anyMatch(ProcessReport::reportsUnreadableData);
    }

    public Diagnosis diagnose() {
        List<Finding> findings = findings();
        Severity worst = DoctorReport.of(findings).worst();
        if (reports.stream().anyMatch(ProcessReport::isUnhealthy)) {
            return new Diagnosis(Verdict.UNHEALTHY, summarizeFailures(findings), worst, findings);
        }
        boolean isDataOnly = reports.stream().allMatch(report -> report.status().raft() == null);
        if (!isDataOnly && leader().isEmpty()) {
            return new Diagnosis(Verdict.UNKNOWN, NO_LEADER_REPORT, worst, findings);
        }
        if (worst == Severity.FAIL) {
            return new Diagnosis(Verdict.DEGRADED, summarizeFailures(findings), worst, findings);
        }
        if (isDataOnly) {
            return new Diagnosis(Verdict.HEALTHY, "no failed checks in this data-only process", worst, findings);
        }
        String gap = unreachable.isEmpty() ? "" : ", but could not check " + String.join(", ", unreachable.keySet());
        return new Diagnosis(Verdict.HEALTHY, "no failed checks" + gap, worst, findings);
    }

    private String summarizeFailures(List<Finding> findings) {
        return hasUnreadableData()
                ? "some objects cannot be read"
                : findings.stream()
                        .filter(finding -> finding.severity() == Severity.FAIL)
                        .map(Finding::check)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", ", "failed checks: ", ""));
    }

    /** Returns the findings, most severe first. A finding that several processes report is listed once. */
    private List<Finding> findings() {
        Map<Finding, Set<String>> reporters = new LinkedHashMap<>();
        for (ProcessReport report : reports) {
            for (Finding finding : report.findings()) {
                reporters.computeIfAbsent(finding, first -> new TreeSet<>()).add(report.name());
            }
        }
        List<Finding> findings = new ArrayList<>();
        reporters.forEach((finding, names) -> findings.add(withReporters(finding, names)));
        findings.addAll(SharedSettings.compare(reports));
        unreachable.forEach((name, reason) -> findings.add(Finding.warn(
                "API process",
                name,
                "not checked: " + reason,
                "Make sure that the process runs, and that the other API processes can reach its admin port")));
        findings.sort(Comparator.comparing(Finding::severity).reversed());
        return findings;
    }

    private Finding withReporters(Finding finding, Set<String> names) {
        String subject = finding.subject();
        if (subject.equals("this process") && reports.size() + unreachable.size() > 1) {
            subject = String.join(", ", names);
        } else if (names.size() < reports.size()) {
            subject = (subject + " (reported by " + String.join(", ", names) + ")").strip();
        }
        return new Finding(finding.check(), subject, finding.severity(), finding.value(), finding.wayOut());
    }
}
