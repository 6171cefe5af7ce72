package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.codec.EntryCodec;
import flare.metadata.fsck.Fsck;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.replica.Replica;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules for replica writes, including the part of invariant RP2 that the state machine enforces. */
class ReplicaRulesTest extends VersionRulesFixture {

    private static final VersionId FIRST = VersionId.parse("f1b0c9a2-7d3e-4c55-9a10-2b6e8d4f7a01");
    private static final VersionId SECOND = VersionId.parse("3sL4kqtJlcpXroDTDmJ.rmSpXd3dIbrHY");
    private static final VersionId THIRD = VersionId.parse("0c1d2e3f-7d3e-4c55-9a10-2b6e8d4f7a03");

    @BeforeEach
    void markTheBucket() throws Exception {
        for (int level = state.query(new Query.GetCluster()).orElseThrow().featureLevel() + 1; level <= 10; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
        accept(new Command.SetDocument(BUCKET, DocumentKind.IMPORT, Optional.of(RandomReplicas.MARK)));
        pass(Duration.ofDays(1));
    }

    @AfterEach
    void checkConsistency() {
        assertThat(Fsck.run(state, 100).first()).isEmpty();
    }

    @Test
    void repeatedReplicaChangesNothingAndALateOneIsAConflict() throws Exception {
        versioning(true);
        accept(write(at(FIRST, 10), "one"));
        accept(write(Replica.imported(SECOND, Instant.ofEpochMilli(5), 11), "two"));
        reject(Fault.REPLICA_EXISTS, write(at(FIRST, 10), "one"));
        reject(Fault.REPLICA_CONFLICT, write(at(FIRST, 12), "other"));
        reject(Fault.REPLICA_CONFLICT, new Command.PutReplicaMarker(BUCKET, KEY, at(FIRST, 12)));
        reject(Fault.REPLICA_CONFLICT, write(at(THIRD, 11), "late"));
        reject(Fault.INVALID_ARGUMENT, write(at(THIRD, now().toEpochMilli() + 16 * 60_000), "future"));
        assertThat(ids(Query.VersionsMarker.START)).containsExactly(SECOND, FIRST);
        assertThat(stat(SECOND).lastModified()).isEqualTo(Instant.ofEpochMilli(5));
    }

    @Test
    void needsTheMarkAndVersioning() throws Exception {
        reject(Fault.INVALID_BUCKET_STATE, write(at(FIRST, 10), "one"));
        reject(Fault.INVALID_BUCKET_STATE, new Command.PutReplicaMarker(BUCKET, KEY, at(VersionId.NULL, 10)));
        versioning(false);
        accept(write(at(FIRST, 10), "one"));
        accept(new Command.SetDocument(BUCKET, DocumentKind.IMPORT, Optional.empty()));
        reject(Fault.INVALID_BUCKET_STATE, write(at(SECOND, 11), "two"));
        reject(Fault.INVALID_BUCKET_STATE, new Command.RemoveReplica(BUCKET, KEY, at(FIRST, 10)));
        assertThat(stat(FIRST).etag()).isEqualTo("one");
    }

    @Test
    void neverChangesAnObjectThatWasWrittenInThisCluster() throws Exception {
        accept(write(at(VersionId.NULL, 10), "imported"));
        accept(write(at(VersionId.NULL, 11), "imported again"));
        ObjectInfo local = put("local");
        Replica sameTime = at(VersionId.NULL, local.lastModified().toEpochMilli());
        reject(Fault.REPLICA_CONFLICT, write(at(VersionId.NULL, now().toEpochMilli() + 1000), "newer"));
        reject(Fault.REPLICA_CONFLICT, new Command.RemoveReplica(BUCKET, KEY, sameTime));
        reject(Fault.REPLICA_CONFLICT, new Command.AmendReplica(BUCKET, KEY, sameTime, Map.of("a", "1")));
        assertThat(stat(VersionId.NULL)).isEqualTo(local);
    }

    @Test
    void neverRemovesOrReplacesALockedVersion() throws Exception {
        enableLock(Optional.empty());
        VersionLock governed = retained(Mode.GOVERNANCE, 60);
        accept(write(at(VersionId.NULL, 10).withLock(governed), "locked"));
        accept(write(at(FIRST, 11).withLock(VersionLock.NONE.withLegalHold(true)), "held"));
        reject(Fault.ACCESS_DENIED, write(at(VersionId.NULL, 12), "replacement"));
        reject(Fault.ACCESS_DENIED, new Command.PutReplicaMarker(BUCKET, KEY, at(VersionId.NULL, 12)));
        reject(Fault.ACCESS_DENIED, new Command.RemoveReplica(BUCKET, KEY, at(VersionId.NULL, 10)));
        reject(Fault.ACCESS_DENIED, new Command.RemoveReplica(BUCKET, KEY, at(FIRST, 11)));
        assertThat(stat(VersionId.NULL).etag()).isEqualTo("locked");

        pass(Duration.ofMinutes(2));
        accept(write(at(VersionId.NULL, 12), "replacement"));
        assertThat(ids(Query.VersionsMarker.START)).containsExactly(VersionId.NULL, FIRST);
    }

    @Test
    void amendmentStrengthensALockButNeverWeakensIt() throws Exception {
        enableLock(Optional.empty());
        VersionLock lock = retained(Mode.COMPLIANCE, 60).withLegalHold(true);
        accept(write(at(FIRST, 10).withLock(lock), "locked"));
        for (VersionLock weaker : List.of(
                VersionLock.NONE,
                retained(Mode.COMPLIANCE, 30),
                retained(Mode.GOVERNANCE, 600),
                lock.withLegalHold(false))) {
            accept(new Command.AmendReplica(BUCKET, KEY, at(FIRST, 10).withLock(weaker), Map.of("a", "1")));
            assertThat(stat(FIRST).extras().lock()).as("%s", weaker).isEqualTo(lock);
        }
        VersionLock longer = retained(Mode.COMPLIANCE, 600);
        accept(new Command.AmendReplica(BUCKET, KEY, at(FIRST, 10).withLock(longer), Map.of("b", "2")));
        assertThat(stat(FIRST).extras().lock()).isEqualTo(longer.withLegalHold(true));
        assertThat(stat(FIRST).extras().tags()).isEqualTo(Map.of("b", "2"));
    }

    @Test
    void keepsARetentionThatHasEndedAndAddsNoDefaultRetention() throws Exception {
        enableLock(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 1, 0)));
        VersionLock ended = retained(Mode.COMPLIANCE, -60);
        accept(write(at(FIRST, 10).withLock(ended), "one"));
        accept(write(at(SECOND, 11), "two"));
        assertThat(stat(FIRST).extras().lock()).isEqualTo(ended);
        assertThat(stat(SECOND).extras().lock()).isEqualTo(VersionLock.NONE);
    }

    /** Another Flare cluster issues ids from its own log positions, which this cluster has reached or will reach. */
    @Test
    void idsFromAnotherFlareClusterDoNotCollideWithLocalOnes() throws Exception {
        versioning(true);
        ObjectInfo before = put("before");
        VersionId foreign = new VersionId((index + 2) * EntryCodec.MAX_COMMANDS);
        accept(write(at(foreign, now().toEpochMilli() + 1), "imported"));
        ObjectInfo after = put("after");
        delete();

        assertThat(after.version()).isEqualTo(foreign.number());
        assertThat(before.versionId().toString()).hasSize(16);
        assertThat(after.versionId().toString()).hasSize(36);
        assertThat(stat(before.versionId()).etag()).isEqualTo("before");
        assertThat(stat(foreign).etag()).isEqualTo("imported");
        assertThat(stat(after.versionId()).etag()).isEqualTo("after");
        assertThat(delete(foreign).removed()).isTrue();
        assertThat(delete(foreign).removed()).isFalse();
        assertThat(stat(after.versionId()).etag()).isEqualTo("after");
    }

    @Test
    void listingContinuesAfterAnImportedVersionThatWasDeleted() throws Exception {
        versioning(true);
        accept(write(at(FIRST, 10), "one"));
        accept(write(at(SECOND, 11), "two"));
        accept(write(at(THIRD, 12), "three"));
        Query.VersionsMarker next = state.query(
                        new Query.ListVersions(BUCKET, NONE, NONE, Query.VersionsMarker.START, 2))
                .next()
                .orElseThrow();
        assertThat(ids(new Query.VersionsMarker(KEY.bytes(), Optional.of(SECOND))))
                .containsExactly(FIRST);
        delete(SECOND);
        assertThat(ids(next)).containsExactly(FIRST);
    }

    private void enableLock(Optional<DefaultRetention> retention) throws Exception {
        versioning(true);
        accept(new Command.SetObjectLock(BUCKET, new BucketLock(retention)));
    }

    private VersionLock retained(Mode mode, int seconds) {
        return VersionLock.NONE.withRetention(Optional.of(new Retention(mode, now().plusSeconds(seconds))));
    }

    private static Replica at(VersionId id, long millis) {
        return Replica.imported(id, Instant.ofEpochMilli(millis), millis);
    }

    private static Command.PutObject write(Replica replica, String etag) {
        return new Command.PutObject(
                BUCKET,
                KEY,
                0,
                etag,
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                new Command.NewContent.Inline(NONE),
                WriteCondition.NONE,
                Optional.of(replica));
    }

    private ObjectInfo stat(VersionId id) {
        return state.query(new Query.StatObject(BUCKET, KEY, Optional.of(id)));
    }

    private List<VersionId> ids(Query.VersionsMarker after) {
        return state.query(new Query.ListVersions(BUCKET, NONE, NONE, after, 100)).versions().stream()
                .map(ObjectInfo::versionId)
                .toList();
    }
}
