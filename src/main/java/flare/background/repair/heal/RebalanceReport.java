package flare.background.repair.heal;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/** The stored rebalance status, and the JSON of {@code /admin/rebalance}. Any API process can produce it. */
public record RebalanceReport(State state, List<NodeFill> nodes) {

    public enum State {
        /** Every copy is placed according to the placement strategy. */
        BALANCED,
        /** A node change or an operator triggered a rebalance. It is running, or waiting for healing to finish. */
        MOVING,
        /** Canceled until an operator starts it again. */
        CALLED_OFF;

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The bytes that an ACTIVE node stores, and its fair share according to its weight. */
    public record NodeFill(int id, long bytes, long shareBytes) {}

    public RebalanceReport {
        nodes = List.copyOf(nodes);
    }
}
