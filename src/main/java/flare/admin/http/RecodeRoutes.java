package flare.admin.http;

import flare.admin.RecodeAdministration;
import org.apache.pekko.http.javadsl.server.Route;

/** Routes that start, cancel and report on recoding. */
final class RecodeRoutes extends AdminRoutes {

    private final RecodeAdministration recode;

    RecodeRoutes(RecodeAdministration recode) {
        this.recode = recode;
    }

    @Override
    Route route() {
        return concat(
                getJson("/admin/recode", recode::status),
                postJson("/admin/recode/start", recode::start),
                postJson("/admin/recode/cancel", recode::cancel));
    }
}
