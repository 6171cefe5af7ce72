package flare.config;

import flare.config.value.Allowed;
import flare.config.value.Secret;
import flare.util.io.SecretFile;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the admin API. On a non-loopback address, /metrics and the admin API require the bearer token.
 *
 * @param bucketMetrics the maximum number of buckets with their own metrics
 * @param providerKeyLifetime the maximum lifetime of an access key whose user logs in through an identity provider
 */
public record AdminSettings(
        int port,
        @Secret Optional<String> token,
        int bucketMetrics,
        Duration providerKeyLifetime,
        Optional<String> bind) {

    /** The file in the data directory that contains the token if it is derived from the cluster secret. */
    public static final String TOKEN_FILE = "admin-token";

    /** The upper limit of {@code bucket-metrics}. It is needed because each bucket adds several time series. */
    private static final int MAX_BUCKET_METRICS = 10_000;

    public AdminSettings {
        Allowed.port("port", port);
        // Secrets from files or orchestrators often end with a newline, which cannot be sent in a header.
        token = token.map(SecretFile::clean);
        token.ifPresent(text -> Allowed.notBlank("token", text, "a token of visible characters"));
        Allowed.between("bucket-metrics", bucketMetrics, 0, MAX_BUCKET_METRICS);
        Allowed.positive("provider-key-lifetime", providerKeyLifetime);
    }

    @Override
    public String toString() {
        return "AdminSettings[port=" + port + ", bucketMetrics=" + bucketMetrics + "]";
    }
}
