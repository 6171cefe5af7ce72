package flare.cli.history;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that limit a history command to the changes of one user or access key. */
final class AuthorOptions {
    @Option(names = "--user", paramLabel = "NAME", description = "Only the changes by this user, root or anonymous.")
    private @Nullable String user;

    @Option(
            names = "--access-key",
            paramLabel = "KEY",
            description = "Only the changes that were made with this access key or its temporary credentials.")
    private @Nullable String accessKey;

    HistoryCall addTo(HistoryCall call) {
        return call.with("user", user).with("access-key", accessKey);
    }

    /** Formats the given options for a shell. */
    String format() {
        return HistoryText.option("--user", user) + HistoryText.option("--access-key", accessKey);
    }
}
