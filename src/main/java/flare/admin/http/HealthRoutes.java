package flare.admin.http;

import flare.admin.ProcessStatus;
import flare.admin.json.Readiness;
import flare.model.FlareException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** The liveness and readiness endpoints. Anyone may call them, but only administrators see the full reasons. */
final class HealthRoutes extends AdminRoutes {
    private final ProcessStatus process;
    private final Predicate<HttpRequest> isAdministrator;
    private final BooleanSupplier stopping;

    HealthRoutes(ProcessStatus process, BooleanSupplier stopping, Predicate<HttpRequest> isAdministrator) {
        this.process = process;
        this.stopping = stopping;
        this.isAdministrator = isAdministrator;
    }

    @Override
    Route route() {
        return concat(
                getJson("/health/live", () -> CompletableFuture.completedFuture(Map.of("live", true))),
                check("/health/ready", process::notReadyReasons),
                check("/health/serving", process::notServingReasons));
    }

    private Route check(String path, Supplier<CompletionStage<List<String>>> check) {
        return at(path, () -> getOrHead(() -> extractRequest(request -> respond(request, reasons(check)))));
    }

    private Route respond(HttpRequest request, CompletionStage<List<String>> reasons) {
        return onSuccess(
                reasons.thenApply(Readiness::of),
                readiness -> json(
                        readiness.ready() ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE,
                        isAdministrator.test(request) ? readiness : readiness.withoutDetails()));
    }

    private CompletionStage<List<String>> reasons(Supplier<CompletionStage<List<String>>> check) {
        if (stopping.getAsBoolean()) {
            return CompletableFuture.completedFuture(List.of("this process is stopping"));
        }
        return check.get()
                .exceptionally(failure -> List.of("the readiness check failed: " + FlareException.unwrap(failure)));
    }
}
