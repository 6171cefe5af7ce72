package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.fsck.Fsck;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BlobId;
import flare.model.BucketInfo.Document;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.Destination;
import flare.model.change.Purpose;
import flare.model.layout.ChunkRecord;
import flare.model.replica.Replica;
import flare.model.target.BucketPair;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The state of one site, with its own cluster id and clock. Closing it runs fsck. */
final class ReplicationSite extends VersionRulesFixture implements AutoCloseable {

    private static final NodeId NODE = new NodeId(1);

    private long blobs;

    ReplicationSite(Path directory, int number) throws Exception {
        start(Files.createDirectory(directory.resolve("site" + number)), new UUID(1, number));
        for (int level = state.query(new Query.GetCluster()).orElseThrow().featureLevel() + 1; level <= 11; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
        pass(Duration.ofDays(1));
    }

    /** Enables versioning and object lock, and adds replication rules. */
    ReplicationSite replicate() throws Exception {
        versioning(true);
        accept(new Command.SetObjectLock(BUCKET, new BucketLock(Optional.empty())));
        TargetName target = new TargetName("other");
        BucketName name = state.query(new Query.ListBuckets(Set.of(), "", "", 1))
                .buckets()
                .get(0)
                .name();
        accept(new ChangeCommand.SetTarget(
                new Target(target, TargetKind.FLARE, Map.of(), Map.of(), Set.of(), Set.of(new BucketPair(name, name))),
                false));
        accept(new ChangeCommand.SetRules(
                BUCKET,
                Purpose.REPLICATION,
                new Document(new byte[1]),
                List.of(Destination.replication(target, name, false)),
                Optional.empty()));
        return this;
    }

    /** Returns a write of a blob whose size and ETag identify the version. */
    Command.PutObject write(ObjectKey key, long size, Map<String, String> tags, Optional<Replica> replica) {
        BlobId id = new BlobId(session, ++blobs);
        Command.NewContent content = new Command.NewContent.Blob(
                id, 1, List.of(new ChunkRecord(new ChunkId(id, 0), size, 5, List.of(NODE))));
        return new Command.PutObject(
                BUCKET,
                key,
                size,
                "etag" + size,
                ObjectAttributes.NONE,
                ObjectExtras.NONE.withTags(tags),
                content,
                WriteCondition.NONE,
                replica);
    }

    ObjectInfo write(long size) throws Exception {
        return accept(write(KEY, size, Map.of(), Optional.empty()));
    }

    Command<?> replicaOf(ObjectInfo version) {
        Replica replica = propertiesOf(version);
        return version.mark().deleteMarker()
                ? new Command.PutReplicaMarker(BUCKET, version.key(), replica)
                : write(version.key(), version.size(), version.extras().tags(), Optional.of(replica));
    }

    /** Applies, in one log entry, the commands with which another site sends these versions. */
    void receive(List<ObjectInfo> versions) throws Exception {
        List<Command<?>> commands = new ArrayList<>();
        for (ObjectInfo version : versions) {
            commands.add(replicaOf(version));
            if (!version.mark().deleteMarker()) {
                commands.add(new Command.AmendReplica(
                        BUCKET,
                        version.key(),
                        propertiesOf(version),
                        version.extras().tags()));
            }
        }
        assertThat(applyTogether(commands)).isSubsetOf(Fault.REPLICA_EXISTS);
    }

    /** Applies the commands in one log entry, and returns the faults of the rejected ones. */
    List<Fault> applyTogether(List<Command<?>> commands) throws Exception {
        index++;
        List<Envelope> entry =
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList();
        return state.apply(new Position(TERM, index), LogTime.of(now().toEpochMilli()), entry).stream()
                .filter(Outcome.Rejected.class::isInstance)
                .map(outcome -> ((Outcome.Rejected) outcome).fault())
                .toList();
    }

    ObjectInfo stat(ObjectInfo version) {
        return state.query(new Query.StatObject(BUCKET, version.key(), Optional.of(version.versionId())));
    }

    Query.VersionPage page(Query.VersionsMarker after, int limit) {
        return state.query(new Query.ListVersions(BUCKET, NONE, NONE, after, limit));
    }

    List<ObjectInfo> versions() {
        return page(Query.VersionsMarker.START, 1000).versions();
    }

    @Override
    public void close() {
        try {
            assertThat(Fsck.run(state, 100).first()).isEmpty();
        } finally {
            stop();
        }
    }

    /** Returns the properties with which a version or delete marker of a site is sent to another one. */
    static Replica propertiesOf(ObjectInfo version) {
        Replica replica = Replica.replicated(version.versionId(), version.lastModified(), version.orderMillis());
        return version.mark().deleteMarker()
                ? replica
                : replica.withEtag(version.etag())
                        .withLock(version.extras().lock())
                        .withStamps(version.tracking().stamps());
    }
}
