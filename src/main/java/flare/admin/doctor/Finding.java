package flare.admin.doctor;

import flare.model.text.Omissions;
import java.util.List;
import java.util.stream.Stream;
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

    private static final int MAX_LISTED = 20;

    /** Shortens the warnings of a check that can have one for each user or bucket, and reports how many are left out. */
    static List<Finding> limit(List<Finding> warnings) {
        return Stream.concat(
                        warnings.stream().limit(MAX_LISTED),
                        Omissions.describe(MAX_LISTED, warnings.size(), "finding").stream()
                                .map(omitted -> warn(
                                        warnings.get(0).check(),
                                        "others",
                                        omitted,
                                        "Fix the listed findings, and run 'flare doctor' again")))
                .toList();
    }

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
