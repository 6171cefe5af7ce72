package flare.admin.doctor;

import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.admin.json.WorkerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The contribution of one process to a {@link Diagnosis}.
 *
 * @param name the host and port of the process's admin API, by which all other processes know it
 * @param fingerprints see {@link SharedSettings#fingerprints}
 */
public record ProcessReport(String name, Status status, List<Finding> checks, Map<String, List<String>> fingerprints) {

    /** Minimum length for matching a value in a message. A short value such as "lost" could match by chance. */
    private static final int MIN_DISTINCTIVE_LENGTH = 20;

    public ProcessReport withName(String newName) {
        return new ProcessReport(newName, status, checks, fingerprints);
    }

    public boolean isLeader() {
        return status.raft() != null && status.raft().leading();
    }

    boolean isUnhealthy() {
        return !status.obstacles().isEmpty()
                || status.workers().stream().anyMatch(worker -> worker.alarm() != null)
                || reportsUnreadableData()
                || !classOutages().isEmpty();
    }

    /** Reports a declared class that holds data but has no working disk. The readiness check reports the default class. */
    private List<Finding> classOutages() {
        List<NodeStatus> declared =
                status.nodes().stream().filter(node -> node.diskClass() != null).toList();
        if (declared.stream().anyMatch(NodeStatus::readable)
                || declared.stream().allMatch(node -> node.copies() == 0)) {
            return List.of();
        }
        return List.of(Finding.fail(
                "classes",
                String.valueOf(declared.getFirst().diskClass()),
                "no disk of this class works, so its objects are unavailable",
                "See the findings for the data nodes"));
    }

    boolean reportsUnreadableData() {
        return status.workers().stream().anyMatch(WorkerStatus::reportsUnreadableData)
                || checks.stream().map(Finding::check).anyMatch(FailedReadsCheck.UNREADABLE::equals);
    }

    /** Returns the results of the checks, and the alarms, obstacles and warnings of the status that no check has reported. */
    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        for (WorkerStatus worker : status.workers()) {
            String alarm = worker.alarm();
            if (alarm != null && !isReported(alarm, Severity.FAIL)) {
                findings.add(new Finding("alarm", "worker " + worker.name(), Severity.FAIL, alarm, null));
            }
        }
        for (String obstacle : status.obstacles()) {
            if (checks.stream().map(Finding::value).noneMatch(obstacle::equals)) {
                findings.add(ReadyCheck.notReady(obstacle));
            }
        }
        for (String warning : status.warnings()) {
            if (!isReported(warning, Severity.WARN)) {
                findings.add(new Finding(Diagnosis.STATUS_WARNING, "", Severity.WARN, warning, null));
            }
        }
        findings.addAll(classOutages());
        findings.addAll(checks);
        return findings;
    }

    private boolean isReported(String message, Severity atLeast) {
        return checks.stream()
                .filter(finding -> finding.severity().compareTo(atLeast) >= 0)
                .map(Finding::value)
                .anyMatch(value -> value.length() >= MIN_DISTINCTIVE_LENGTH && message.contains(value));
    }
}
