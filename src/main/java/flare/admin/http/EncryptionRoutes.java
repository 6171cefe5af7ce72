package flare.admin.http;

import flare.admin.KeyAdministration;
import flare.admin.json.EncryptedKey;
import flare.model.encryption.NamedKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.server.Route;

/** Encryption keys: status, rotation, named keys, restoring the key file, and the key exchange between API processes. */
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
                postJson(
                        KeyAdministration.STATUS + "/rotate",
                        query -> keys.rotate(query.allowOnly("new-file-key").getBoolean("new-file-key"))),
                postJson(KeyAdministration.RESTORE, () -> CompletableFuture.supplyAsync(keys::restore, blocking)),
                getJson(KeyAdministration.FILE_KEY, this::fileKey),
                postJson(
                        KeyAdministration.MOVE,
                        query -> keys.move(query.allowOnly("to").require("to"))),
                getJson(
                        KeyAdministration.VAULT_ACCESS,
                        query -> keys.vaultAccess(query.require("fingerprint"), query.require("ciphertext"))),
                getJson(KeyAdministration.KEYS, keys::listNamed),
                change(NamedKey.Action.CREATE),
                change(NamedKey.Action.ROTATE),
                change(NamedKey.Action.DISABLE),
                change(NamedKey.Action.ENABLE));
    }

    private Route change(NamedKey.Action action) {
        return postJson(
                KeyAdministration.KEYS + "/" + action.verb(), query -> keys.changeNamed(query.require("name"), action));
    }

    private CompletionStage<EncryptedKey> fileKey(QueryParameters query) {
        return CompletableFuture.supplyAsync(() -> keys.fileKey(query.get("fingerprint")), blocking);
    }
}
