package flare.admin.doctor;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reports the readiness of this process. */
public final class ReadyCheck implements Check {

    private static final String NAME = "ready";

    private final Supplier<CompletionStage<List<String>>> notReadyReasons;

    public ReadyCheck(Supplier<CompletionStage<List<String>>> notReadyReasons) {
        this.notReadyReasons = notReadyReasons;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return notReadyReasons
                .get()
                .thenApply(reasons -> reasons.isEmpty()
                        ? List.of(Finding.ok(NAME, "this process", "yes"))
                        : reasons.stream().map(ReadyCheck::notReady).toList());
    }

    static Finding notReady(String reason) {
        return Finding.fail(NAME, "this process", reason, hint(reason));
    }

    /** A reason that names a command already contains its remedy. */
    private static String hint(String reason) {
        return reason.contains("'flare ")
                ? "Fix this first, because it can cause other failures"
                : "See the other findings for what to fix first";
    }
}
