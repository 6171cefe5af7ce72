package flare.admin.http;

import flare.admin.LinkCheck;
import java.util.UUID;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.server.Route;

/** The calls with which another machine's {@link LinkCheck} measures the network. */
final class LinkRoutes extends AdminRoutes {
    private final LinkCheck links;

    LinkRoutes(LinkCheck links) {
        this.links = links;
    }

    @Override
    Route route() {
        return concat(
                at(
                        LinkCheck.SAMPLE_PATH,
                        () -> post(() -> complete(HttpEntities.create(new byte[LinkCheck.SAMPLE_BYTES])))),
                postJson(
                        LinkCheck.MEASURE_PATH,
                        query -> links.measureFrom(query.parse("from", UUID::fromString, "a UUID")
                                .orElseThrow(() -> query.invalid("from", "a UUID")))));
    }
}
