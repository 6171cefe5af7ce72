package flare.admin.doctor;

import flare.admin.json.ReplicationReport;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Checks that each replicated bucket keeps up with its destination. It sends no request to a target. */
public final class ReplicationCheck {

    private static final String NAME = "replication";

    private ReplicationCheck() {}

    public static Check create(Supplier<CompletionStage<ReplicationReport>> status) {
        return Check.of(
                NAME,
                () -> status.get()
                        .thenApply(report -> report.destinations().stream()
                                .map(ReplicationCheck::evaluate)
                                .toList()));
    }

    private static Finding evaluate(ReplicationReport.Entry entry) {
        String details = "Run 'flare replication status " + entry.bucket() + "'";
        if (entry.alarm() != null) {
            return Finding.fail(NAME, entry.describe(), entry.alarm(), details);
        } else if (entry.state().equals("paused")) {
            return Finding.warn(
                    NAME, entry.describe(), "paused", "Run 'flare replication resume " + entry.bucket() + "'");
        } else if (entry.error() != null) {
            return Finding.warn(NAME, entry.describe(), entry.error(), details);
        } else if (entry.lacksReplicas()) {
            return Finding.warn(
                    NAME,
                    entry.describe(),
                    "the destination lacks versions that came from another site",
                    entry.adviseResync());
        } else if (entry.rules().stream().noneMatch(ReplicationReport.Rule::enabled)) {
            return Finding.warn(
                    NAME,
                    entry.describe(),
                    "all rules are disabled, so nothing is replicated",
                    "Enable or remove the rules");
        }
        return Finding.ok(NAME, entry.describe(), entry.state() + ", " + entry.lagSeconds() + " s behind");
    }
}
