package flare.data.pack;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.pack.PackModel.Forgotten;
import flare.testing.Seed;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Set {@code -Dpacks.steps=100000000} for a longer run, and {@code -Dstorm.seed} for different histories. */
class PackModelTest {

    private static final int STEPS_OF_A_HISTORY = 1_000;
    private static final int HISTORIES_TO_SEE_A_FAULT = 3_000;

    @Test
    void neverLosesAnAcknowledgedChange() {
        int histories = Integer.getInteger("packs.steps", 500_000) / STEPS_OF_A_HISTORY;
        long first = Seed.VALUE;
        for (long seed = first; seed < first + histories; seed++) {
            run(seed, EnumSet.noneOf(Forgotten.class));
        }
    }

    @ParameterizedTest
    @EnumSource
    void failsIfAnyRuleIsDisabled(Forgotten rule) {
        boolean seen = false;
        for (long seed = 1; seed <= HISTORIES_TO_SEE_A_FAULT && !seen; seed++) {
            try {
                run(seed, EnumSet.of(rule));
            } catch (AssertionError expected) {
                seen = true;
            }
        }
        assertThat(seen).as("a history that fails without: %s", rule).isTrue();
    }

    private static void run(long seed, Set<Forgotten> forgotten) {
        try {
            new PackModel(seed, forgotten).run(STEPS_OF_A_HISTORY);
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed, e);
        }
    }
}
