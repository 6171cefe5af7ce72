package flare.object.crypto;

import flare.util.io.DiskCopies;
import flare.util.io.DiskSet.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The key shares on the disks, as they were read. A disk holds at most one share of each key. */
final class DiskShares {

    private final DiskCopies files;
    private final Map<Disk, List<KeyShare>> shares = new LinkedHashMap<>();
    private final Map<Disk, String> failures = new LinkedHashMap<>();
    private final Map<String, SecretKey256> keys;

    private DiskShares(DiskCopies files) {
        this.files = files;
        DiskCopies.Copies read = files.read();
        failures.putAll(read.failures());
        read.files().forEach((disk, file) -> shares.put(disk, parse(file)));
        List<KeyShare> all = new ArrayList<>();
        shares.values().forEach(all::addAll);
        keys = KeyShare.combine(all);
        if (all.stream().anyMatch(share -> !keys.containsKey(share.fingerprint()))) {
            files.readFailed().values().forEach(file -> all.addAll(parse(file)));
            keys.putAll(KeyShare.combine(all));
        }
    }

    static DiskShares read(DiskCopies files) {
        return new DiskShares(files);
    }

    private static List<KeyShare> parse(Optional<DiskCopies.Content> file) {
        return file.map(content -> KeyShare.parse(content.bytes())).orElse(List.of());
    }

    /** Returns the keys that the shares give, by fingerprint. */
    Map<String, SecretKey256> keys() {
        return keys;
    }

    Map<Disk, String> failures() {
        return failures;
    }

    List<String> fingerprintsOn(Disk disk) {
        return shares.getOrDefault(disk, List.of()).stream()
                .map(KeyShare::fingerprint)
                .toList();
    }

    boolean contains(String fingerprint) {
        return shares.keySet().stream().anyMatch(disk -> fingerprintsOn(disk).contains(fingerprint));
    }

    List<Disk> holders() {
        return shares.keySet().stream()
                .filter(disk -> !fingerprintsOn(disk).isEmpty())
                .toList();
    }

    List<Path> paths() {
        return holders().stream().map(files::path).toList();
    }

    /** Gives each disk its own intact share of each key, and returns what the disks hold afterward. */
    DiskShares complete(Collection<SecretKey256> wanted) {
        Map<Disk, List<KeyShare>> changed = new LinkedHashMap<>();
        for (SecretKey256 key : wanted) {
            Map<Disk, Integer> intact = intactNumbers(key);
            Set<Integer> taken = new HashSet<>(intact.values());
            shares.forEach((disk, before) -> {
                if (!intact.containsKey(disk)) {
                    takeNumber(disk, taken).ifPresent(number -> {
                        List<KeyShare> after = changed.computeIfAbsent(disk, absent -> new ArrayList<>(before));
                        after.removeIf(share -> share.fingerprint().equals(key.fingerprint()));
                        after.add(KeyShare.of(key, number));
                    });
                }
            });
        }
        if (changed.isEmpty()) {
            return this;
        }
        Map<Disk, byte[]> contents = new LinkedHashMap<>();
        changed.forEach((disk, after) -> contents.put(disk, KeyShare.format(after)));
        Map<Disk, String> failed = files.write(contents);
        DiskShares after = read(files);
        after.failures.putAll(failed);
        // A write that failed may be visible without being durable.
        after.shares.keySet().removeAll(failed.keySet());
        return after;
    }

    /** Prefers the disk's position, so that a replacement gets the old disk's share and no absent disk's. */
    private static Optional<Integer> takeNumber(Disk disk, Set<Integer> taken) {
        Optional<Integer> free = IntStream.concat(
                        IntStream.of(disk.index() + 1), IntStream.iterate(KeyShare.MAX_NUMBER, n -> n > 0, n -> n - 1))
                .filter(number -> number <= KeyShare.MAX_NUMBER && !taken.contains(number))
                .boxed()
                .findFirst();
        free.ifPresent(taken::add);
        return free;
    }

    /** Returns the number of each disk's share, except for damaged shares and duplicates. */
    private Map<Disk, Integer> intactNumbers(SecretKey256 key) {
        String fingerprint = key.fingerprint();
        Map<Disk, Integer> numbers = new HashMap<>();
        shares.forEach((disk, onDisk) -> onDisk.stream()
                .filter(share -> share.fingerprint().equals(fingerprint) && !numbers.containsValue(share.number()))
                .filter(share -> share.equals(KeyShare.of(key, share.number())))
                .findFirst()
                .ifPresent(share -> numbers.put(disk, share.number())));
        return numbers;
    }

    /**
     * Returns, for each key that the shares give, the lowest number of disk failures that leaves too few shares.
     * Directories on one volume may fail separately or together. Metadata SSDs do not count, because the data survives
     * their loss in addition to that of other disks.
     */
    Map<String, Integer> losses() {
        Map<String, Integer> losses = new LinkedHashMap<>();
        keys.forEach((fingerprint, key) -> {
            List<Disk> holders = intactNumbers(key).keySet().stream()
                    .filter(disk -> !disk.metadataOnly())
                    .toList();
            Collection<Long> perVolume = holders.stream()
                    .collect(Collectors.groupingBy(Disk::volume, Collectors.counting()))
                    .values();
            boolean anyVolumeSuffices = !perVolume.isEmpty() && Collections.min(perVolume) >= KeyShare.NEEDED;
            losses.put(fingerprint, Math.max(0, (anyVolumeSuffices ? holders.size() : perVolume.size()) - 1));
        });
        return losses;
    }
}
