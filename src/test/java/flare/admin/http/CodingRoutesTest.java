package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.NodeHealth;
import flare.metadata.Command;
import flare.model.DiskClass;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;

/** Tests the effect of a coding scheme on the 4,000 bytes of replicated data in the fake metadata. */
class CodingRoutesTest extends AdminPortFixture {

    private static final String INCREASE =
            "Coding 2+1 raises copies from 1 to 2, so the 3.9 KiB of existing replicated data need an additional 3.9 KiB.";

    @Test
    void reportsTheAdditionalCopies() {
        metadata.setCoding(1, CodingPolicy.OFF);
        health.replaceAll(node -> new NodeHealth(
                node.node(), true, true, "", "", 2_000, 20_000, 20, 0, "", "", Optional.empty(), DiskClass.DEFAULT));

        assertThat(json(set("coding=2%2B1")).path("warning").asText()).isEqualTo(INCREASE);
        assertThat(json(get(LOOPBACK, "/admin/settings")).has("warning")).isFalse();
    }

    @Test
    void rejectsCopiesThatDoNotFitUnlessForced() {
        metadata.setCoding(1, CodingPolicy.OFF);

        HttpResponse rejected = set("coding=auto");

        assertThat(rejected.status().intValue()).isEqualTo(409);
        assertThat(json(rejected).path("error").asText()).startsWith(INCREASE).contains("--force");
        assertNothingChanged();
        assertThat(json(set("coding=auto&force=true")).path("warning").asText()).isEqualTo(INCREASE);
    }

    @Test
    void needsNoSpaceIfThereAreEnoughCopies() {
        metadata.setCoding(2, CodingPolicy.OFF);

        HttpResponse response = set("coding=auto");

        assertThat(response.status().intValue()).isEqualTo(200);
        assertThat(json(response).has("warning")).isFalse();
    }

    @Test
    void rejectsFewerCopiesThanTheSchemeNeeds() {
        metadata.setCoding(3, new CodingPolicy(Optional.of(new Coding(2, 1)), false, FailureDomain.DISK));

        HttpResponse rejected = set("copies=1");

        assertThat(rejected.status().intValue()).isEqualTo(409);
        assertThat(json(rejected).path("error").asText())
                .startsWith("Cannot lower copies to 1: with coding 2+1, small objects need 2 copies");
        assertNothingChanged();
        assertThat(set("copies=2").status().intValue()).isEqualTo(200);
    }

    /** A rejected change records the choice of the operator, and then takes that record back. */
    private void assertNothingChanged() {
        assertThat(metadata.submitted)
                .extracting(command -> ((Command.ControlWorker) command).action())
                .containsExactly(Command.WorkerAction.PAUSE, Command.WorkerAction.RESUME);
    }

    private HttpResponse set(String query) {
        return send(LOOPBACK, HttpRequest.POST("/admin/settings?" + query));
    }
}
