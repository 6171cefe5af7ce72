package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.config.value.Secret;
import flare.model.ByteSize;
import flare.util.io.SecretFile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the audit log, which is off unless they name a destination.
 *
 * @param maxFiles 0 to keep the files for as long as their disk has space
 */
public record AuditSettings(
        boolean stdout, Optional<Path> file, ByteSize maxFileSize, int maxFiles, ByteSize queueSize, Webhook webhook) {

    public AuditSettings {
        Allowed.positive("max-file-size", maxFileSize);
        if (maxFiles != 0) {
            Allowed.between("max-files", maxFiles, 2, 10_000);
        }
        Allowed.positive("queue-size", queueSize);
        Allowed.atMost("queue-size", queueSize, ByteSize.mebibytes(1024), "1GiB");
    }

    /** @param url secret, because many receivers expect a token in the path or the query */
    public record Webhook(
            @Secret Optional<URI> url,
            @Secret Optional<String> authorization,
            Optional<Path> caFile,
            int batchSize,
            Duration timeout) {

        public Webhook {
            if (url.isPresent() && !isHttpUrl(url.get())) {
                throw new NotAllowedException(
                        "url",
                        "an http or https URL such as https://logs.example.com/flare, with no underscore in the host"
                                + " name. Put credentials in flare.audit.webhook.authorization");
            }
            authorization = authorization.map(SecretFile::clean);
            if (authorization.isPresent() && !authorization.get().matches("[ -~]+")) {
                throw new NotAllowedException("authorization", "one line of ASCII text, such as \"Bearer TOKEN\"");
            }
            Allowed.between("batch-size", batchSize, 1, 10_000);
            Allowed.positive("timeout", timeout);
        }

        private static boolean isHttpUrl(URI url) {
            return ("http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme()))
                    && url.getHost() != null
                    && url.getPort() <= 65_535
                    && url.getRawUserInfo() == null;
        }

        @Override
        public String toString() {
            return "Webhook[host=" + url.map(URI::getHost).orElse("") + "]";
        }
    }
}
