package flare.model.replica;

import flare.model.ChangeStamps;
import flare.model.ObjectInfo;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.VersionTracking;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Merges the tags and lock that a version has on another site into the stored version. The later stamp wins. However, a
 * retention is never weakened, and a legal hold that was placed in this cluster is never released (invariant RP2).
 */
public final class ReplicaMerge {

    private ReplicaMerge() {}

    public static ObjectInfo merge(ObjectInfo stored, Replica replica, Map<String, String> tags, Instant now) {
        VersionTracking old = stored.tracking();
        VersionLock lock = stored.extras().lock();
        boolean heldLocally = lock.hasLegalHold() && !old.holdReplicated();
        boolean newTags = replacesTags(stored, replica.stamps().tagsMillis(), tags);
        boolean newHold = isNewerHold(stored, replica) && (replica.lock().hasLegalHold() || !heldLocally);
        VersionLock merged = new VersionLock(
                replica.lock()
                        .retention()
                        .filter(next -> strengthens(lock.retention(), next, now))
                        .or(lock::retention),
                (newHold ? replica.lock() : lock).legalHold());
        ChangeStamps stamps = new ChangeStamps(
                (newTags ? replica.stamps() : old.stamps()).tagsMillis(),
                (newHold ? replica.stamps() : old.stamps()).holdMillis());
        return stored.withExtras(stored.extras()
                        .withTags(newTags ? tags : stored.extras().tags())
                        .withLock(merged))
                .withTracking(new VersionTracking(
                                old.orderOffsetMillis(), stamps, old.changed(), merged.hasLegalHold() && !heldLocally)
                        .withRestored(old.restored()));
    }

    private static boolean replacesTags(ObjectInfo stored, long stamp, Map<String, String> tags) {
        long storedStamp = stored.tracking().stamps().tagsMillis();
        if (stamp != storedStamp) {
            return stamp > storedStamp;
        }
        // If neither side has a stamp, the tags differ only because one side is an imported copy, and the original
        // wins. If the changes were simultaneous, compare the tags, so that both sites choose the same ones.
        return stamp == 0
                ? stored.provenance().isPresent()
                : Arrays.compare(flatten(tags), flatten(stored.extras().tags())) > 0;
    }

    private static String[] flatten(Map<String, String> tags) {
        return new TreeMap<>(tags)
                .entrySet().stream()
                        .flatMap(tag -> Stream.of(tag.getKey(), tag.getValue()))
                        .toArray(String[]::new);
    }

    /** Returns true if the replica's legal hold status is newer. With equal stamps, a hold wins over its release. */
    private static boolean isNewerHold(ObjectInfo stored, Replica replica) {
        int comparison = Long.compare(
                replica.stamps().holdMillis(), stored.tracking().stamps().holdMillis());
        return replica.lock().legalHold().isPresent()
                && (comparison > 0
                        || (comparison == 0 && !stored.extras().lock().hasLegalHold()));
    }

    private static boolean strengthens(Optional<Retention> stored, Retention next, Instant now) {
        if (stored.isEmpty()) {
            return true;
        }
        Retention old = stored.get();
        if (old.mode() == Mode.COMPLIANCE && next.mode() == Mode.GOVERNANCE) {
            return !old.until().isAfter(now) && next.until().isAfter(old.until());
        }
        return !next.until().isBefore(old.until());
    }
}
