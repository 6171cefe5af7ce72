package flare.admin.http;

import flare.admin.CodingChange;
import flare.admin.SettingsAdministration;
import flare.admin.json.Status;
import flare.config.PlacementSettings.Strategy;
import flare.metadata.Command;
import flare.metadata.StoreFlag;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.CodingChoice;
import flare.model.layout.FailureDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.server.Route;

/** The cluster-wide settings: number of copies, erasure coding, placement strategy and feature level. */
final class SettingsRoutes extends AdminRoutes {
    private static final String STRATEGIES =
            Arrays.stream(Strategy.values()).map(Strategy::spelling).collect(Collectors.joining(" or "));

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
                ? withQuery(query -> json(change(
                        query.allowOnly("copies", "coding", "failure-domain", "strategy", "feature-level", "force"))))
                : getOrHead(() -> json(settings.get()));
    }

    private CompletionStage<Status.Cluster> change(QueryParameters query) {
        Optional<Integer> level = query.parse("feature-level", Integer::valueOf, "an integer");
        Optional<Integer> copies = query.parse("copies", Integer::valueOf, "an integer");
        Optional<String> strategy = query.parse("strategy", SettingsRoutes::requireStrategy, STRATEGIES);
        // An unescaped plus sign in a query is decoded as a space.
        Optional<CodingChoice> coding =
                query.parse("coding", text -> CodingChoice.parse(text.replace(' ', '+')), CodingChoice.ALLOWED);
        Optional<FailureDomain> domain = query.parse("failure-domain", SettingsRoutes::parseDomain, "disk or zone");
        if (coding.isPresent() || domain.isPresent()) {
            if (level.isPresent() || copies.isPresent() || strategy.isPresent()) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "The settings coding and failure-domain cannot be combined with other settings; change them separately");
            }
            boolean forced = query.getBoolean("force");
            List<StoreFlag> flags = new ArrayList<>();
            coding.ifPresent(chosen -> flags.add(StoreFlag.CHOSEN_CODING));
            domain.ifPresent(chosen -> flags.add(StoreFlag.CHOSEN_DOMAIN));
            return settings.choose(flags, () -> settings.changeCoding(new CodingChange(coding, domain), forced));
        }
        if (copies.isEmpty() && strategy.isEmpty()) {
            return settings.raiseFeatureLevel(level.orElseThrow(() -> new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Nothing to change: specify copies, coding, failure-domain, strategy or feature-level")));
        }
        if (level.isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Setting feature-level completes an upgrade and cannot be combined with other settings");
        }
        return settings.choose(
                copies.isPresent() ? List.of(StoreFlag.CHOSEN_COPIES) : List.of(),
                () -> settings.change(new Command.SetClusterSettings(copies, strategy)));
    }

    private static String requireStrategy(String text) {
        return Strategy.spelled(text).orElseThrow(IllegalArgumentException::new).spelling();
    }

    private static FailureDomain parseDomain(String text) {
        return FailureDomain.valueOf(text.toUpperCase(Locale.ROOT));
    }
}
