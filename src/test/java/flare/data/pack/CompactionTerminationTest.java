package flare.data.pack;

import static flare.data.pack.PackFixture.await;
import static flare.data.pack.PackFixture.bytes;
import static flare.data.pack.PackFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Seed;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compaction stops writing once the clients have stopped, also when many tombstones must be kept. */
class CompactionTerminationTest {

    private static final int HISTORIES = 60;
    private static final int STEPS = 300;
    /**
     * Far more changes than any history needs. The power is cut at this count, so that an endless loop fails the test.
     */
    private static final int MAX_DISK_CHANGES = 20_000;

    private static final int MAX_RUNS = 10;

    /** A pack of tombstones reaches its record limit long before its size limit. */
    @Test
    void doesNotRewritePacksOfTombstonesThatAreStillNeeded() {
        try (PackFixture packs = new PackFixture(1, new PackLimits(1 << 20, 16, 1L << 40))) {
            for (int i = 0; i < 160; i++) {
                packs.put(chunk(i), bytes(i, 100));
            }
            for (int i = 0; i < 160; i += 5) {
                packs.delete(chunk(i));
            }
            long before = packs.disk.changes();
            compactUntilIdle(packs, "one chunk in five deleted");
            assertThat(packs.disk.changes()).isEqualTo(before);
            assertThat(packs.packs.count()).isEqualTo(128);
        }
    }

    @Test
    void reclaimReturnsWhileClientsKeepOverwriting() {
        try (PackFixture packs = new PackFixture(1, new PackLimits(1 << 20, 2, 1L << 40))) {
            Runnable overwrite = () -> {
                for (int i = 0; i < 4; i++) {
                    packs.put(chunk(0), bytes(i, 1_000));
                }
            };
            overwrite.run();
            packs.afterDiscard = overwrite;
            packs.disk.cutPowerAfter(MAX_DISK_CHANGES);
            await(packs.packs.compactAll());
            assertThat(packs.latched.failure()).isEmpty();
        }
    }

    /** Only an unthrottled run frees a pack of which 60% is live. */
    @Test
    void reclaimDoesNotLeaveCompactionUnthrottled() {
        try (PackFixture packs = new PackFixture(1, new PackLimits(1 << 20, 10, 1L << 40))) {
            packs.tight = false;
            writeTenAndDeleteFour(packs, 0);
            await(packs.packs.compactAll());

            writeTenAndDeleteFour(packs, 10);
            long ended = packs.packs.deadBytes();
            packs.compact();
            assertThat(packs.packs.deadBytes()).isPositive().isEqualTo(ended);
            await(packs.packs.compactAll());
            assertThat(packs.packs.deadBytes()).isZero();
        }
    }

    private static void writeTenAndDeleteFour(PackFixture packs, int first) {
        for (int i = first; i < first + 10; i++) {
            packs.put(chunk(i), bytes(i, 1_000));
        }
        for (int i = first; i < first + 4; i++) {
            packs.delete(chunk(i));
        }
    }

    @Test
    void terminatesAfterAnyHistory() {
        for (long seed = Seed.VALUE; seed < Seed.VALUE + HISTORIES; seed++) {
            Random random = new Random(seed);
            PackLimits limits = new PackLimits(1 << (10 + random.nextInt(11)), 1 + random.nextInt(24), 1L << 40);
            String history = "seed " + seed + ", " + limits;
            try (PackFixture packs = new PackFixture(seed, limits)) {
                packs.tight = random.nextBoolean();
                Set<Integer> live = runHistory(packs, random);
                compactUntilIdle(packs, history);
                packs.stop();
                packs.rows.discard();
                packs.open();
                assertThat(Set.copyOf(packs.packs.page(Optional.empty(), STEPS)))
                        .as(history)
                        .isEqualTo(live.stream().map(PackFixture::chunk).collect(Collectors.toSet()));
            }
        }
    }

    /** Runs phases of writes and phases of deletes, so that some packs hold only tombstones. Returns the live chunks. */
    private static Set<Integer> runHistory(PackFixture packs, Random random) {
        Set<Integer> live = new HashSet<>();
        int maxLength = 1 << random.nextInt(11);
        boolean deleting = false;
        for (int step = 0; step < STEPS; step++) {
            deleting ^= random.nextInt(deleting ? 25 : 60) == 0;
            int number = random.nextInt(step + 1);
            int dice = random.nextInt(100);
            packs.disk.cutPowerAfter(MAX_DISK_CHANGES);
            if (dice == 0) {
                packs.restart();
            } else if (dice == 1) {
                await(random.nextBoolean() ? packs.packs.compact() : packs.packs.compactAll());
            } else if (deleting) {
                packs.delete(chunk(number));
                live.remove(number);
            } else {
                int written = dice < 20 ? number : step;
                packs.put(chunk(written), bytes(step, random.nextInt(maxLength)));
                live.add(written);
            }
        }
        return live;
    }

    private static void compactUntilIdle(PackFixture packs, String history) {
        packs.disk.cutPowerAfter(MAX_DISK_CHANGES);
        long before;
        int runs = 0;
        do {
            assertThat(++runs).as("compaction runs after %s", history).isLessThanOrEqualTo(MAX_RUNS);
            before = packs.disk.changes();
            packs.compact();
            assertThat(packs.latched.failure()).as(history).isEmpty();
        } while (packs.disk.changes() != before);
    }
}
