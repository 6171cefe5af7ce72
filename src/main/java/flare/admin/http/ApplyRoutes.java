package flare.admin.http;

import flare.admin.Declarations;
import flare.admin.UserImports;
import flare.admin.json.ApplyRequest;
import flare.admin.json.user.UserImportRequest;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.server.Route;

/** Applies a declaration of buckets and users, or MinIO's IAM export. Both calls offer a dry run. */
final class ApplyRoutes extends AdminRoutes {

    static final String APPLY = "/admin/apply";
    static final String IMPORT = "/admin/import/users";

    /**
     * These paths accept a larger body than usual. The limits leave room for JSON's escaping of the largest declaration,
     * and for the Base64 encoding of the largest export.
     */
    static final Map<String, Long> MAX_BODY_BYTES =
            Map.of(APPLY, 4L * 1024 * 1024, IMPORT, UserImportRequest.MAX_EXPORT_BYTES * 3L / 2);

    private final Declarations declarations;
    private final UserImports imports;
    private final SlowResponses slow;

    ApplyRoutes(Declarations declarations, UserImports imports, SlowResponses slow) {
        this.declarations = declarations;
        this.imports = imports;
        this.slow = slow;
    }

    @Override
    Route route() {
        return concat(
                call(APPLY, ApplyRequest.class, declarations::apply),
                call(IMPORT, UserImportRequest.class, imports::run));
    }

    private <T> Route call(String path, Class<T> request, BiFunction<T, Boolean, CompletionStage<?>> action) {
        return at(
                path,
                () -> post(() -> withQuery(query -> withBody(body -> {
                    boolean dryRun = query.allowOnly("dry-run").getBoolean("dry-run");
                    return slow.complete(action.apply(body.parse(request), dryRun));
                }))));
    }
}
