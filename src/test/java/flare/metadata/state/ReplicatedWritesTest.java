package flare.metadata.state;

import static flare.metadata.state.RulesFixture.BUCKET;
import static flare.metadata.state.RulesFixture.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.ChangeStamps;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.replica.Replica;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules for replicated writes between two sites, including invariant RP2. */
class ReplicatedWritesTest {

    private final ReplicationSite here;
    private final ReplicationSite there;

    ReplicatedWritesTest(@TempDir Path directory) throws Exception {
        here = new ReplicationSite(directory, 1);
        there = new ReplicationSite(directory, 2);
    }

    @AfterEach
    void close() {
        try (there) {
            here.close();
        }
    }

    @Test
    void needsEnabledVersioningAndAPlausibleTime() throws Exception {
        ObjectInfo version = there.replicate().write(1);
        here.reject(Fault.INVALID_BUCKET_STATE, here.replicaOf(version));
        here.versioning(false);
        here.reject(Fault.INVALID_BUCKET_STATE, here.replicaOf(version));
        here.versioning(true);
        here.accept(here.replicaOf(version));
        here.reject(Fault.REPLICA_EXISTS, here.replicaOf(version));
        long future = here.now().plus(Duration.ofHours(25)).toEpochMilli();
        Replica ahead = Replica.replicated(VersionId.global(1, 9), here.now(), future);
        here.reject(Fault.INVALID_ARGUMENT, new Command.PutReplicaMarker(BUCKET, KEY, ahead));
        for (ChangeStamps stamps : List.of(new ChangeStamps(future, 0), new ChangeStamps(0, future))) {
            here.reject(
                    Fault.INVALID_ARGUMENT,
                    new Command.AmendReplica(
                            BUCKET, KEY, ReplicationSite.propertiesOf(version).withStamps(stamps), Map.of()));
        }
        there.pass(Duration.ofMinutes(16));
        here.reject(Fault.INVALID_ARGUMENT, here.replicaOf(there.write(2)));
    }

    @Test
    void localWriteIsNewestOnBothSitesIfTheOtherClockIsAhead() throws Exception {
        there.replicate().pass(Duration.ofMinutes(10));
        here.replicate().receive(List.of(there.write(1)));
        here.write(2);
        here.delete();
        there.receive(here.versions());
        assertThat(there.versions()).extracting(ObjectInfo::size).containsExactly(0L, 2L, 1L);
    }

    @Test
    void neverTouchesAnotherVersionWithTheSameNullOrHexId() throws Exception {
        there.pass(Duration.ofSeconds(1));
        for (ReplicationSite site : List.of(here, there)) {
            site.write(1);
            site.versioning(true);
            site.write(2);
            site.replicate();
        }
        List<ObjectInfo> before = here.versions();
        for (ObjectInfo other : there.versions()) {
            Replica replica = ReplicationSite.propertiesOf(other);
            here.reject(Fault.REPLICA_CONFLICT, here.replicaOf(other));
            here.reject(Fault.REPLICA_CONFLICT, new Command.AmendReplica(BUCKET, KEY, replica, Map.of("a", "1")));
            here.reject(Fault.REPLICA_CONFLICT, new Command.RemoveReplica(BUCKET, KEY, replica));
            here.reject(Fault.REPLICA_CONFLICT, removal(other));
        }
        assertThat(here.versions()).isEqualTo(before);
    }

    @Test
    void releasesOnlyAHoldThatReplicationPlaced() throws Exception {
        ObjectInfo version = there.replicate().write(1);
        ObjectInfo held = hold(there, true);
        here.replicate().receive(List.of(held));
        here.reject(Fault.ACCESS_DENIED, removal(version));
        here.receive(List.of(hold(there, false), held));
        assertThat(here.stat(version).extras().lock().hasLegalHold()).isFalse();

        hold(here, true);
        there.pass(Duration.ofMinutes(1));
        here.receive(List.of(hold(there, true), hold(there, false)));
        assertThat(here.stat(version).extras().lock().hasLegalHold()).isTrue();
    }

    @Test
    void appliesTheDefaultRetentionAndNeverWeakensIt() throws Exception {
        here.replicate()
                .accept(new Command.SetObjectLock(
                        BUCKET, new BucketLock(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 1, 0)))));
        ObjectInfo version = there.replicate().write(1);
        here.receive(List.of(version));
        Retention kept = here.stat(version).extras().lock().retention().orElseThrow();
        here.receive(List.of(retain(Mode.GOVERNANCE, 48), retain(Mode.COMPLIANCE, 1)));
        assertThat(here.stat(version).extras().lock().retention()).contains(kept);
        here.reject(Fault.ACCESS_DENIED, removal(version));

        ObjectInfo longer = retain(Mode.COMPLIANCE, 72);
        here.receive(List.of(longer));
        assertThat(here.stat(version).extras().lock()).isEqualTo(longer.extras().lock());
    }

    @Test
    void keepsAnExpiredRetentionInsteadOfTheDefault() throws Exception {
        here.replicate()
                .accept(new Command.SetObjectLock(
                        BUCKET, new BucketLock(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 30, 0)))));
        there.replicate().write(1);
        ObjectInfo version = retain(Mode.GOVERNANCE, 1);
        here.pass(Duration.ofHours(2));
        here.receive(List.of(version));
        assertThat(here.stat(version).extras().lock())
                .isEqualTo(version.extras().lock());
    }

    @Test
    void importCannotChangeAReplicatedVersion() throws Exception {
        ObjectInfo version = there.write(1);
        here.replicate().receive(List.of(version));
        here.accept(new Command.SetDocument(BUCKET, DocumentKind.IMPORT, Optional.of(RandomReplicas.MARK)));
        Replica imported = Replica.imported(VersionId.NULL, version.lastModified(), version.orderMillis() + 1);
        here.reject(Fault.REPLICA_CONFLICT, new Command.RemoveReplica(BUCKET, KEY, imported));
        here.reject(Fault.REPLICA_CONFLICT, here.write(KEY, 2, Map.of(), Optional.of(imported)));
    }

    @Test
    void renumberedVersionsKeepTheirIdentityAndTheirPlaceInAListing() throws Exception {
        ObjectInfo late = there.replicate().write(1);
        here.pass(Duration.ofSeconds(1));
        ObjectInfo unversioned = here.write(2);
        here.versioning(true);
        ObjectInfo hex = here.write(3);
        ObjectInfo lastListed = here.replicate().write(4);
        here.write(5);
        Query.VersionsMarker next =
                here.page(Query.VersionsMarker.START, 2).next().orElseThrow();
        here.receive(List.of(late));

        for (ObjectInfo before : List.of(unversioned, hex, lastListed)) {
            ObjectInfo after = here.stat(before);
            assertThat(after.version()).isGreaterThan(before.version());
            assertThat(after.changed()).isEqualTo(before.changed());
            assertThat(ReplicationSite.propertiesOf(after)).isEqualTo(ReplicationSite.propertiesOf(before));
        }
        Query.VersionsMarker byId = new Query.VersionsMarker(KEY.bytes(), Optional.of(lastListed.versionId()));
        assertThat(here.page(byId, 10).versions()).extracting(ObjectInfo::size).containsExactly(3L, 2L, 1L);
        assertThat(here.accept(removal(lastListed)).removed()).isTrue();
        assertThat(here.page(next, 10).versions()).extracting(ObjectInfo::size).containsExactly(3L, 2L, 1L);
    }

    @Test
    void renumberingDoesNotMarkAReplicaAsChangedByAClient() throws Exception {
        List<ObjectInfo> versions = List.of(there.replicate().write(1), there.write(2), there.write(3));
        here.replicate().receive(List.of(versions.get(2), versions.get(0), versions.get(1)));
        for (ObjectInfo version : versions) {
            assertThat(here.stat(version).tracking().changed()).isZero();
        }
    }

    @Test
    void limitsTheVersionsThatOneEntryRenumbers() throws Exception {
        List<ObjectInfo> late = List.of(there.replicate().write(1), there.write(2));
        here.replicate().pass(Duration.ofSeconds(1));
        here.applyTogether(
                Collections.nCopies(Renumbering.MAX_VERSIONS, Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE)));
        assertThat(here.applyTogether(List.of(here.replicaOf(late.get(0)), here.replicaOf(late.get(1)))))
                .containsExactly(Fault.SLOW_DOWN);
        here.delete();
        assertThat(here.applyTogether(Collections.nCopies(2, here.replicaOf(late.get(1)))))
                .containsExactly(Fault.REPLICA_CONFLICT, Fault.SLOW_DOWN);

        here.delete(here.versions().get(0).versionId());
        here.accept(here.replicaOf(late.get(1)));
    }

    private ObjectInfo retain(Mode mode, int hours) throws Exception {
        Retention retention = new Retention(mode, there.now().plus(Duration.ofHours(hours)));
        return there.accept(new Command.SetRetention(BUCKET, KEY, Optional.empty(), Optional.of(retention), true));
    }

    private static ObjectInfo hold(ReplicationSite site, boolean on) throws Exception {
        return site.accept(new Command.SetLegalHold(BUCKET, KEY, Optional.empty(), on));
    }

    private static Command.RemoveReplica removal(ObjectInfo version) {
        return new Command.RemoveReplica(BUCKET, KEY, Replica.replicated(version.versionId(), Instant.EPOCH, 0));
    }
}
