package flare.cli.history;

import picocli.CommandLine.Option;

/** The option that lets a restore or fork write objects whose encryption the bucket no longer allows. */
final class EncryptionOption {
    @Option(
            names = "--ignore-encryption-rules",
            description = "Also bring back unencrypted objects if the bucket now encrypts, and SSE-C objects if it now"
                    + " blocks them. They keep their earlier encryption.")
    private boolean ignored;

    HistoryCall addTo(HistoryCall call) {
        return ignored ? call.with("ignore-encryption-rules", true) : call;
    }
}
