package flare.admin.doctor;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on the whole cluster, with the findings of all API processes. It is the JSON of
 * {@code GET /admin/doctor?scope=cluster}, and its fields are also part of {@code GET /admin/status?scope=cluster}.
 *
 * @param verdict null from an older server, which checks only itself
 * @param summary the reason for the verdict. It contains no measurements, so that all machines print the same line.
 */
public record Diagnosis(@Nullable Verdict verdict, @Nullable String summary, Severity worst, List<Finding> findings) {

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
        // The status of an older server has neither field.
        worst = Objects.requireNonNullElse(worst, Severity.OK);
        findings = List.copyOf(Objects.requireNonNullElse(findings, List.of()));
    }
}
