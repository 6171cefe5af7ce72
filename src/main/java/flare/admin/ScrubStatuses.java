package flare.admin;

import flare.admin.json.ScrubStatus;
import flare.repair.check.ScrubReport;
import flare.repair.copies.ScrubPass;
import java.time.Instant;
import java.util.Locale;

/** Converts the scrub's report to its JSON record. */
public final class ScrubStatuses {

    private ScrubStatuses() {}

    public static ScrubStatus of(ScrubReport report) {
        return new ScrubStatus(
                report.state().name().toLowerCase(Locale.ROOT),
                report.byHand(),
                report.pass().map(ScrubStatuses::pass).orElse(null),
                report.last().map(ScrubStatuses::pass).orElse(null),
                report.heldCopies(),
                report.heldBytes(),
                report.bytesPerSecond(),
                report.next().map(Instant::toString).orElse(null));
    }

    private static ScrubStatus.Pass pass(ScrubPass pass) {
        return new ScrubStatus.Pass(
                Instant.ofEpochMilli(pass.startedMillis()).toString(),
                pass.endedMillis() == 0
                        ? null
                        : Instant.ofEpochMilli(pass.endedMillis()).toString(),
                pass.copies(),
                pass.bytes(),
                pass.corrupt(),
                pass.missing(),
                pass.kept(),
                pass.damaged(),
                pass.unanswered());
    }
}
