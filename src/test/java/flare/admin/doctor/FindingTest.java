package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingTest {
    private static final Finding WARNING = Finding.warn("policies", "user", "value", "remedy");

    @Test
    void aListThatIsCutEndsWithTheNumberOfOmittedFindings() {
        assertThat(Finding.limit(Collections.nCopies(20, WARNING))).hasSize(20).containsOnly(WARNING);

        List<Finding> cut = Finding.limit(Collections.nCopies(23, WARNING));

        assertThat(cut).hasSize(21).allMatch(finding -> finding.severity() == Severity.WARN);
        assertThat(cut.get(20).value()).isEqualTo("... and 3 more findings");
    }
}
