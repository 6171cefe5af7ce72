package flare.object.crypto;

import flare.config.EncryptionSettings;
import flare.util.io.DiskCopies;
import flare.util.io.DiskSet;
import flare.util.io.DiskSet.Disk;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Measures the running time for which keys have had too few shares. The disks record that time, so a restart does not
 * reset it, and neither downtime nor a wrong clock adds to it. Not thread-safe.
 */
final class ShareWait {

    static final String FILE = EncryptionSettings.SHARE_FILE + "-wait";

    /** The fingerprint of a key and its waiting time in milliseconds. */
    private static final Pattern LINE = Pattern.compile("(?m)^(\\S+) (\\d{1,12})$");

    /** Together, these two limit the waiting time that a restart loses. */
    private static final int MIN_SAVES_PER_PERIOD = 10;

    private static final Duration MAX_SAVE_INTERVAL = Duration.ofSeconds(5);

    private final DiskCopies files;
    private final Map<String, Long> sinceNanos = new HashMap<>();

    ShareWait(DiskSet disks) {
        this.files = new DiskCopies(disks, FILE);
    }

    /** Counts the time for these fingerprints, forgets all others, and returns those still within the grace period. */
    Set<String> update(Set<String> insufficient) {
        Map<Disk, Optional<DiskCopies.Content>> found = files.read().files();
        Map<String, Long> savedMillis = new HashMap<>();
        found.values().stream()
                .flatMap(Optional::stream)
                .flatMap(file -> LINE.matcher(new String(file.bytes(), StandardCharsets.US_ASCII))
                        .results())
                .forEach(line -> savedMillis.merge(line.group(1), Long.parseLong(line.group(2)), Math::max));
        long nowNanos = System.nanoTime();
        long graceMillis = files.disks().gracePeriod().toMillis();
        long stepMillis = Math.min(graceMillis / MIN_SAVES_PER_PERIOD, MAX_SAVE_INTERVAL.toMillis());
        sinceNanos.keySet().retainAll(insufficient);
        boolean outdated = !insufficient.containsAll(savedMillis.keySet());
        Map<String, Long> waitedMillis = new HashMap<>();
        Set<String> waiting = new HashSet<>();
        for (String key : insufficient) {
            long saved = savedMillis.getOrDefault(key, 0L);
            long since = sinceNanos.computeIfAbsent(key, first -> nowNanos - TimeUnit.MILLISECONDS.toNanos(saved));
            long waited = TimeUnit.NANOSECONDS.toMillis(nowNanos - since);
            waitedMillis.put(key, waited);
            outdated |= waited - saved > stepMillis;
            if (waited < graceMillis) {
                waiting.add(key);
            }
        }
        if (outdated) {
            save(waitedMillis, List.copyOf(found.keySet()));
        }
        return waiting;
    }

    /** A failure needs no handling here: {@link DiskCopies} reports the disk, and the next update tries again. */
    private void save(Map<String, Long> waitedMillis, List<Disk> disks) {
        byte[] text = waitedMillis.entrySet().stream()
                .map(key -> key.getKey() + " " + key.getValue() + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
        if (waitedMillis.isEmpty()) {
            files.delete(disks);
        } else {
            files.write(disks.stream().collect(Collectors.toMap(disk -> disk, disk -> text)));
        }
    }
}
