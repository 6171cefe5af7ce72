package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.config.InvalidSettingException;
import flare.config.UncheckedSettings;
import flare.metadata.recovery.MetadataImport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code flare metadata import} that name the restored peer. The defaults come from the server's settings. */
final class RestoredPeerOptions {

    @Option(
            names = "--peers",
            paramLabel = "HOSTS",
            description = "The machines of the cluster, as for 'flare server' (default: FLARE_PEERS).")
    private List<String> peers = List.of();

    @Option(
            names = "--advertise",
            paramLabel = "HOST",
            description = "This machine's name, as for 'flare server' (default: FLARE_ADVERTISE, or the entry of"
                    + " --peers that matches this machine).")
    private @Nullable String advertise;

    @Option(
            names = "--peer",
            paramLabel = "ID@HOST:PORT",
            description = "The new peer's entry in flare.raft.peers (default: from the settings, which give"
                    + " api-1@127.0.0.1:8010 for a single server).")
    private @Nullable String peer;

    /** Returns the peer as {@code id@host:port}. */
    String resolve() {
        if (peer != null) {
            if (!peers.isEmpty() || advertise != null) {
                throw new CommandFailedException(
                        ExitCode.USAGE, "--peer cannot be used with --peers or --advertise. Remove --peer.");
            }
            return peer;
        }
        try {
            UncheckedSettings settings = UncheckedSettings.load("");
            if (!peers.isEmpty()) {
                settings = settings.withValue("flare.peers", peers);
            }
            if (advertise != null) {
                settings = settings.withValue("flare.advertise", advertise);
            }
            return MetadataImport.configuredPeer(settings);
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(ExitCode.USAGE, "Nothing was imported: " + e.getMessage());
        }
    }
}
