package flare.node;

import flare.config.Settings;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.StartupWrites;
import java.util.Set;
import java.util.UUID;

/**
 * Remembers that a store has run with root credentials, so that a start without them does not go unnoticed. The flag is
 * the pause flag of a worker that does not exist. Every feature level can store it, and older versions ignore it.
 */
final class RootCredentialsFlag {

    static final String WARNING = "this store had root credentials, but was started without them: every program on this"
            + " machine has full access, and requests through a proxy are rejected. Restart it with"
            + " FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY, or with the MinIO variables that it used before";

    static final String UPGRADE_WARNING = "this store runs without root credentials, so every local program and every"
            + " client of a local proxy has full access. The previous version did not record whether it had credentials."
            + " If it had, restart with FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY";

    static final String NAME = "root-credentials";

    private RootCredentialsFlag() {}

    /** Sets the flag if the store has or had credentials. Returns true if it had them, but this process has none. */
    static boolean recordOrDetectMissing(
            boolean isSet, Settings settings, Metadata metadata, Set<UUID> ownNodes, StartupWrites writes) {
        boolean hasCredentials = settings.s3().hasCredentials();
        Set<UUID> boundNodes = settings.node().advertise().isEmpty() ? ownNodes : Set.of();
        if (!isSet && (hasCredentials || new CredentialTraces(metadata, boundNodes).exist())) {
            writes.submit(
                    "record that this store has root credentials",
                    () -> metadata.submit(new Command.ControlWorker(NAME, Command.WorkerAction.PAUSE)));
            return !hasCredentials;
        }
        return isSet && !hasCredentials;
    }
}
