package flare.admin.http;

import flare.admin.Declarations;
import flare.admin.json.ApplyRequest;
import org.apache.pekko.http.javadsl.server.Route;

/** Applies a declaration of buckets and users. */
final class ApplyRoutes extends AdminRoutes {

    static final String PATH = "/admin/apply";

    /** The maximum body size. It leaves room for JSON's escaping of the largest declaration. */
    static final long MAX_BODY_BYTES = 4L * 1024 * 1024;

    private final Declarations declarations;
    private final SlowResponses slow;

    ApplyRoutes(Declarations declarations, SlowResponses slow) {
        this.declarations = declarations;
        this.slow = slow;
    }

    @Override
    Route route() {
        return at(PATH, () -> post(() -> withQuery(query -> withBody(body -> apply(query, body)))));
    }

    private Route apply(QueryParameters query, AdminBody body) {
        boolean dryRun = query.allowOnly("dry-run").getBoolean("dry-run");
        return slow.complete(declarations.apply(body.parse(ApplyRequest.class), dryRun));
    }
}
