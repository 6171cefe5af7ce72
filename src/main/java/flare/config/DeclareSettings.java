package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import flare.config.value.Allowed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Settings for the buckets and users that an API node creates at startup.
 *
 * @param buckets a list such as {@code uploads,assets:public}, which the package {@code admin.declare} parses
 * @param file the declaration file
 */
public record DeclareSettings(String buckets, Optional<Path> file, Duration reloadInterval) {

    public DeclareSettings {
        Allowed.positive("reload-interval", reloadInterval);
    }

    /** Converts a HOCON list of bucket names to the comma-separated form. */
    static Config joinBuckets(Config config) {
        String key = "flare.declare.buckets";
        if (config.hasPath(key)
                && config.getAnyRef(key) instanceof List<?> names
                && names.stream().allMatch(String.class::isInstance)) {
            String joined = names.stream().map(String::valueOf).collect(Collectors.joining(","));
            return config.withValue(
                    key,
                    ConfigValueFactory.fromAnyRef(joined)
                            .withOrigin(config.getValue(key).origin()));
        }
        return config;
    }

    public boolean isEmpty() {
        return buckets.isBlank() && file.isEmpty();
    }
}
