package flare.admin.http;

import flare.admin.AdminOperations;
import flare.admin.json.Status;
import flare.metadata.Command.SetClusterSettings;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.Query;

/**
 * {@code POST /admin/settings?copies=…&strategy=…} or {@code ?feature-level=…}: a change of what is chosen for the whole
 * cluster, read from its query.
 */
final class SettingsRoutes {

    static final String SETTINGS = "/admin/settings";

    private static final String COPIES = "copies";
    private static final String STRATEGY = "strategy";
    private static final String FEATURE_LEVEL = "feature-level";

    private SettingsRoutes() {}

    /** INVALID_ARGUMENT for a name that is none, and for no change at all. */
    static CompletionStage<Status.Cluster> change(Query query, AdminOperations operations) {
        Map<String, String> values = query.toMap();
        Set<String> unknown = new TreeSet<>(values.keySet());
        unknown.removeAll(Set.of(COPIES, STRATEGY, FEATURE_LEVEL));
        if (!unknown.isEmpty() || values.isEmpty()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    (values.isEmpty() ? "nothing" : unknown)
                            + " can't be set for a cluster: copies, strategy and feature-level can");
        }
        Optional<Integer> level = number(values, FEATURE_LEVEL);
        if (level.isPresent() && values.size() > 1) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "feature-level ends an upgrade and is set by itself");
        }
        return level.isPresent()
                ? operations.raiseFeatureLevel(level.get())
                : operations.changeSettings(
                        new SetClusterSettings(number(values, COPIES), Optional.ofNullable(values.get(STRATEGY))));
    }

    private static Optional<Integer> number(Map<String, String> values, String name) {
        String text = values.get(name);
        try {
            return Optional.ofNullable(text).map(Integer::parseInt);
        } catch (NumberFormatException e) {
            throw new FlareException(Fault.INVALID_ARGUMENT, name + " = " + text + " is no number", e);
        }
    }
}
