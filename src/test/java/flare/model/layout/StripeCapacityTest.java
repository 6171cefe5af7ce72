package flare.model.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.layout.StripeCapacity.Disk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StripeCapacityTest {

    private static final long TB = 1_000_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        "1, 3, DISK, 2+1, 67", "3, 1, ZONE, 2+1, 67", "1, 4, DISK, 2+2, 50", "4, 1, ZONE, 2+2, 50",
        "1, 5, DISK, 3+2, 60", "1, 6, DISK, 4+2, 67", "1, 8, DISK, 6+2, 75", "1, 10, DISK, 8+2, 80",
        "1, 60, DISK, 8+2, 80", "3, 2, ZONE, 4+2, 67", "3, 4, ZONE, 4+2, 67", "4, 2, ZONE, 6+2, 75",
        "4, 4, ZONE, 6+2, 75", "5, 2, ZONE, 8+2, 80", "3, 4, DISK, 8+2, 80"
    })
    void choosesTheSchemeForEqualDisks(int machines, int disksEach, FailureDomain domain, String scheme, long percent) {
        List<Disk> disks = IntStream.range(0, machines * disksEach)
                .mapToObj(disk -> new Disk("machine-" + disk % machines, 8 * TB))
                .toList();
        Coding best = StripeCapacity.bestScheme(disks, domain).orElseThrow();
        long usable =
                StripeCapacity.usableBytes(disks, best, domain == FailureDomain.ZONE ? best.parity() : best.width());
        assertThat(best).hasToString(scheme);
        assertThat(Math.round(100.0 * usable / (disks.size() * 8L * TB))).isEqualTo(percent);
    }

    @Test
    void usesUnequalDisksAndPrefersTheNarrowerSchemeOnATie() {
        List<Disk> disks = oneMachine(4, 4, 8, 8, 8, 8, 16, 16);
        assertThat(StripeCapacity.usableBytes(disks, new Coding(3, 2), 5)).isEqualTo(40 * TB);
        assertThat(StripeCapacity.usableBytes(disks, new Coding(4, 2), 6)).isEqualTo(40 * TB);
        assertThat(StripeCapacity.bestScheme(disks, FailureDomain.DISK)).contains(new Coding(3, 2));
    }

    @Test
    void findsNoSchemeWithTooFewDisksOrZones() {
        assertThat(StripeCapacity.bestScheme(List.of(), FailureDomain.DISK)).isEmpty();
        assertThat(StripeCapacity.bestScheme(oneMachine(8, 8), FailureDomain.DISK))
                .isEmpty();
        assertThat(StripeCapacity.bestScheme(oneMachine(8, 8, 8, 8, 8, 8), FailureDomain.ZONE))
                .isEmpty();
    }

    @Test
    void rejectsANegativeSize() {
        assertThatThrownBy(() -> new Disk("rack", -1)).hasMessageContaining("negative size: -1");
    }

    @Test
    void matchesTheDefiningInequality() {
        for (int seed = 0; seed < 5_000; seed++) {
            Random random = new Random(seed);
            int zones = 1 + random.nextInt(6);
            List<Disk> disks = IntStream.range(0, random.nextInt(20))
                    .mapToObj(disk -> new Disk("zone-" + random.nextInt(zones), random.nextInt(9) * TB))
                    .toList();
            Coding coding = new Coding(2 + random.nextInt(7), 1 + random.nextInt(4));
            int zoneLimit = random.nextBoolean() ? coding.parity() : coding.width();
            long shardBytes = StripeCapacity.usableBytes(disks, coding, zoneLimit) / coding.data();
            assertThat(fits(disks, coding, zoneLimit, shardBytes))
                    .as("seed %d", seed)
                    .isTrue();
            assertThat(fits(disks, coding, zoneLimit, shardBytes + 1))
                    .as("seed %d", seed)
                    .isFalse();
        }
    }

    private static boolean fits(List<Disk> disks, Coding coding, int zoneLimit, long shardBytes) {
        Map<String, Long> perZone = new HashMap<>();
        disks.forEach(disk -> perZone.merge(disk.zone(), Math.min(disk.bytes(), shardBytes), Long::sum));
        long available = perZone.values().stream()
                .mapToLong(bytes -> Math.min(bytes, zoneLimit * shardBytes))
                .sum();
        return available >= coding.width() * shardBytes;
    }

    private static List<Disk> oneMachine(long... terabytes) {
        return LongStream.of(terabytes)
                .mapToObj(size -> new Disk("", size * TB))
                .toList();
    }
}
