package flare.admin.http;

import flare.admin.MetadataReader;
import flare.admin.events.TargetAdministration;
import flare.admin.json.target.TargetRequest;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.model.target.TargetName;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.server.Route;

/** Notification and replication targets. */
final class TargetRoutes extends ConditionalRoutes {
    private final TargetAdministration targets;
    private final Executor blocking;

    TargetRoutes(TargetAdministration targets, Executor blocking, MetadataReader reader) {
        super(reader);
        this.targets = targets;
        this.blocking = blocking;
    }

    @Override
    Route route() {
        return under(
                "/admin/targets",
                () -> concat(
                        pathEnd(() -> getOrHead(() -> json(targets.list()))),
                        segment(name -> target(new TargetName(name)))));
    }

    private Route target(TargetName name) {
        SettingRef setting = new SettingRef(SettingRef.Kind.TARGET, name.value());
        return concat(
                pathEnd(() -> concat(
                        getWithEtag(setting, () -> json(targets.show(name))),
                        post(() -> withRequest(setting, (request, condition) -> targets.add(name, request, condition))),
                        put(() -> withRequest(
                                setting, (request, condition) -> targets.replace(name, request, condition))),
                        patch(() ->
                                withRequest(setting, (request, condition) -> targets.update(name, request, condition))),
                        delete(() -> conditionally(setting, condition -> targets.remove(name, condition))))),
                postJson("/test", () -> targets.test(name, blocking)));
    }

    private Route withRequest(
            SettingRef setting, BiFunction<TargetRequest, Optional<SettingCondition>, CompletionStage<?>> service) {
        return withBody(body ->
                conditionally(setting, condition -> service.apply(body.parse(TargetRequest.class), condition)));
    }
}
