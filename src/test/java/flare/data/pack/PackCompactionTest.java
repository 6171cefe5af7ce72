package flare.data.pack;

import static flare.data.pack.PackFixture.bytes;
import static flare.data.pack.PackFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNodeException;
import flare.testing.Rounds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PackCompactionTest {

    private static final int CHUNKS = 12;
    private static final PackLimits SMALL = new PackLimits(20_000, 8, 1L << 40);

    /** The expected contents: the seed of each live chunk's data. */
    private final Map<Integer, Integer> model = new HashMap<>();

    private static int length(int seed) {
        return 500 + seed % 7 * 900;
    }

    private void put(PackFixture packs, int number, int seed) {
        packs.put(chunk(number), bytes(seed, length(seed)));
        model.put(number, seed);
    }

    private void delete(PackFixture packs, int number) {
        packs.delete(chunk(number));
        model.remove(number);
    }

    /** Writes at least three packs with live, replaced and deleted copies. */
    private void fill(PackFixture packs) {
        model.clear();
        for (int i = 0; i < CHUNKS; i++) {
            put(packs, i, i);
        }
        for (int i = 0; i < CHUNKS; i += 2) {
            put(packs, i, 100 + i);
        }
        for (int i = 0; i < CHUNKS; i += 3) {
            delete(packs, i);
        }
    }

    private void compare(PackFixture packs, String when) {
        for (int i = 0; i < CHUNKS; i++) {
            Optional<byte[]> expected = Optional.ofNullable(model.get(i)).map(seed -> bytes(seed, length(seed)));
            Optional<byte[]> found = packs.get(chunk(i));
            assertThat(found.isPresent()).as("%s: chunk %d", when, i).isEqualTo(expected.isPresent());
            found.ifPresent(copy -> assertThat(copy).isEqualTo(expected.orElseThrow()));
        }
        assertThat(packs.packs.count()).as(when).isEqualTo(model.size());
        assertThat(packs.packs.page(Optional.empty(), 100))
                .hasSize(model.size())
                .isSorted();
    }

    @Test
    void freesDeadCopiesAndKeepsLiveOnes() {
        try (PackFixture packs = new PackFixture(1, SMALL)) {
            fill(packs);
            packs.restart();
            long before = packs.packs.deadBytes();
            packs.compact();
            compare(packs, "after compaction");
            assertThat(packs.packs.deadBytes()).isLessThan(before / 2);
            packs.restart();
            compare(packs, "after another start");
        }
    }

    @Test
    void aPowerCutAtAnyStepLeavesEachCopyOnce() {
        boolean through = false;
        for (int step = 0; !through; step++) {
            try (PackFixture packs = new PackFixture(step, SMALL)) {
                through = compactWithPowerCut(packs, step);
                compare(packs, "power cut at step " + step);
                packs.compact();
                compare(packs, "compacted after step " + step);
                packs.restart();
                compare(packs, "started again after step " + step);
            }
        }
    }

    /** An interrupted compaction leaves two copies on the disk, and the delete names only the new one. */
    @Test
    void aMovedCopyStaysDeletedWhenTheIndexIsRebuilt() {
        boolean through = false;
        for (int step = 0; !through; step++) {
            try (PackFixture packs = new PackFixture(step, SMALL)) {
                through = compactWithPowerCut(packs, step);
                List.copyOf(model.keySet()).forEach(number -> delete(packs, number));
                packs.stop();
                packs.rows.discard();
                packs.open();

                compare(packs, "power cut at step " + step);
            }
        }
    }

    /** Fills, compacts and reopens the packs. Returns true if the compaction finished before the power cut. */
    private boolean compactWithPowerCut(PackFixture packs, int step) {
        fill(packs);
        packs.restart();
        long changes = packs.disk.changes();
        packs.disk.cutPowerAfter(step);
        packs.compact();
        boolean finished = packs.disk.changes() - changes < step;
        packs.stop();
        packs.disk.crashAtRandom();
        packs.open();
        return finished;
    }

    /** Deletes may be undone in this case, because an extra copy only costs space while a missing one loses data. */
    @Test
    void anIndexThatHasLostRowsLosesNoCopy() {
        for (int seed = 0; seed < 60; seed++) {
            try (PackFixture packs = new PackFixture(seed, SMALL)) {
                fill(packs);
                packs.rows.loseRows(0.4);
                packs.restart();
                packs.rows.loseRows(0);
                packs.compact();
                packs.stop();
                packs.rows.discard();
                packs.open();
                model.forEach((number, copy) -> assertThat(packs.get(chunk(number)))
                        .as("chunk %d", number)
                        .hasValueSatisfying(found -> assertThat(found).isEqualTo(bytes(copy, length(copy)))));
            }
        }
    }

    @Test
    void survivesRandomHistoriesWithPowerCutsAndIndexRollbacks() {
        for (int seed = 0; seed < Integer.getInteger("packs.histories", Rounds.of(20, 60)); seed++) {
            try (PackFixture packs = new PackFixture(seed, SMALL)) {
                Random random = new Random(seed);
                model.clear();
                for (int step = 0; step < 60; step++) {
                    step(packs, random, step);
                    if (step % 10 == 0) {
                        compare(packs, "seed " + seed + ", step " + step);
                    }
                }
                packs.restart();
                compare(packs, "end of seed " + seed);
            }
        }
    }

    private void step(PackFixture packs, Random random, int step) {
        int number = random.nextInt(CHUNKS);
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3, 4 -> put(packs, number, step);
            case 5, 6, 7 -> delete(packs, number);
            case 8, 9 -> packs.compact();
            case 10 -> packs.restart();
            default -> {
                cutPower(packs, random, number, step);
            }
        }
    }

    private void cutPower(PackFixture packs, Random random, int number, int seed) {
        Integer before = model.get(number);
        packs.disk.cutPowerAfter(random.nextInt(12));
        CompletableFuture<?> compaction = packs.packs.compact().toCompletableFuture();
        boolean done = true;
        try {
            packs.put(chunk(number), bytes(seed, length(seed)));
        } catch (DataNodeException e) {
            done = false;
        }
        compaction.join();
        packs.stop();
        packs.disk.crashAtRandom();
        packs.open();
        Optional<byte[]> found = packs.get(chunk(number));
        boolean isNew = found.isPresent() && java.util.Arrays.equals(found.get(), bytes(seed, length(seed)));
        boolean isOld = before == null
                ? found.isEmpty()
                : found.isPresent() && java.util.Arrays.equals(found.get(), bytes(before, length(before)));
        assertThat(isNew || (!done && isOld))
                .as("chunk %d after a power cut", number)
                .isTrue();
        if (isNew) {
            model.put(number, seed);
        }
    }

    /** A reader that has looked up a location finds the copy even if compaction moves it meanwhile. */
    @Test
    void readsContinueWhilePacksAreReplaced() {
        try (PackFixture packs = new PackFixture(1, SMALL)) {
            fill(packs);
            AtomicBoolean over = new AtomicBoolean();
            List<CompletableFuture<Integer>> readers = new ArrayList<>();
            Map<Integer, Integer> expected = Map.copyOf(model);
            for (int i = 0; i < 2; i++) {
                readers.add(CompletableFuture.supplyAsync(() -> {
                    int reads = 0;
                    while (!over.get() || reads == 0) {
                        expected.forEach((number, seed) -> assertThat(packs.get(chunk(number)))
                                .hasValueSatisfying(copy -> assertThat(copy).hasSize(length(seed))));
                        reads++;
                    }
                    return reads;
                }));
            }
            for (int round = 0; round < 40; round++) {
                for (int i = 20; i < 30; i++) {
                    packs.put(chunk(i), bytes(i, 900));
                }
                packs.compact();
            }
            over.set(true);
            assertThat(readers).allSatisfy(reader -> assertThat(reader.join()).isPositive());
        }
    }

    @Test
    void spaceStaysBoundedWhileOverwritingNeverPauses() throws Exception {
        try (PackFixture packs = new PackFixture(1, SMALL)) {
            long worst = 0;
            for (int round = 0; round < 60; round++) {
                for (int i = 0; i < 40; i++) {
                    packs.put(chunk(i), bytes(i, 2_000));
                }
                packs.compact();
                long used = 0;
                for (String name : packs.names()) {
                    used += packs.disk.size(PackFixture.PACKS.resolve(name));
                }
                worst = Math.max(worst, used);
            }
            assertThat(worst).isLessThan((long) (2.2 * 40 * PackFile.copyBytes(2_000)));
        }
    }

    /** A tombstone is kept exactly as long as the pack that it refers to, in any compaction order. */
    @Test
    void freesTombstonePacksAfterTheirTargetsAreRemoved() {
        try (PackFixture packs = new PackFixture(1, SMALL)) {
            for (int i = 0; i < 100; i++) {
                packs.put(chunk(i), bytes(i, 2_000));
            }
            for (int i = 0; i < 100; i++) {
                packs.delete(chunk(i));
            }
            packs.restart();
            packs.compact();
            packs.restart();
            packs.compact();
            assertThat(packs.names()).hasSizeLessThan(4);
            packs.stop();
            packs.rows.discard();
            packs.open();
            assertThat(packs.packs.page(Optional.empty(), 10)).isEmpty();
        }
    }
}
