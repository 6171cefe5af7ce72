package flare.node.startup;

import flare.StartFailedException;
import flare.config.Settings;
import flare.metadata.Metadata;
import flare.metadata.StartupWrites;
import flare.metadata.StoreFlag;
import java.util.Set;
import java.util.UUID;

/** Remembers that a store has run with root credentials, so that a start without them is refused. */
public final class RootCredentialsFlag {

    public static final String UPGRADE_WARNING =
            "this store runs without root credentials, so every local program and every"
                    + " client of a local proxy has full access. The previous version did not record whether it had credentials."
                    + " If it had, restart with FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY";

    private RootCredentialsFlag() {}

    /** Sets the flag if the store has or had credentials. Fails the start if it had them, but this process has none. */
    public static void recordOrRequire(
            boolean isSet, Settings settings, Metadata metadata, Set<UUID> ownNodes, StartupWrites writes) {
        if (settings.s3().hasCredentials()) {
            if (!isSet) {
                writes.submit(
                        "record that this store has root credentials",
                        () -> metadata.submit(StoreFlag.ROOT_CREDENTIALS.set()));
            }
            return;
        }
        Set<UUID> boundNodes = settings.node().advertise().isEmpty() ? ownNodes : Set.of();
        if (isSet || (!wereRemoved(metadata) && new CredentialTraces(metadata, boundNodes).exist())) {
            throw StartFailedException.misconfigured(
                    "This store has root credentials, but none are set, so every program on this machine would have"
                            + " full access. Set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY, or MINIO_ROOT_USER and"
                            + " MINIO_ROOT_PASSWORD, to the old or to new values. To open the store on purpose, start"
                            + " it once with 'flare server --remove-credentials'.",
                    null);
        }
    }

    public static void remove(Metadata metadata, StartupWrites writes) {
        writes.submit(
                "record that this store has no root credentials",
                () -> metadata.submit(StoreFlag.ROOT_CREDENTIALS_REMOVED.set())
                        .thenCompose(done -> metadata.submit(StoreFlag.ROOT_CREDENTIALS.clear())));
    }

    private static boolean wereRemoved(Metadata metadata) {
        return StartupRequests.READS.retry(() -> StoreFlag.ROOT_CREDENTIALS_REMOVED.read(metadata::read));
    }
}
