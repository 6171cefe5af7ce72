package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Hides the environment variables that Kubernetes defines for each Service. For a Service named {@code flare}, every pod
 * of the namespace gets {@code FLARE_PORT=tcp://10.96.0.7:8000}, which is not meant as a setting.
 */
final class ServiceLinks {

    private static final Pattern NAME = Pattern.compile("FLARE(_\\w+)?_PORT");
    private static final Pattern VALUE = Pattern.compile("(tcp|udp|sctp)://.+:\\d+");

    private ServiceLinks() {}

    /** Returns the options for resolving substitutions with all variables of the environment except service links. */
    static ConfigResolveOptions hiddenFrom(Config environment) {
        Config visible = environment;
        for (Map.Entry<String, ConfigValue> variable : environment.root().entrySet()) {
            if (NAME.matcher(variable.getKey()).matches()
                    && VALUE.matcher(String.valueOf(variable.getValue().unwrapped()))
                            .matches()) {
                visible = visible.withoutPath(variable.getKey());
            }
        }
        return visible.equals(environment)
                ? ConfigResolveOptions.defaults()
                : ConfigResolveOptions.noSystem().appendResolver(new Variables(visible));
    }

    private record Variables(Config environment) implements ConfigResolver {
        @Override
        public @Nullable ConfigValue lookup(String path) {
            if (environment.hasPath(path)) {
                return environment.getValue(path);
            }
            // In a file that is included inside a block, the name of a variable is prefixed with the path of the block.
            return environment.root().get(path.substring(path.lastIndexOf('.') + 1));
        }

        @Override
        public ConfigResolver withFallback(ConfigResolver fallback) {
            throw new UnsupportedOperationException("The environment is the last source of substitutions");
        }
    }
}
