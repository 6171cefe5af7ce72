package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.harness.SignedStore.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * Writers whose order can be checked in a copy of the store. Each writes to two versioned buckets and then overwrites its
 * key in an unversioned one, in turn and one request at a time. A copy of one instant has a prefix of each writer's writes.
 */
final class OrderedWrites extends Load {

    static final List<String> BUCKETS = List.of("left", "right", "overwritten");

    private static final int UNVERSIONED = 2;
    private static final int WRITERS = 2;
    private static final int WRITES_PER_KEY = 12;

    /** Inline, packed and erasure-coded sizes. Their number is prime, so that each bucket gets all of them. */
    private static final List<Integer> SIZES = List.of(100, 6_000, 3_000, 20_000, 200, 9_000, 270_000);

    /** The number of writes that each writer has finished. The next one may be in flight. */
    record Position(List<Integer> finished) {}

    private final SignedStore store;

    /** For each writer and write, true if it was acknowledged, and false if its outcome is unknown. */
    private final List<List<Boolean>> outcomes = new ArrayList<>();

    private final List<Exception> failures = new CopyOnWriteArrayList<>();

    OrderedWrites(SignedStore store) {
        this.store = store;
        BUCKETS.subList(0, UNVERSIONED).forEach(store::createVersioned);
        store.send("PUT", "/" + BUCKETS.get(UNVERSIONED), "");
        pace(Duration.ofMillis(100));
        for (int i = 0; i < WRITERS; i++) {
            int writer = i;
            List<Boolean> own = new CopyOnWriteArrayList<>();
            outcomes.add(own);
            begin("writer-" + writer, () -> {
                while (!isStopped()) {
                    own.add(write(writer, own.size()));
                    pauseIfThrottled(Duration.ofMinutes(5));
                }
            });
        }
    }

    private boolean write(int writer, int number) {
        int bucket = number % BUCKETS.size();
        String target =
                "/" + BUCKETS.get(bucket) + "/" + writer + (bucket == UNVERSIONED ? "" : "-" + number / WRITES_PER_KEY);
        String body = GoldenServer.text(writer + "-" + number, size(number));
        try {
            int status = store.attempt(GoldenServer.ROOT, "PUT", target, body, Map.of())
                    .statusCode();
            if (status != 200) {
                throw new IllegalStateException("PUT " + target + ": status " + status);
            }
            return true;
        } catch (IOException e) {
            return false;
        } catch (Exception e) {
            failures.add(e);
            return false;
        }
    }

    private static int size(int number) {
        return SIZES.get(number % SIZES.size());
    }

    Position position() {
        return new Position(outcomes.stream().map(List::size).toList());
    }

    long acknowledged() {
        return outcomes.stream().flatMap(List::stream).filter(done -> done).count();
    }

    void awaitMore(int writes) {
        long wanted = acknowledged() + writes;
        await("acknowledged writes").atMost(Duration.ofMinutes(2)).until(() -> acknowledged() >= wanted);
    }

    /** Asserts that the versions are those of one instant between the two positions. */
    void assertInstant(Map<String, Version> versions, Position earliest, Position latest) {
        assertThat(failures).isEmpty();
        Map<String, Integer> lengths = new HashMap<>();
        versions.forEach((target, version) -> {
            assertThat(version.name()).as("the content of %s", target).isNotEmpty();
            lengths.put(version.name(), version.length());
        });
        for (int writer = 0; writer < WRITERS; writer++) {
            String prefix = writer + "-";
            List<Boolean> own = outcomes.get(writer);
            List<Integer> found = IntStream.range(0, own.size())
                    .filter(number -> lengths.getOrDefault(prefix + number, -1) == size(number))
                    .boxed()
                    .toList();
            assertThat(found.getLast())
                    .as("the last write of writer %d", writer)
                    .isLessThanOrEqualTo(latest.finished.get(writer));
            List<Integer> required = IntStream.range(0, Math.max(found.getLast() + 1, earliest.finished.get(writer)))
                    .filter(own::get)
                    .boxed()
                    .toList();
            assertThat(required)
                    .as("acknowledged writes of writer %d that are missing", writer)
                    .filteredOn(number -> !found.contains(number) && !isOverwritten(number, found, own))
                    .isEmpty();
        }
    }

    /** A write with an unknown outcome may also have taken effect after later ones. */
    private static boolean isOverwritten(int number, List<Integer> found, List<Boolean> acknowledged) {
        return isUnversioned(number)
                && found.stream()
                        .anyMatch(other -> isUnversioned(other) && (other > number || !acknowledged.get(other)));
    }

    private static boolean isUnversioned(int number) {
        return number % BUCKETS.size() == UNVERSIONED;
    }

    static boolean isVersioned(String target) {
        return !target.startsWith("/" + BUCKETS.get(UNVERSIONED) + "/");
    }
}
