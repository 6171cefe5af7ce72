package flare.admin.doctor;

import java.util.List;
import java.util.Objects;

/**
 * The verdict on the whole cluster, with the findings of all API processes. It is the JSON of
 * {@code GET /admin/doctor?scope=cluster}, and its fields are also part of {@code GET /admin/status?scope=cluster}.
 *
 * @param summary the reason for the verdict. It contains no measurements, so that all machines print the same line.
 */
public record Diagnosis(Verdict verdict, String summary, Severity worst, List<Finding> findings) {

    /** The check name of the status's own warnings, whose text includes the subject and the remedy. */
    public static final String STATUS_WARNING = "status";

    public enum Verdict {
        HEALTHY,
        /** A check has failed, but all processes accept writes, and there is no alarm or unreadable data. */
        DEGRADED,
        UNHEALTHY,
        /** Nothing is known to be unhealthy, but the leader did not report its alarms. */
        UNKNOWN
    }

    public Diagnosis {
        Objects.requireNonNull(verdict, "verdict");
        findings = List.copyOf(findings);
    }
}
