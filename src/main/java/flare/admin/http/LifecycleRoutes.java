package flare.admin.http;

import flare.admin.AdminOperations;
import flare.admin.json.LifecycleStatus;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code POST /admin/lifecycle/{pause|resume}}: whether anything expires by buckets' rules. */
final class LifecycleRoutes {

    static final String LIFECYCLE = "/admin/lifecycle";

    private LifecycleRoutes() {}

    /** Empty where the path is none of these. */
    static Optional<Supplier<CompletionStage<LifecycleStatus>>> order(String path, AdminOperations operations) {
        return switch (path) {
            case LIFECYCLE + "/pause" -> Optional.of(() -> operations.pauseLifecycle(true));
            case LIFECYCLE + "/resume" -> Optional.of(() -> operations.pauseLifecycle(false));
            default -> Optional.empty();
        };
    }
}
