package flare.admin.http;

import flare.metadata.Command.WorkerAction;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** {@code POST /admin/scrub/{start|pause|resume}}: an order to scrubbing. */
final class ScrubRoutes {

    static final String SCRUB = "/admin/scrub";

    private ScrubRoutes() {}

    /** Empty where the path is none of these. */
    static Optional<WorkerAction> order(String path) {
        return Arrays.stream(WorkerAction.values())
                .filter(order -> path.equals(SCRUB + "/" + order.name().toLowerCase(Locale.ROOT)))
                .findFirst();
    }
}
