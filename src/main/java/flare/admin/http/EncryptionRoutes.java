package flare.admin.http;

import flare.admin.KeyAdministration;
import flare.admin.json.EncryptedKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.server.Route;

/** Encryption keys: status, rotation, restoring the key file, and the key exchange between API processes. */
final class EncryptionRoutes extends AdminRoutes {
    private final KeyAdministration keys;
    private final Executor blocking;

    EncryptionRoutes(KeyAdministration keys, Executor blocking) {
        this.keys = keys;
        this.blocking = blocking;
    }

    @Override
    Route route() {
        return concat(
                getJson(KeyAdministration.STATUS, keys::status),
                postJson(KeyAdministration.STATUS + "/rotate", query -> keys.rotate(query.isTrue("new-file-key"))),
                postJson(KeyAdministration.RESTORE, () -> CompletableFuture.supplyAsync(keys::restore, blocking)),
                getJson(KeyAdministration.FILE_KEY, this::fileKey));
    }

    private CompletionStage<EncryptedKey> fileKey(QueryParameters query) {
        return CompletableFuture.supplyAsync(() -> keys.fileKey(query.get("fingerprint")), blocking);
    }
}
