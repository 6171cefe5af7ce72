package flare.sync.backup;

import flare.metadata.backup.BackupException;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes expired backups, and then the files that no backup uses. It needs no lock. A run uses only the bundles of the
 * newest backup and bundles with a higher number, and pruning deletes neither, however old its own listing is.
 */
final class Pruning {

    private static final Logger LOG = LoggerFactory.getLogger(Pruning.class);

    private Pruning() {}

    static void run(Repository repository, Retention retention) throws IOException {
        List<Name> newestFirst = repository.backups().reversed();
        if (newestFirst.isEmpty()) {
            return;
        }
        long newest = newestFirst.getFirst().number();
        Set<Name> used = new HashSet<>();
        List<Instant> kept = new ArrayList<>();
        List<Name> expired = new ArrayList<>();
        boolean isExpired = false;
        boolean knowsAllUses = true;
        long next = newest;
        for (Name name : newestFirst) {
            // After a gap, the listing may have left out a backup that is kept.
            knowsAllUses &= isExpired || name.number() >= next;
            next = name.number() - 1;
            try {
                if (!isExpired) {
                    Manifest backup = repository.manifest(name);
                    Duration age = Duration.between(backup.taken(), kept.isEmpty() ? backup.taken() : kept.getFirst());
                    isExpired = name.number() < newest && !retention.keeps(kept.size(), age);
                    if (!isExpired) {
                        kept.add(backup.taken());
                        backup.bundles()
                                .keySet()
                                .forEach(bundle -> used.addAll(List.of(bundle.name(), bundle.index())));
                        continue;
                    }
                }
                expired.add(name);
            } catch (BackupException e) {
                LOG.warn(
                        "No space is freed at {} until this file expires or is deleted: {}",
                        repository.address(),
                        e.getMessage());
                knowsAllUses = false;
            }
        }
        // With the oldest first, an interruption leaves no gap in the numbers, which would look like a lost backup.
        for (Name name : expired.reversed()) {
            repository.remove(name);
            LOG.info("Pruned backup {} at {}", name.number(), repository.address());
        }
        if (knowsAllUses) {
            repository.deleteFiles(name -> name.number() <= newest && !used.contains(name));
        }
    }
}
