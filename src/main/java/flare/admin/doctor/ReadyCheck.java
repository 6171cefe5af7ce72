package flare.admin.doctor;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reports the readiness of this process. */
public final class ReadyCheck {

    private static final String NAME = "ready";

    private ReadyCheck() {}

    public static Check create(Supplier<CompletionStage<List<String>>> notReadyReasons) {
        return Check.of(
                NAME,
                () -> notReadyReasons
                        .get()
                        .thenApply(reasons -> reasons.isEmpty()
                                ? List.of(Finding.ok(NAME, "this process", "yes"))
                                : reasons.stream().map(ReadyCheck::notReady).toList()));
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
