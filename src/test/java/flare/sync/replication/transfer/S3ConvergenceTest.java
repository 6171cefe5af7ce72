package flare.sync.replication.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the invariants of {@link S3Decision} on random histories. {@link ModelLink} checks the first one. */
@Tag("slow")
class S3ConvergenceTest {

    private static final int SEEDS = Integer.getInteger("seeds", Rounds.of(50, 200));
    private static final int MAX_STEPS = 40;
    private static final int MAX_ROUNDS = 500;

    enum Topology {
        ONE_WAY(1, "01"),
        CHAIN(1, "01 12"),
        FAN_IN(2, "02 12"),
        TWO_WAY(2, "01 10"),
        RING(4, "01 12 23 30");

        /** Clients write to the first buckets. */
        final int writers;
        /** The source and the destination of each link. */
        final String links;

        Topology(int writers, String links) {
            this.writers = writers;
            this.links = links;
        }

        boolean isCycle() {
            return this == TWO_WAY || this == RING;
        }
    }

    /** Each workload includes the previous ones. */
    enum Workload {
        UPLOADS,
        DELETES,
        ROLLBACKS,
        OVERWRITES
    }

    static Stream<Arguments> cases() {
        return Stream.of(Topology.values())
                .flatMap(topology -> Stream.of(Workload.values()).map(workload -> Arguments.of(topology, workload)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void keepsItsInvariants(Topology topology, Workload workload) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Simulation simulation = new Simulation(topology, workload, seed);
            try {
                simulation.run();
            } catch (AssertionError e) {
                throw new AssertionError("Seed " + seed + ": " + simulation.trace, e);
            }
        }
    }

    private static final class Simulation {
        final List<String> trace = new ArrayList<>();

        private final Topology topology;
        private final Workload workload;
        private final SplittableRandom random;
        private final List<ModelBucket> buckets;
        private final List<ModelLink> links;
        private long nowMillis;
        private String lastWrite = ModelBucket.DELETED;

        Simulation(Topology topology, Workload workload, int seed) {
            this.topology = topology;
            this.workload = workload;
            random = new SplittableRandom(seed);
            buckets = IntStream.range(0, 4)
                    .mapToObj(site -> new ModelBucket(site, this::tick))
                    .toList();
            links = Stream.of(topology.links.split(" "))
                    .map(ends -> new ModelLink(buckets.get(ends.charAt(0) - '0'), buckets.get(ends.charAt(1) - '0')))
                    .toList();
            links.forEach(link -> link.overwrites = workload == Workload.OVERWRITES);
        }

        void run() {
            boolean stampsMarkers = random.nextBoolean();
            links.forEach(link -> link.stampsMarkers = stampsMarkers);
            // Without stamps, a bucket detects a cycle only after it has received a copy from its destination.
            boolean protectsUploads = stampsMarkers || workload == Workload.UPLOADS || !topology.isCycle();
            if (workload == Workload.DELETES && topology.isCycle() && random.nextBoolean()) {
                exchangeUploads();
                protectsUploads = true;
            }
            for (int steps = random.nextInt(MAX_STEPS); steps >= 0; steps--) {
                if (random.nextInt(3) == 0) {
                    write(random.nextInt(topology.writers));
                } else {
                    replicate(random.nextInt(links.size()));
                }
            }
            drain();
            if (topology.writers > 1 && workload.compareTo(Workload.ROLLBACKS) >= 0) {
                // Only a scan notices that a client has deleted a copy at the destination.
                links.forEach(ModelLink::scan);
                drain();
            }
            if (topology.writers == 1) {
                assertThat(hasFailures()).as("failures with a single writer").isFalse();
            }
            if (topology != Topology.FAN_IN) {
                assertThat(agrees() || hasFailures())
                        .as("agreement or a failure")
                        .isTrue();
            }
            if (protectsUploads
                    && workload.compareTo(Workload.DELETES) <= 0
                    && !lastWrite.equals(ModelBucket.DELETED)
                    && !hasFailures()) {
                assertThat(links)
                        .as("the last upload")
                        .allMatch(link -> link.destination.read().equals(lastWrite));
            }
            checkRemedy();
            if (topology == Topology.FAN_IN && workload != Workload.OVERWRITES) {
                links.get(1).scan();
                assertThat(hasFailures())
                        .as("a conflict at the other site")
                        .isEqualTo(buckets.get(1).current().isPresent());
            }
        }

        private void exchangeUploads() {
            for (int site = 0; site < topology.writers; site++) {
                trace.add("put " + site);
                buckets.get(site).put(Long.toString(tick()));
                drain();
            }
        }

        /** Checks that one more upload resolves its bucket's conflicts, as the error message promises. */
        private void checkRemedy() {
            nowMillis += 1000;
            buckets.get(0).put("remedy");
            drain();
            assertThat(links)
                    .as("the remedy")
                    .allMatch(link -> link.destination.read().equals("remedy"));
            assertThat(links.get(0).failed).as("failures after the remedy").isEmpty();
        }

        private void write(int site) {
            int choice = random.nextInt(4);
            if (choice == 0 && workload.compareTo(Workload.ROLLBACKS) >= 0) {
                trace.add("roll back " + site);
                buckets.get(site).rollBack();
            } else {
                boolean deletes = choice == 1 && workload != Workload.UPLOADS;
                trace.add((deletes ? "delete " : "put ") + site);
                lastWrite = deletes ? ModelBucket.DELETED : Long.toString(tick());
                buckets.get(site).put(lastWrite);
            }
        }

        private void replicate(int index) {
            ModelLink link = links.get(index);
            switch (random.nextInt(10)) {
                case 0 -> step("scan", link, link::scan);
                case 1 -> step("retry", link, link::retry);
                case 2 -> step("rewind", link, () -> link.rewind(3));
                default -> step("send", link, link::sendNext);
            }
        }

        private void step(String name, ModelLink link, Runnable action) {
            trace.add(name + " " + links.indexOf(link));
            String before = link.destination.read();
            action.run();
            String after = link.destination.read();
            if (workload == Workload.UPLOADS && !before.equals(after) && !before.isEmpty() && !after.equals("remedy")) {
                assertThat(Long.parseLong(after)).as("the time of the upload").isGreaterThan(Long.parseLong(before));
            }
        }

        private void drain() {
            trace.add("drain");
            int rounds = 0;
            do {
                assertThat(rounds++).as("rounds until sending ends").isLessThan(MAX_ROUNDS);
                links.stream().filter(ModelLink::hasBacklog).forEach(link -> step("send", link, link::sendNext));
                links.forEach(ModelLink::retry);
            } while (links.stream().anyMatch(ModelLink::hasBacklog));
        }

        private boolean agrees() {
            return links.stream().allMatch(link -> link.source.read().equals(link.destination.read()));
        }

        private boolean hasFailures() {
            return links.stream().anyMatch(link -> !link.failed.isEmpty());
        }

        private long tick() {
            nowMillis += random.nextInt(1, 700);
            return nowMillis;
        }
    }
}
