package flare.model.lifecycle;

import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Filter;
import flare.model.lifecycle.LifecycleRule.Form;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the most common parts of a lifecycle configuration. */
public final class Lifecycles {

    private Lifecycles() {}

    public static LifecycleRules of(List<LifecycleRule> rules) {
        return new LifecycleRules(rules, LifecycleRules.DEFAULT_MINIMUM_SIZE);
    }

    public static Filter prefix(String prefix) {
        return new Filter(Form.SINGLE, Optional.of(prefix), Map.of(), Optional.empty(), Optional.empty());
    }

    public static Expiration afterDays(int days) {
        return new Expiration(Optional.of(days), Optional.empty(), false);
    }
}
