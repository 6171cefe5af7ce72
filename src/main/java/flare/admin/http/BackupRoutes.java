package flare.admin.http;

import flare.admin.backup.BackupAdministration;
import flare.admin.json.BackupRequest;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.server.Route;

/** Routes for whole-store backups. Only an operator may name a destination, because the server writes its keys there. */
final class BackupRoutes extends AdminRoutes {

    private final Supplier<BackupAdministration> backups;
    private final SlowResponses slow;
    private final Executor blocking;

    BackupRoutes(Supplier<BackupAdministration> backups, SlowResponses slow, Executor blocking) {
        this.backups = backups;
        this.slow = slow;
        this.blocking = blocking;
    }

    @Override
    Route route() {
        return concat(
                getJson("/admin/backup", () -> call(BackupAdministration::status)),
                postRequest("/admin/backup/run", BackupAdministration::run),
                postRequest("/admin/backup/schedule", BackupAdministration::schedule),
                postRequest("/admin/backup/repair", BackupAdministration::repair),
                postJson("/admin/backup/unschedule", () -> call(BackupAdministration::unschedule)),
                postJson("/admin/backup/cancel", () -> call(BackupAdministration::cancel)),
                postJson("/admin/backup/resume", () -> call(BackupAdministration::resume)));
    }

    private Route postRequest(String path, BiFunction<BackupAdministration, BackupRequest, Object> service) {
        return at(
                path,
                () -> post(() -> extractRequest(request -> withBody(body -> {
                    if (!AdminPort.isFromOperator(request)) {
                        throw new FlareException(
                                Fault.ACCESS_DENIED, "This call needs the admin token. Use 'flare backup'");
                    }
                    BackupRequest parsed = body.parse(BackupRequest.class);
                    return slow.complete(call(administration -> service.apply(administration, parsed)));
                }))));
    }

    private CompletionStage<Object> call(Function<BackupAdministration, Object> service) {
        return CompletableFuture.supplyAsync(() -> service.apply(backups.get()), blocking);
    }
}
