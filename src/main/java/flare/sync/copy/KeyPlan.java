package flare.sync.copy;

import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The steps that make the target's versions of one key match the source's. They must run in order. Planning is pure.
 *
 * <p>The replicas of a key keep the source's order: each copy becomes the newest version, so a version that is older
 * than an existing replica is reported instead. No step changes a version that a client has written to the target.
 */
public record KeyPlan(String key, List<Step> steps) {

    static final String CUSTOMER_ENCRYPTED =
            "It is encrypted with a client's key (SSE-C), so only that client can copy it";

    private static final String OLDER_IS_CURRENT = ". Until then, Flare may return an older version of the key";

    /** The extent of the comparison of versions that both sides have. */
    public enum Depth {
        /** Compares only what the listings show. */
        LISTING,
        /** Also reads tags and locks, if the source's listing does not show them, and metadata that differs. */
        TAGS_AND_LOCKS,
        /** Also reads the data. */
        BYTES
    }

    public static KeyPlan of(KeyVersions source, KeyVersions target, Depth depth, Instant now) {
        String key = source.key();
        if (source.exceedsLimit() || target.exceedsLimit()) {
            String message = "The key has more than " + KeyVersions.MAX_VERSIONS
                    + " versions. Delete old versions of it, and repeat the import";
            return new KeyPlan(key, List.of(new Step.Report(new Finding(Finding.Kind.NOT_COPYABLE, key, "", message))));
        }
        return new KeyPlan(key, new Planner(key, target.oldestFirst(), depth, now).plan(source.oldestFirst()));
    }

    /** Returns the steps that bring the tags and the lock of a replica as close to {@code wanted} as is allowed. */
    static List<Step> amendments(String key, Version replica, TagsAndLock wanted, Instant now) {
        TagsAndLock actual = Objects.requireNonNullElse(replica.tagsAndLock(), TagsAndLock.NONE);
        if (actual.equals(wanted)) {
            return List.of();
        }
        VersionLock lock = actual.lock();
        Optional<Retention> retention = wanted.lock().retention();
        boolean retentionDiffers = !retention.equals(lock.retention());
        boolean raisesMode = raisesMode(lock, wanted.lock());
        boolean extendsRetention = raisesMode || (retentionDiffers && isExtension(lock, retention, now));
        boolean placesHold = wanted.lock().hasLegalHold() && !lock.hasLegalHold();
        List<Step> steps = new ArrayList<>();
        if (!actual.tags().equals(wanted.tags()) || extendsRetention || placesHold) {
            steps.add(new Step.Amend(replica, wanted));
        }
        if (retentionDiffers && !raisesMode && !lock.allowsRetentionChange(retention, now, false)) {
            steps.add(reportRetention(
                    key, replica, retention.filter(source -> source.until().isAfter(now)), lock));
        }
        if (lock.hasLegalHold() && !wanted.lock().hasLegalHold()) {
            steps.add(kept(
                    key, replica, "It has no legal hold at the source. Its legal hold stays until you release it"));
        }
        return steps;
    }

    /** Returns true if a governance retention becomes a compliance retention that does not end earlier. */
    static boolean raisesMode(VersionLock lock, VersionLock next) {
        return lock.retention()
                .filter(current -> current.mode() == Mode.GOVERNANCE)
                .flatMap(current -> next.retention()
                        .filter(raised -> raised.mode() == Mode.COMPLIANCE
                                && !raised.until().isBefore(current.until())))
                .isPresent();
    }

    /** Reports a retention that stays. Protection is missing if the source's retention is stronger in any respect. */
    private static Step reportRetention(String key, Version replica, Optional<Retention> atSource, VersionLock lock) {
        Retention kept = lock.retention().orElseThrow();
        String stays = "stays " + kept.mode() + " until " + kept.until();
        Optional<Retention> stronger = atSource.filter(source -> source.until().isAfter(kept.until())
                || (source.mode() == Mode.COMPLIANCE && kept.mode() != source.mode()));
        if (stronger.isEmpty()) {
            return kept(
                    key,
                    replica,
                    "Its retention was shortened, removed or given another mode at the source. It " + stays);
        }
        String message = "Its retention is " + stronger.get().mode() + " until "
                + stronger.get().until() + " at the source, but " + stays
                + " in Flare. Set the retention in Flare with an S3 client";
        return new Step.Report(Finding.of(Finding.Kind.NOT_COPYABLE, key, replica, message));
    }

    private static boolean isExtension(VersionLock lock, Optional<Retention> next, Instant now) {
        return next.isPresent()
                && lock.allowsRetentionChange(next, now, false)
                && lock.retention()
                        .map(current -> next.get().until().isAfter(current.until()))
                        .orElse(true);
    }

    private static Step kept(String key, Version version, String message) {
        return new Step.Report(Finding.of(Finding.Kind.KEPT, key, version, message));
    }

    private static final class Planner {

        private final String key;
        private final List<Version> target;
        private final Depth depth;
        private final Instant now;
        private final Map<String, Version> unmatched = new HashMap<>();
        private final List<Step> steps = new ArrayList<>();
        private long newestReplicaOrder = -1;
        private long newestLocalMillis = -1;

        Planner(String key, List<Version> target, Depth depth, Instant now) {
            this.key = key;
            this.target = target;
            this.depth = depth;
            this.now = now;
            for (Version version : target) {
                unmatched.put(version.id(), version);
                if (version.isReplica()) {
                    newestReplicaOrder = Math.max(newestReplicaOrder, version.orderMillis());
                } else {
                    newestLocalMillis = Math.max(newestLocalMillis, version.modifiedMillis());
                }
            }
        }

        List<Step> plan(List<Version> source) {
            int newestCopied = source.size() - 1;
            while (newestCopied >= 0 && !isCopied(source.get(newestCopied))) {
                newestCopied--;
            }
            boolean isComplete = !source.isEmpty() && newestCopied == source.size() - 1;
            for (int i = 0; i < source.size(); i++) {
                Version version = source.get(i);
                Version existing = unmatched.remove(version.replicaId());
                if (existing != null && isReplicaOf(existing, version)) {
                    compare(version, existing);
                } else if (existing != null && !existing.isReplica()) {
                    reject(
                            version,
                            "A client has written this version in Flare, and the import does not overwrite it. Delete it in Flare to import the source's");
                } else if (existing != null && !version.isNull()) {
                    reject(version, "Flare has this version id with other content");
                } else if (version.kind() == Version.Kind.CUSTOMER_ENCRYPTED) {
                    boolean exposesOlder = i == source.size() - 1 && (i > 0 || existing != null);
                    reject(version, CUSTOMER_ENCRYPTED + (exposesOlder ? OLDER_IS_CURRENT : ""));
                } else {
                    copy(version, i < newestCopied);
                }
            }
            for (Version version : target) {
                if (unmatched.containsKey(version.id())) {
                    boolean isCurrent = version.id().equals(target.getLast().id());
                    if (version.isReplica()) {
                        steps.add(new Step.Remove(version, source.isEmpty() && isCurrent));
                    } else if (isCurrent
                            && isComplete
                            && !(version.isMarker() && source.get(newestCopied).isMarker())) {
                        reject(
                                version,
                                "A client has "
                                        + (version.isMarker() ? "added this delete marker" : "written this version")
                                        + " in Flare, which hides the source's current version. Delete it in Flare by its version id");
                    } else {
                        steps.add(kept(key, version, "It was written in Flare and does not exist at the source"));
                    }
                }
            }
            return steps;
        }

        private boolean isCopied(Version version) {
            Version existing = unmatched.get(version.replicaId());
            return existing != null && isReplicaOf(existing, version);
        }

        /** A null version can be overwritten with the same bytes and other metadata, which only its time reveals. */
        private static boolean isReplicaOf(Version existing, Version version) {
            return existing.isReplica()
                    && existing.hasSameContent(version)
                    && (!version.isNull() || existing.modifiedMillis() == version.modifiedMillis());
        }

        private void compare(Version version, Version replica) {
            if (version.isMarker()) {
                return;
            }
            TagsAndLock listed = version.tagsAndLock();
            if (listed != null) {
                steps.addAll(amendments(key, replica, listed, now));
            } else if (depth != Depth.LISTING) {
                steps.add(new Step.CompareTagsAndLock(version, replica));
            }
            // MinIO keeps the id and the time of a version that is copied onto itself with new metadata.
            Integer hash = version.metadataHash();
            if (depth != Depth.LISTING && hash != null && !hash.equals(replica.metadataHash())) {
                steps.add(new Step.CompareMetadata(version, replica));
            }
            if (depth == Depth.BYTES) {
                steps.add(new Step.CompareBytes(version, replica));
            }
        }

        private void copy(Version version, boolean isLate) {
            long order = Math.max(version.modifiedMillis(), newestReplicaOrder + 1);
            if (isLate) {
                reject(
                        version,
                        "A newer version of the key is already imported. Delete the key's versions in Flare, and"
                                + " repeat the import");
            } else if (order <= newestLocalMillis) {
                reject(
                        version,
                        "A client has written a newer version of the key in Flare. Delete that version to import the source's");
            } else {
                steps.add(new Step.Copy(version, order));
                newestReplicaOrder = order;
            }
        }

        private void reject(Version version, String reason) {
            steps.add(new Step.Report(Finding.of(Finding.Kind.NOT_COPYABLE, key, version, reason)));
        }
    }
}
