package flare.admin.http;

import flare.admin.MetadataReader;
import flare.http.Headers;
import flare.http.SettingPreconditions;
import flare.metadata.Query;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.server.Route;

/** The base class of the routes for settings that have an ETag. */
abstract class ConditionalRoutes extends AdminRoutes {
    private final SettingPreconditions preconditions;

    ConditionalRoutes(MetadataReader reader) {
        this.preconditions = new SettingPreconditions(setting -> reader.read(new Query.GetSettingEtag(setting)));
    }

    /** Matches GET and HEAD, and adds the setting's ETag to the response. */
    final Route getWithEtag(SettingRef setting, Supplier<Route> read) {
        return getOrHead(() -> onSuccess(
                preconditions.etagHeader(setting),
                etag -> respondWithHeaders(etag.stream().toList(), read)));
    }

    /** Passes the request's precondition to the write, and responds with the result as JSON. */
    final Route conditionally(SettingRef setting, Function<Optional<SettingCondition>, CompletionStage<?>> write) {
        return extractRequest(request -> onSuccess(
                preconditions.check(setting, Headers.of(request.getHeaders())),
                condition -> json(write.apply(condition))));
    }
}
