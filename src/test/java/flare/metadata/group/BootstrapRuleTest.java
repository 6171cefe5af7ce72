package flare.metadata.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import flare.metadata.group.BootstrapRule.Stage;
import flare.metadata.group.BootstrapRule.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Model-checks every order in which three founders can start, query each other, decide, crash and be wiped. */
class BootstrapRuleTest {

    private static final int FOUNDERS = 3;
    private static final int[][] ORDERS = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};

    private interface Rule {
        Step next(Stage own, Collection<Optional<Stage>> others);
    }

    @Test
    void aWipedFounderNeverRejoinsOnceAnEntryMayHaveBeenAcknowledged() {
        Exploration seen = new Exploration(BootstrapRule::next, true);
        assertThat(seen.lost.stream().limit(3)).isEmpty();
        assertThat(seen.states.size()).isGreaterThan(10_000);
    }

    @Test
    void aFirstStartRejectsNoFounderAndConvergesAfterAnyInterruption() {
        Exploration seen = new Exploration(BootstrapRule::next, false);
        assertThat(seen.refused.stream().limit(3)).isEmpty();
        for (Founders state : seen.states) {
            for (int[] order : ORDERS) {
                if (!state.settle(BootstrapRule::next, order)) {
                    fail("%s does not settle in the order %s", state, Arrays.toString(order));
                }
            }
        }
    }

    @Test
    void aFounderThatIsAloneWaitsForNobody() {
        assertThat(BootstrapRule.next(Stage.FRESH, List.of())).isEqualTo(Step.MARK);
        assertThat(BootstrapRule.next(Stage.MARKED, List.of())).isEqualTo(Step.CREATE);
    }

    /** Negative control: the model checker must find the flaws in incorrect rules. */
    @Test
    void detectsARuleThatIgnoresUnreachableFounders() {
        Rule absence = (own, others) -> others.contains(Optional.of(Stage.HAS)) ? Step.REJECT : Step.CREATE;
        assertThat(new Exploration(absence, true).lost).isNotEmpty();
    }

    @Test
    void detectsThatASingleRoundRejectsASlowFounder() {
        Rule oneRound = (own, others) -> others.contains(Optional.of(Stage.HAS))
                ? Step.REJECT
                : others.contains(Optional.<Stage>empty()) ? Step.WAIT : Step.CREATE;
        assertThat(new Exploration(oneRound, false).refused).isNotEmpty();
    }

    @Test
    void detectsARuleThatMarksWithoutAllResponses() {
        Rule hasty = (own, others) -> own == Stage.FRESH && !others.contains(Optional.of(Stage.HAS))
                ? Step.MARK
                : BootstrapRule.next(own, others);
        assertThat(new Exploration(hasty, true).lost).isNotEmpty();
    }

    /** Explores all states that are reachable from three empty directories. */
    private static final class Exploration {
        private final Set<Founders> states = new HashSet<>();
        private final List<String> lost = new ArrayList<>();
        private final List<String> refused = new ArrayList<>();
        private final ArrayDeque<Founders> next = new ArrayDeque<>();
        private final Rule rule;

        Exploration(Rule rule, boolean emptying) {
            this.rule = rule;
            reach(new Founders(new Founder[] {Founder.EMPTY, Founder.EMPTY, Founder.EMPTY}, false));
            while (!next.isEmpty()) {
                Founders state = next.remove();
                for (int i = 0; i < FOUNDERS; i++) {
                    step(state, i, emptying);
                }
            }
        }

        private void reach(Founders state) {
            if (states.add(state)) {
                next.add(state);
            }
        }

        private void step(Founders state, int i, boolean emptying) {
            Founder founder = state.founders[i];
            if (!founder.runs) {
                reach(state.with(i, founder.started()));
                if (emptying) {
                    reach(state.with(i, founder.emptied(state.acknowledged)));
                }
                return;
            }
            reach(state.with(i, founder.crashed()));
            if (founder.stage == Stage.HAS) {
                return;
            }
            for (int other = 0; other < FOUNDERS; other++) {
                if (other != i) {
                    reach(state.asked(i, other));
                }
            }
            Step step = rule.next(founder.stage, founder.othersSeen(i));
            if (step == Step.CREATE && founder.forgot) {
                lost.add(state + ": " + i);
            }
            if (step == Step.REJECT) {
                refused.add(state + ": " + i);
            }
            reach(state.decided(i, step));
        }
    }

    /**
     * @param acknowledged true if two founders had the group at once (so an entry may be committed) and one still has
     *     it
     */
    private record Founders(Founder[] founders, boolean acknowledged) {

        Founders with(int i, Founder founder) {
            Founder[] all = founders.clone();
            all[i] = founder;
            long have = Arrays.stream(all).filter(one -> one.stage == Stage.HAS).count();
            if (have == 0) {
                // Either nothing was acknowledged or all copies are gone, which no rule can fix.
                return new Founders(Arrays.stream(all).map(Founder::withoutPast).toArray(Founder[]::new), false);
            }
            return new Founders(all, acknowledged || have > 1);
        }

        /** Records the other founder's current stage, which may be acted on much later. */
        Founders asked(int i, int other) {
            return with(i, founders[i].saw(other, founders[other].runs ? founders[other].stage : null));
        }

        Founders decided(int i, Step step) {
            Founder founder = founders[i];
            return switch (step) {
                case WAIT -> this;
                case MARK -> with(i, founder.at(Stage.MARKED));
                case CREATE -> with(i, founder.at(Stage.HAS));
                case REJECT -> with(i, founder.crashed());
            };
        }

        /** Returns true if all founders create the group when none of them fails from now on. */
        boolean settle(Rule rule, int[] order) {
            Founders state = this;
            for (int i = 0; i < FOUNDERS; i++) {
                state = state.founders[i].runs ? state : state.with(i, state.founders[i].started());
            }
            for (int round = 0; round < FOUNDERS + 1; round++) {
                for (int i : order) {
                    for (int other = 0; other < FOUNDERS; other++) {
                        state = other == i ? state : state.asked(i, other);
                    }
                    Founder founder = state.founders[i];
                    state = founder.stage == Stage.HAS
                            ? state
                            : state.decided(i, rule.next(founder.stage, founder.othersSeen(i)));
                }
            }
            return Arrays.stream(state.founders).allMatch(founder -> founder.stage == Stage.HAS);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Founders that
                    && Arrays.equals(founders, that.founders)
                    && acknowledged == that.acknowledged;
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(founders) + Boolean.hashCode(acknowledged);
        }

        @Override
        public String toString() {
            return Arrays.toString(founders) + (acknowledged ? " acknowledged" : "");
        }
    }

    /**
     * @param seen the last response from each founder since this one started
     * @param forgot true if the directory was wiped after an entry may have been acknowledged
     */
    private record Founder(Stage stage, boolean runs, List<Optional<Stage>> seen, boolean forgot) {

        private static final List<Optional<Stage>> NOTHING =
                List.of(Optional.empty(), Optional.empty(), Optional.empty());
        private static final Founder EMPTY = new Founder(Stage.FRESH, false, NOTHING, false);

        Founder started() {
            return new Founder(stage, true, NOTHING, forgot);
        }

        Founder crashed() {
            return new Founder(stage, false, NOTHING, forgot);
        }

        Founder emptied(boolean acknowledged) {
            return new Founder(Stage.FRESH, false, NOTHING, forgot || acknowledged);
        }

        Founder withoutPast() {
            return new Founder(stage, runs, seen, false);
        }

        Founder at(Stage now) {
            return new Founder(now, runs, now == Stage.HAS ? NOTHING : seen, forgot);
        }

        Founder saw(int other, @org.jspecify.annotations.Nullable Stage answer) {
            List<Optional<Stage>> now = new ArrayList<>(seen);
            now.set(other, Optional.ofNullable(answer));
            return new Founder(stage, runs, List.copyOf(now), forgot);
        }

        List<Optional<Stage>> othersSeen(int own) {
            List<Optional<Stage>> others = new ArrayList<>(seen);
            others.remove(own);
            return others;
        }
    }
}
