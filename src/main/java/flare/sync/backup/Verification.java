package flare.sync.backup;

import flare.metadata.backup.BackupException;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.BundleReader;
import flare.sync.backup.files.Item;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads and authenticates every file that the backups at a destination need. A shared file is read once. */
public final class Verification {

    private static final int PIECE_BYTES = 256 * 1024;

    /**
     * @param intact the numbers of the backups that can be restored completely
     * @param damaged the numbers of the others
     * @param problems a line for each damaged or missing file, including those that no restore needs
     * @param needsStaticKey true if encrypted objects need a key that is not in the backups
     */
    public record Report(
            List<Long> intact, List<Long> damaged, long bytes, List<String> problems, boolean needsStaticKey) {}

    private final Repository repository;
    private final BackupKey key;
    private final Meter meter;
    private final Map<Name, String> damagedBundles = new ConcurrentHashMap<>();
    private final Set<String> problems = new ConcurrentSkipListSet<>();

    public Verification(Repository repository, BackupKey key, Meter meter) {
        this.repository = repository;
        this.key = key;
        this.meter = meter;
    }

    /** Verifies the backup with the number, or all backups. A backup that is pruned meanwhile is left out. */
    public Report run(Optional<Long> number) throws IOException {
        List<Name> names = repository.backups().stream()
                .filter(name -> number.orElse(name.number()) == name.number())
                .toList();
        if (names.isEmpty()) {
            repository.select(number);
        }
        Set<Bundle> bundles = new HashSet<>();
        for (Name name : names) {
            Optional<Manifest> backup = read(name, new ArrayList<>());
            if (backup.isPresent()) {
                backup.get().requireKey(key);
                bundles.addAll(backup.get().bundles().keySet());
            }
        }
        meter.restart(bundles.stream().mapToLong(Bundle::bytes).sum());
        Map<Name, String> damagedIndexes = readAll(bundles);
        checkMarker();
        List<Long> intact = new ArrayList<>();
        List<Long> damaged = new ArrayList<>();
        boolean needsStaticKey = false;
        long expected = Long.MAX_VALUE;
        for (Name name : repository.backups().stream().filter(names::contains).toList()) {
            if (name.number() > expected) {
                problems.add("the file of backup " + expected + " in backups/ is missing");
            }
            expected = name.number() + 1;
            List<String> found = new ArrayList<>();
            Optional<Manifest> backup = read(name, found);
            for (Bundle bundle : backup.map(Manifest::bundles).orElse(Map.of()).keySet()) {
                Optional.ofNullable(damagedBundles.get(bundle.name())).ifPresent(found::add);
                Optional.ofNullable(damagedIndexes.get(bundle.index())).ifPresent(problems::add);
            }
            needsStaticKey |=
                    backup.filter(known -> known.info().needsStaticKey()).isPresent();
            problems.addAll(found);
            (found.isEmpty() ? intact : damaged).add(name.number());
        }
        return new Report(intact, damaged, meter.doneBytes(), List.copyOf(problems), needsStaticKey);
    }

    private Optional<Manifest> read(Name name, List<String> found) throws IOException {
        try {
            return Optional.of(repository.manifest(name));
        } catch (BackupException e) {
            found.add(e.getMessage());
            return Optional.empty();
        }
    }

    private void checkMarker() throws IOException {
        try {
            if (repository.owner().isEmpty()) {
                problems.add("flare-backup is missing");
            }
        } catch (BackupException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the problems of the indexes. */
    private Map<Name, String> readAll(Set<Bundle> bundles) throws IOException {
        Map<Name, String> damagedIndexes = new ConcurrentHashMap<>();
        Map<Name, List<Bundle>> byIndex = bundles.stream().collect(Collectors.groupingBy(Bundle::index));
        try (Transfers transfers = new Transfers()) {
            for (Map.Entry<Name, List<Bundle>> group : byIndex.entrySet()) {
                Map<Bundle, List<Item>> index = new HashMap<>();
                try {
                    if (group.getValue().getFirst().kind() != Bundle.Kind.ROOT) {
                        index.putAll(repository.index(group.getKey()));
                    }
                } catch (BackupException e) {
                    damagedIndexes.put(group.getKey(), String.valueOf(e.getMessage()));
                }
                for (Bundle bundle : group.getValue()) {
                    transfers.submit(() -> read(bundle, index.get(bundle)));
                }
            }
            transfers.await();
        }
        return damagedIndexes;
    }

    private void read(Bundle bundle, @Nullable List<Item> listed) throws IOException {
        List<Item> items = new ArrayList<>();
        try (BundleReader reader = new BundleReader(repository, key, bundle)) {
            for (long offset = 0; offset < bundle.bytes(); ) {
                items.add(reader.item(offset));
                long end = offset + items.getLast().bundleBytes();
                for (; offset < end; offset = Math.min(end, offset + PIECE_BYTES)) {
                    meter.done.addAndGet(reader.read(offset, (int) Math.min(PIECE_BYTES, end - offset)).length);
                }
            }
            if (listed != null && !listed.equals(items)) {
                throw new BackupException("index/" + bundle.index() + " does not match bundle " + bundle.name());
            }
        } catch (BackupException e) {
            damagedBundles.put(bundle.name(), String.valueOf(e.getMessage()));
        }
    }
}
