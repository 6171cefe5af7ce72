package flare.cli.history;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that limit a history command to some keys. */
final class KeyOptions {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only the keys that start with this text.")
    @Nullable
    String prefix;

    @Option(names = "--key", paramLabel = "KEY", description = "Only this key.")
    @Nullable
    String key;

    HistoryCall addTo(HistoryCall call) {
        // An unset shell variable must not select the whole bucket.
        if ("".equals(prefix)) {
            throw new CommandFailedException(ExitCode.USAGE, "--prefix is empty. Omit it to select the whole bucket.");
        }
        return call.with("prefix", prefix).with("key", key);
    }

    /**
     * Call this if nothing has matched. It fails if the selection looks like a pattern or a path, which would otherwise pass for a success.
     * It cannot be rejected earlier, because a key may contain any character.
     */
    void rejectLikelyTypo(String bucket) {
        String typed = key != null ? key : Objects.requireNonNullElse(prefix, "");
        String meant = typed.strip()
                .replaceFirst("^(s3:/)?/*(" + Pattern.quote(bucket) + "/|\\./)?", "")
                .replaceFirst("\\*.*", "");
        boolean meansPrefix = prefix != null || typed.contains("*") || meant.endsWith("/");
        if (!meant.equals(typed) || (key != null && meansPrefix)) {
            throw new CommandFailedException("Nothing matched '" + Text.printable(typed)
                    + "'. Keys are compared literally, without wildcards."
                    + (meant.isEmpty()
                            ? ""
                            : " Did you mean" + HistoryText.option(meansPrefix ? "--prefix" : "--key", meant) + "?"));
        }
    }
}
