package flare.admin;

import flare.admin.doctor.EncryptionKeyCheck;
import flare.admin.doctor.Finding;
import flare.admin.json.EncryptedKey;
import flare.admin.json.EncryptionStatus;
import flare.admin.json.NamedKeyList;
import flare.admin.json.VaultAccess;
import flare.http.token.ClusterSecret;
import flare.metadata.Command.OpenSession;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.NamedKey;
import flare.object.EncryptionKeys;
import flare.util.Stages;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Shows and rotates the encryption keys. Also lets API processes exchange the file key, which is the key in the
 * {@code encryption-key} file that encrypts the master keys. The file key is encrypted with the cluster secret before
 * it is sent, so neither an eavesdropper nor a holder of the admin token can read it.
 */
public final class KeyAdministration {

    public static final String STATUS = "/admin/encryption";
    public static final String FILE_KEY = STATUS + "/file-key";
    public static final String RESTORE = STATUS + "/restore";
    public static final String MOVE = STATUS + "/move";
    public static final String VAULT_ACCESS = STATUS + "/vault-access";
    public static final String KEYS = STATUS + "/keys";

    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);
    /** Longer than a call to Vault, so that a process that cannot reach Vault can report the cause. */
    private static final Duration VAULT_TIMEOUT = Duration.ofSeconds(8);

    private final EncryptionKeys keys;
    private final ClusterSecret secret;

    public KeyAdministration(EncryptionKeys keys, ClusterSecret secret) {
        this.keys = keys;
        this.secret = secret;
    }

    public CompletionStage<EncryptionStatus> status() {
        return keys.state().thenApply(KeyAdministration::toJson);
    }

    /** Returns warnings and remedies for the encryption keys, based on their last known state. */
    List<StatusWarning> warnings() {
        EncryptionKeys.State state = keys.known();
        Optional<Finding> missingKey = EncryptionKeyCheck.findMissingKey(state);
        return EncryptionKeyCheck.of(state).stream()
                .filter(finding -> finding.wayOut() != null)
                .map(finding -> new StatusWarning(
                        missingKey.filter(finding::equals).isPresent()
                                ? StatusWarning.Kind.MISSING_KEY
                                : StatusWarning.Kind.OTHER,
                        "encryption: " + finding.value() + ". " + finding.wayOut()))
                .toList();
    }

    public CompletionStage<EncryptionStatus> rotate(boolean newFileKey) {
        return keys.rotate(newFileKey).thenApply(KeyAdministration::toJson);
    }

    /** @param place {@code vault} or {@code file} */
    public CompletionStage<EncryptionStatus> move(String place) {
        if (!place.equals("vault") && !place.equals("file")) {
            throw new FlareException(
                    Fault.INVALID_REQUEST, "Cannot move the key to '" + place + "': expected vault or file");
        }
        return keys.move(place.equals("vault")).thenApply(KeyAdministration::toJson);
    }

    /** Reports whether this process can decrypt a file key with Vault. The response never contains the key. */
    public CompletionStage<VaultAccess> vaultAccess(String fingerprint, String ciphertext) {
        return keys.acceptVaultKey(fingerprint, ciphertext)
                .handle((stored, failure) -> failure == null
                        ? new VaultAccess(null, stored)
                        : new VaultAccess(FlareException.rootMessage(failure), Set.of()));
    }

    public EncryptionStatus restore() {
        return toJson(keys.restoreFile());
    }

    public CompletionStage<NamedKeyList> listNamed() {
        return keys.listNamed()
                .thenApply(named -> new NamedKeyList(
                        named.stream().map(KeyAdministration::toJson).toList()));
    }

    public CompletionStage<NamedKeyList.Key> changeNamed(String name, NamedKey.Action action) {
        return keys.changeNamed(name, action).thenApply(KeyAdministration::toJson);
    }

    /** Returns the path and query of the call that changes a named key. */
    public static String pathOf(String name, NamedKey.Action action) {
        return KEYS + "/" + action.verb() + "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    private static NamedKeyList.Key toJson(NamedKey key) {
        List<Instant> versions = key.versions();
        return new NamedKeyList.Key(
                key.name(),
                key.enabled(),
                key.isDefault(),
                key.available(),
                versions.size(),
                versions.get(0).toString(),
                versions.getLast().toString());
    }

    private static EncryptionStatus toJson(EncryptionKeys.State state) {
        return new EncryptionStatus(
                state.keys().stream()
                        .filter(key -> !key.isNamed())
                        .map(key -> new EncryptionStatus.Key(
                                key.id(), key.fileKey(), key.created().toString()))
                        .toList(),
                state.missing(),
                state.memoryOnly(),
                state.file(),
                state.copies(),
                state.staticKey().orElse(null),
                state.shares().files(),
                state.shares().losses(),
                state.vault()
                        .map(vault -> new EncryptionStatus.Vault(
                                vault.key(), vault.inUse(), vault.problem().orElse(null)))
                        .orElse(null));
    }

    /**
     * Returns the key-encryption key that has this fingerprint, itself encrypted with the cluster secret. Throws
     * NO_SUCH_CONFIGURATION if this process does not have the key.
     */
    public EncryptedKey fileKey(Optional<String> fingerprint) {
        return fingerprint
                .flatMap(keys::fileKey)
                .map(key -> new EncryptedKey(HexFormat.of().formatHex(secret.wrap(key))))
                .orElseThrow(() -> new FlareException(
                        Fault.NO_SUCH_CONFIGURATION, "This process has no encryption key with that fingerprint"));
    }

    /** Returns a client that reaches the other API processes through their admin APIs. */
    public static EncryptionKeys.Peers others(Metadata metadata, PeerCalls calls, ClusterSecret secret) {
        return new EncryptionKeys.Peers() {
            @Override
            public CompletionStage<Optional<byte[]>> fetch(String fingerprint) {
                String path = FILE_KEY + "?fingerprint=" + URLEncoder.encode(fingerprint, StandardCharsets.UTF_8);
                return otherSessions(metadata).thenCompose(sessions -> ask(sessions, path));
            }

            private CompletionStage<Optional<byte[]>> ask(List<Query.SessionInfo> sessions, String path) {
                if (sessions.isEmpty()) {
                    return CompletableFuture.completedStage(Optional.empty());
                }
                return call(calls, sessions.get(0), path)
                        .thenApply(response -> decrypt(secret, response))
                        .exceptionally(unreachable -> Optional.empty())
                        .thenCompose(found -> found.isPresent()
                                ? CompletableFuture.completedStage(found)
                                : ask(sessions.subList(1, sessions.size()), path));
            }

            @Override
            public CompletionStage<Void> requireSameStaticKey(Optional<String> own) {
                return otherSessions(metadata)
                        .thenCompose(sessions -> CompletableFuture.allOf(sessions.stream()
                                .map(session -> call(calls, session, STATUS)
                                        .thenApply(status -> Optional.ofNullable(
                                                parse(status).staticKey()))
                                        .exceptionally(unreachable -> own)
                                        .thenAccept(other -> requireSame(own, other, session))
                                        .toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new)));
            }

            @Override
            public CompletionStage<Set<String>> requireVaultAccess(String fingerprint, String ciphertext) {
                String path = VAULT_ACCESS + "?fingerprint=" + fingerprint + "&ciphertext="
                        + URLEncoder.encode(ciphertext, StandardCharsets.UTF_8);
                return otherSessions(metadata)
                        .thenCompose(sessions -> Stages.all(sessions.stream()
                                .map(session -> requireAccess(calls, session, path))
                                .toList()))
                        .thenApply(
                                stored -> stored.stream().flatMap(Set::stream).collect(Collectors.toSet()));
            }

            @Override
            public CompletionStage<List<Map<String, Integer>>> shareLosses() {
                return otherSessions(metadata).thenCompose(sessions -> {
                    // A process that has restarted still has its old session, and must be counted once.
                    Map<String, CompletionStage<Map<String, Integer>>> byProcess = new HashMap<>();
                    sessions.forEach(session -> byProcess.computeIfAbsent(
                            session.process(),
                            process -> call(calls, session, STATUS)
                                    .thenApply(status -> parse(status).shareLosses())
                                    .exceptionally(unreachable -> Map.of())));
                    return Stages.all(byProcess.values());
                });
            }

            @Override
            public CompletionStage<Void> announceNewKey() {
                return otherSessions(metadata)
                        .thenCompose(sessions -> CompletableFuture.allOf(sessions.stream()
                                .map(session -> call(calls, session, STATUS)
                                        .handle((response, failure) -> null)
                                        .toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new)));
            }
        };
    }

    private static CompletionStage<Set<String>> requireAccess(PeerCalls calls, Query.SessionInfo session, String path) {
        URI url = session.url().orElseThrow();
        return calls.call(url, UUID.fromString(session.process()), "GET", path, VAULT_TIMEOUT)
                .thenApply(response -> PeerCalls.parse(response, VaultAccess.class, "a result"))
                .handle((access, failure) -> {
                    if (failure != null) {
                        throw new FlareException(
                                Fault.CONFLICT,
                                "The key is unchanged, because the API node at " + url
                                        + " did not confirm that it can use Vault: "
                                        + FlareException.rootMessage(failure)
                                        + ". If it has just stopped, try again in a minute");
                    }
                    if (access.problem() != null) {
                        throw new FlareException(
                                Fault.CONFLICT,
                                "The key is unchanged, because the API node at " + url + " cannot use Vault: "
                                        + access.problem());
                    }
                    return access.storedKeys();
                });
    }

    private static EncryptionStatus parse(byte[] status) {
        return PeerCalls.parse(status, EncryptionStatus.class, "a status");
    }

    private static void requireSame(Optional<String> own, Optional<String> other, Query.SessionInfo session) {
        if (!own.equals(other)) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot replace the file key, because the static keys differ: " + own.orElse("none") + " here, and "
                            + other.orElse("none") + " at " + session.url().orElseThrow()
                            + ". Restart every API node with the same static key");
        }
    }

    private static CompletionStage<List<Query.SessionInfo>> otherSessions(Metadata metadata) {
        String self = OpenSession.processOf(metadata.status().peer()).toString();
        return metadata.read(new Query.ListSessions())
                .thenApply(sessions -> sessions.live().stream()
                        .filter(session ->
                                session.url().isPresent() && !session.process().equals(self))
                        .toList());
    }

    private static CompletionStage<byte[]> call(PeerCalls calls, Query.SessionInfo session, String path) {
        return calls.call(session.url().orElseThrow(), UUID.fromString(session.process()), "GET", path, PEER_TIMEOUT);
    }

    private static Optional<byte[]> decrypt(ClusterSecret secret, byte[] response) {
        EncryptedKey encrypted = PeerCalls.parse(response, EncryptedKey.class, "a key");
        return secret.unwrap(HexFormat.of().parseHex(encrypted.key()));
    }
}
