package flare.metadata.state;

import flare.metadata.Extent;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketInfo.Versioning;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.ChangeStamps;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.ObjectPart;
import flare.model.Quota;
import flare.model.VersionId;
import flare.model.VersionMark;
import flare.model.VersionTracking;
import flare.model.change.ChangeKind;
import flare.model.change.Purpose;
import flare.model.prefix.PrefixRule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A bucket in the model. Each key has a list of its versions and delete markers, oldest first. */
final class ModelBucket {

    /** The content of a version. {@code inline} is null if the content is described by extents. */
    record Content(byte @Nullable [] inline, List<? extends Extent> extents, List<ObjectPart> parts) {

        static final Content NONE = new Content(null, List.of(), List.of());
    }

    record Version(ObjectInfo info, Content content) {}

    final BucketId id;
    final BucketName name;
    final String owner;
    final Instant created;
    final Map<DocumentKind, Document> documents = new HashMap<>();
    Versioning versioning = Versioning.UNVERSIONED;
    Optional<BucketLock> lock = Optional.empty();
    Quota quota = Quota.NONE;
    List<PrefixRule> prefixes = List.of();
    Optional<ModelChangeLog> log = Optional.empty();
    final ModelLifecycle.Rules lifecycle = new ModelLifecycle.Rules();
    /** Present once the bucket has received a version id from another store. */
    Optional<Long> site = Optional.empty();

    boolean tracked;

    int uploads;
    private final TreeMap<ObjectKey, List<Version>> keys = new TreeMap<>();

    ModelBucket(BucketId id, BucketName name, String owner, Instant created) {
        this.id = id;
        this.name = name;
        this.owner = owner;
        this.created = created;
    }

    long replicationRevision() {
        return log.map(changes -> changes.revision(Purpose.REPLICATION)).orElse(0L);
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns the id that a version with this number gets if it is written in this cluster. */
    void useGlobalIds(ModelCluster cluster) {
        if (site.isEmpty()) {
            site = Optional.of(
                    cluster.state == null ? 0L : cluster.state.clusterId().getLeastSignificantBits());
        }
    }

    /** Orders a new local version after the newest one. */
    ObjectInfo order(ObjectInfo info, boolean expiry) {
        long offset = all().stream()
                .map(Version::info)
                .filter(other -> tracked
                        && other.key().equals(info.key())
                        && other.mark().latest())
                .mapToLong(
                        newest -> Math.max(expiry ? Long.MIN_VALUE : 0, newest.orderMillis() + 1 - info.orderMillis()))
                .sum();
        return info.withTracking(new VersionTracking(offset, ChangeStamps.NONE, 0, false, tracked && expiry, 0));
    }

    /** Records a local change of the tags, of the legal hold, or else of the retention. */
    ObjectInfo stamp(ModelEntry entry, ObjectInfo info, boolean tags, boolean hold) {
        ChangeStamps old = info.tracking().stamps();
        ChangeStamps stamps = new ChangeStamps(
                tags ? Math.max(entry.nowMillis(), old.tagsMillis() + 1) : old.tagsMillis(),
                hold ? Math.max(entry.nowMillis(), old.holdMillis() + 1) : old.holdMillis());
        return tracked
                ? info.withTracking(
                        new VersionTracking(info.tracking().orderOffsetMillis(), stamps, entry.version(), false))
                : info;
    }

    VersionId localId(long number) {
        return site.map(bits -> VersionId.parse(new UUID(number, bits).toString()))
                .orElse(new VersionId(number));
    }

    private List<Version> of(ObjectKey key) {
        return keys.computeIfAbsent(key, any -> new ArrayList<>());
    }

    /** Returns all versions and delete markers with their latest flag set, newest first within each key. */
    List<Version> all() {
        List<Version> all = new ArrayList<>();
        keys.values().forEach(versions -> {
            for (int at = versions.size() - 1; at >= 0; at--) {
                all.add(marked(versions.get(at), at == versions.size() - 1));
            }
        });
        return all;
    }

    private static Version marked(Version version, boolean latest) {
        VersionMark mark = version.info().mark();
        return new Version(
                version.info().withMark(new VersionMark(mark.id(), latest, mark.deleteMarker())), version.content());
    }

    List<Version> objects() {
        return all().stream()
                .filter(version ->
                        version.info().mark().latest() && !version.info().mark().deleteMarker())
                .toList();
    }

    @Nullable
    Version current(ObjectKey key) {
        return objects().stream()
                .filter(version -> version.info().key().equals(key))
                .findFirst()
                .orElse(null);
    }

    @Nullable
    Version find(ObjectKey key, VersionId version) {
        return all().stream()
                .filter(one ->
                        one.info().key().equals(key) && one.info().versionId().equals(version))
                .findFirst()
                .orElse(null);
    }

    /** Returns the version as a query would return it. */
    Version read(ObjectKey key, Optional<VersionId> id) {
        Version found = readable(key, id);
        ObjectInfo info = found.info()
                .withRulesRevision(found.info().mark().latest() ? lifecycle.number : 0)
                .withReplicationRevision(replicationRevision());
        return new Version(versioning == Versioning.UNVERSIONED ? info : info.withVisibleId(), found.content());
    }

    Version readable(ObjectKey key, Optional<VersionId> id) {
        if (id.isPresent()) {
            Version found = find(key, id.get());
            ModelEntry.require(found != null, Fault.NO_SUCH_VERSION, "version");
            if (found == null || found.info().mark().deleteMarker()) {
                throw FlareException.ofDeleteMarker(Fault.METHOD_NOT_ALLOWED, "marker", id.get());
            }
            return found;
        }
        Version current = current(key);
        if (current == null) {
            List<Version> versions = keys.getOrDefault(key, List.of());
            throw versions.isEmpty()
                    ? new FlareException(Fault.NO_SUCH_KEY, "key")
                    : FlareException.ofDeleteMarker(
                            Fault.NO_SUCH_KEY, "key", versions.getLast().info().versionId());
        }
        return current;
    }

    /** Adds the version as the newest, and returns the versions that it replaced. */
    List<Version> add(Version version) {
        List<Version> gone = new ArrayList<>();
        if (version.info().versionId().isNull()) {
            of(version.info().key()).removeIf(old -> old.info().versionId().isNull() && gone.add(old));
        }
        of(version.info().key()).add(version);
        log.ifPresent(changes -> changes.added(version.info()));
        return gone;
    }

    Version remove(ModelEntry entry, Version version) {
        List<Version> versions = of(version.info().key());
        versions.removeIf(old -> old.info().version() == version.info().version());
        if (replicationRevision() != 0 && !versions.isEmpty()) {
            Version newest = versions.getLast();
            ObjectInfo info = newest.info();
            if (info.version() < version.info().version() && !info.mark().deleteMarker()) {
                versions.set(
                        versions.size() - 1,
                        new Version(
                                info.withTracking(info.tracking().withRestored(entry.version())), newest.content()));
            }
        }
        keys.values().removeIf(List::isEmpty);
        log.ifPresent(changes -> changes.append(ChangeKind.DELETE, version.info()));
        return version;
    }

    void discard(Version version) {
        of(version.info().key())
                .removeIf(old -> old.info().version() == version.info().version());
        keys.values().removeIf(List::isEmpty);
    }

    void replace(Version old, Version by) {
        of(old.info().key())
                .replaceAll(one -> one.info().version() == old.info().version() ? by : one);
        log.ifPresent(changes -> changes.updated(by.info()));
    }

    BucketInfo info(boolean withDocuments) {
        return new BucketInfo(id, name, owner, created, versioning, withDocuments ? documents : Map.of(), lock);
    }
}
