package flare.admin.doctor;

import org.jspecify.annotations.Nullable;

/**
 * The result of a check for one subject.
 *
 * @param check the name of the check, such as {@code fsync}
 * @param subject the disk, node or file that was checked
 * @param value the observation, with its unit
 * @param wayOut the remedy, or null if no action is needed
 */
public record Finding(
        String check,
        String subject,
        Severity severity,
        String value,
        @Nullable String wayOut) {

    static Finding ok(String check, String subject, String value) {
        return new Finding(check, subject, Severity.OK, value, null);
    }

    static Finding warn(String check, String subject, String value, String wayOut) {
        return new Finding(check, subject, Severity.WARN, value, wayOut);
    }

    static Finding fail(String check, String subject, String value, String wayOut) {
        return new Finding(check, subject, Severity.FAIL, value, wayOut);
    }
}
