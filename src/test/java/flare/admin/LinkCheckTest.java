package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.doctor.Finding;
import flare.admin.doctor.Severity;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkCheckTest {

    @Test
    void namesTheMachineThatAllSlowLinksShare() {
        List<Finding> findings = LinkCheck.judge(List.of(
                new LinkCheck.Link("a", "b", 100 << 20),
                new LinkCheck.Link("c", "a", 500_000),
                new LinkCheck.Link("c", "b", 0)));

        assertThat(findings).extracting(Finding::severity).containsExactly(Severity.OK, Severity.WARN, Severity.WARN);
        assertThat(findings.get(1).wayOut()).startsWith("All slow links involve c.");
        assertThat(LinkCheck.judge(List.of(new LinkCheck.Link("c", "a", 0)))
                        .get(0)
                        .wayOut())
                .contains("both machines");
    }
}
