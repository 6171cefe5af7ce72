package flare.sync.replication.transfer;

import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.replica.Replica;
import flare.model.replica.ReplicaHeader;
import flare.object.rules.ReplicationRule;
import flare.sync.client.RemoteException;
import flare.sync.client.RemoteResponse;
import flare.sync.client.WriteProof;
import flare.sync.copy.ByteStreams;
import flare.sync.copy.Content;
import flare.sync.copy.FlareSink;
import flare.sync.copy.KeyVersions;
import flare.sync.copy.ListingPage;
import flare.sync.copy.PartLayout;
import flare.sync.copy.Sink;
import flare.sync.copy.Version;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A bucket in another Flare cluster. Replica writes are idempotent, and their order of arrival does not matter. */
record FlareDestination(LocalBucket local, RemoteBucket remote, Clock clock) implements DestinationBucket {

    /** The limit on the listing for one batch of a scan. Versions beyond it are sent even if they exist. */
    private static final int MAX_PAGES_PER_BATCH = 10;

    @Override
    public void send(ObjectInfo version, ReplicationRule rule, Transfer transfer, Resync resync) {
        long order = Math.max(version.orderMillis(), transfer.minOrderMillis());
        Replica replica = Replica.replicated(version.versionId(), version.lastModified(), order)
                .withStamps(version.tracking().stamps());
        Sink sink = FlareSink.forReplica(remote.client(), remote.name(), replica);
        Sink.Write write = new Sink.Write(version.key().text(), LocalContent.describe(version), order);
        if (version.mark().deleteMarker()) {
            sink.putMarker(write);
            return;
        }
        // Try to update an existing copy first if the version has changed or is large. This small request also reveals
        // a missing permission, whose error would get lost while a large body is sent.
        boolean amendsFirst = transfer.reason() == Transfer.Reason.CHANGED
                || transfer.reason() == Transfer.Reason.FORWARDED
                || version.size() > FlareSink.MAX_BUFFERED_BYTES;
        if (!amendsFirst || !tryAmend(sink, write, version)) {
            copy(sink, write, local.open(version));
        }
        VersionLock lock = version.extras().lock();
        if (transfer.reason() != Transfer.Reason.CREATED && lock.retention().isPresent()) {
            // The destination ignores a retention that would weaken its own in any respect.
            VersionLock actual = remote.reader()
                    .readTagsAndLock(write.key(), write.version())
                    .lock();
            if (Difference.findMissingRetention(lock, actual, clock.instant()).isPresent()) {
                throw Difference.retentionConflict(actual);
            }
        }
    }

    /** Returns false if the destination lacks the version. */
    private static boolean tryAmend(Sink sink, Sink.Write write, ObjectInfo version) {
        try {
            sink.amend(write.key(), write.version(), LocalContent.tagsAndLock(version));
            return true;
        } catch (RemoteException e) {
            if (e.code().equals("NoSuchVersion") || e.code().equals("NoSuchKey")) {
                return false;
            }
            throw e;
        }
    }

    private void copy(Sink sink, Sink.Write write, LocalContent content) {
        PartLayout layout = PartLayout.of(write.version(), content);
        Content.Properties stored = content.properties();
        Content.Properties properties = new Content.Properties(
                stored.headers(),
                stored.tagsAndLock(),
                stored.encryption(),
                stored.checksum().filter(layout::preserves));
        if (layout.sizes().isEmpty()) {
            sink.put(
                    write,
                    properties,
                    remote.meter().apply(content.read(0, write.version().size())),
                    Optional.empty());
        } else {
            Sink.Upload upload = sink.startUpload(write, properties);
            remote.upload(
                    layout,
                    (number, offset, length) ->
                            upload.putPart(number, remote.meter().apply(content.read(offset, length)), length),
                    etags -> upload.complete(),
                    upload::abort);
        }
    }

    @Override
    public void remove(Transfer transfer) {
        Replica replica = Replica.replicated(
                transfer.id().versionId(),
                transfer.modified(),
                transfer.modified().toEpochMilli());
        RemoteResponse response = remote.client()
                .send(remote.request("DELETE", transfer.key())
                        .parameter("versionId", replica.id().toString())
                        .header(ReplicaHeader.NAME, new ReplicaHeader(replica).encode()));
        new WriteProof(remote.client(), response).requireAcknowledgment();
    }

    @Override
    public boolean keepsHistory() {
        return true;
    }

    @Override
    public List<ObjectInfo> dropConfirmed(Optional<ObjectKey> after, List<ObjectInfo> versions) {
        Map<List<String>, ObjectInfo> unconfirmed = new LinkedHashMap<>();
        versions.forEach(version -> unconfirmed.put(
                List.of(version.key().text(), version.versionId().toString()), version));
        Map<String, String> markers =
                after.map(key -> Map.of("key-marker", key.text())).orElse(Map.of());
        for (int pages = 0; pages < MAX_PAGES_PER_BATCH && !unconfirmed.isEmpty(); pages++) {
            ListingPage page = list(markers);
            for (ListingPage.Entry entry : page.entries()) {
                unconfirmed.computeIfPresent(
                        List.of(entry.key(), entry.version().id()),
                        (id, version) -> isUpToDate(version, entry.version())
                                        && (entry.isLatest() || !version.mark().latest())
                                ? null
                                : version);
            }
            markers = page.next();
            String lastKey = versions.getLast().key().text();
            if (markers.isEmpty()
                    || KeyVersions.KEY_ORDER.compare(markers.getOrDefault("key-marker", ""), lastKey) > 0) {
                break;
            }
        }
        return List.copyOf(unconfirmed.values());
    }

    private static boolean isUpToDate(ObjectInfo version, Version listed) {
        return hasSameContent(version, listed)
                && listed.modifiedMillis() == version.lastModified().toEpochMilli()
                && (listed.isMarker() || LocalContent.tagsAndLock(version).equals(listed.tagsAndLock()));
    }

    private static boolean hasSameContent(ObjectInfo version, Version other) {
        return version.mark().deleteMarker()
                ? other.isMarker()
                : other.size() == version.size() && other.etag().equals(version.etag());
    }

    @Override
    public boolean contains(ObjectInfo version) {
        return remote.reader()
                .find(version.key().text(), version.versionId().toString())
                .filter(found -> hasSameContent(version, found))
                .isPresent();
    }

    @Override
    public Optional<Difference> compare(ObjectInfo version, boolean comparesBytes) {
        Version found = remote.reader()
                .find(version.key().text(), version.versionId().toString())
                .orElse(null);
        if (found == null) {
            return Optional.of(Difference.missing(version));
        } else if (!hasSameContent(version, found)) {
            return Optional.of(Difference.different(version, "The size or the ETag differs"));
        } else if (version.mark().latest() && isHidden(version)) {
            return Optional.of(Difference.different(
                    version,
                    "Another version or a delete marker is current at the destination."
                            + " If you have deleted that version or marker here, delete it there too"));
        } else if (found.isMarker()) {
            return Optional.empty();
        } else if (found.modifiedMillis() / 1000 != version.lastModified().getEpochSecond()) {
            return Optional.of(Difference.different(version, "The modification time differs"));
        } else if (comparesBytes
                && !remote.hash(version.key(), found)
                        .equals(ByteStreams.hash(local.open(version).read(0, version.size())))) {
            return Optional.of(Difference.different(version, "The data differs"));
        }
        return Difference.ofTagsAndLock(
                        version, remote.reader().readTagsAndLock(version.key().text(), found), clock.instant())
                .or(() -> Difference.ofHeaders(version, remote.readHeaders(version.key(), found)));
    }

    private boolean isHidden(ObjectInfo latest) {
        return remote.reader()
                .findCurrent(latest.key().text())
                .filter(current -> !current.id().equals(latest.versionId().toString()))
                .isPresent();
    }

    @Override
    public ListingPage list(Map<String, String> markers) {
        Map<String, String> parameters = new HashMap<>(markers);
        parameters.put("metadata", "true");
        parameters.put("max-keys", Integer.toString(BucketScan.BATCH_SIZE));
        return remote.list(parameters, ListingPage.VERSIONS_ROOT);
    }

    @Override
    public boolean isExtra(ListingPage.Entry entry) {
        return local.find(
                        ObjectKey.of(entry.key()),
                        VersionId.parse(entry.version().id()))
                .isEmpty();
    }

    @Override
    public Map<String, String> probeHeaders(boolean hasObjectLock) {
        Instant now = clock.instant();
        VersionLock lock = new VersionLock(
                Optional.of(new VersionLock.Retention(VersionLock.Mode.GOVERNANCE, now)), Optional.of(false));
        Replica replica = Replica.replicated(VersionId.parse("replication-check"), now, now.toEpochMilli())
                .withLock(hasObjectLock ? lock : VersionLock.NONE);
        return Map.of(ReplicaHeader.NAME, new ReplicaHeader(replica).encode());
    }
}
