package flare.admin.http;

import flare.admin.AdminOperations;
import flare.admin.KeyAdministration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.Query;

/**
 * {@code GET /admin/encryption} tells of master keys, {@code POST /admin/encryption/rotate[?new-file-key=true]} makes the next one; {@code GET
 * /admin/encryption/file-key?fingerprint=…} is for other processes. {@code POST /admin/encryption/restore} writes the keys in
 * memory back to the key file.
 */
final class EncryptionRoutes {

    private static final String ROTATE = KeyAdministration.STATUS + "/rotate";

    private EncryptionRoutes() {}

    /** Empty where the path is none of these. */
    static Optional<HttpMethod> method(String path) {
        return switch (path) {
            case KeyAdministration.STATUS, KeyAdministration.FILE_KEY -> Optional.of(HttpMethods.GET);
            case ROTATE, KeyAdministration.RESTORE -> Optional.of(HttpMethods.POST);
            default -> Optional.empty();
        };
    }

    static CompletionStage<?> answer(String path, Query query, AdminOperations operations) {
        KeyAdministration keys = operations.keys();
        return switch (path) {
            case KeyAdministration.STATUS -> keys.status();
            case ROTATE ->
                keys.rotate(query.get("new-file-key").filter("true"::equals).isPresent());
            case KeyAdministration.RESTORE -> CompletableFuture.completedStage(keys.restore());
            default -> CompletableFuture.completedStage(keys.fileKey(query.get("fingerprint")));
        };
    }
}
