package flare.config;

import flare.util.Labels;
import java.util.Arrays;
import java.util.Optional;

/** The initial placement strategy of a new cluster. After the first start, the metadata holds the strategy. */
public record PlacementSettings(Strategy strategy) {

    public enum Strategy {
        ROUND_ROBIN,
        CONSISTENT_HASH;

        /** Returns the name used in settings, such as {@code round-robin}. */
        public String spelling() {
            return Labels.of(this);
        }

        /** Returns the strategy with the given settings name, or empty if there is none. */
        public static Optional<Strategy> spelled(String spelling) {
            return Arrays.stream(values())
                    .filter(strategy -> strategy.spelling().equals(spelling))
                    .findFirst();
        }
    }
}
