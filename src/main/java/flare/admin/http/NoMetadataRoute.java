package flare.admin.http;

import flare.admin.LocalProcess;
import org.apache.pekko.http.javadsl.server.Route;

/** Replaces all cluster routes in a process without metadata, and responds with an error that explains why. */
final class NoMetadataRoute extends AdminRoutes {
    private final LocalProcess process;

    NoMetadataRoute(LocalProcess process) {
        this.process = process;
    }

    @Override
    Route route() {
        return under("/admin/", () -> failWith(process.noMetadata()));
    }
}
