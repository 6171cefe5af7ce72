package flare.admin.http;

import flare.admin.SettingsAdministration;
import flare.admin.json.Status;
import flare.metadata.Command;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.server.Route;

/** The cluster-wide settings: number of copies, placement strategy and feature level. */
final class SettingsRoutes extends AdminRoutes {
    private final SettingsAdministration settings;

    SettingsRoutes(SettingsAdministration settings) {
        this.settings = settings;
    }

    @Override
    Route route() {
        return at("/admin/settings", () -> extractMethod(this::showOrChange));
    }

    private Route showOrChange(HttpMethod method) {
        return method.equals(HttpMethods.POST)
                ? withQuery(query -> json(change(query.allowOnly("copies", "strategy", "feature-level"))))
                : getOrHead(() -> json(settings.get()));
    }

    private CompletionStage<Status.Cluster> change(QueryParameters query) {
        Optional<Integer> level = query.parse("feature-level", Integer::valueOf, "an integer");
        Optional<Integer> copies = query.parse("copies", Integer::valueOf, "an integer");
        Optional<String> strategy = query.get("strategy");
        if (copies.isEmpty() && strategy.isEmpty()) {
            return settings.raiseFeatureLevel(level.orElseThrow(() -> new FlareException(
                    Fault.INVALID_ARGUMENT, "Nothing to change: specify copies, strategy or feature-level")));
        }
        if (level.isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Setting feature-level completes an upgrade and cannot be combined with other settings");
        }
        return settings.change(new Command.SetClusterSettings(copies, strategy));
    }
}
