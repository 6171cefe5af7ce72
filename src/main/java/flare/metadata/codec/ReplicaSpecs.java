package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import flare.metadata.wire.ReplicaValue;
import flare.metadata.wire.TrackingValue;
import flare.model.ChangeStamps;
import flare.model.ObjectExtras;
import flare.model.VersionTracking;
import flare.model.replica.Replica;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Specs of the replica writes that have no content, and the encoding of the replica that all replica writes carry. */
final class ReplicaSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.PutReplicaMarker.class, Operation::getPutReplicaMarker)
                    .checked(ReplicaSpecs::check)
                    .with(Trait.GROWS),
            CommandSpec.of(Command.AmendReplica.class, Operation::getAmendReplica)
                    .checked(amend -> CommandCheck.extras(ObjectExtras.NONE.withTags(amend.tags()))),
            CommandSpec.of(Command.RemoveReplica.class, Operation::getRemoveReplica));

    private ReplicaSpecs() {}

    static TrackingValue write(VersionTracking tracking) {
        return TrackingValue.newBuilder()
                .setOrderOffsetMillis(tracking.orderOffsetMillis())
                .setTagsMillis(tracking.stamps().tagsMillis())
                .setHoldMillis(tracking.stamps().holdMillis())
                .setChanged(tracking.changed())
                .setRestored(tracking.restored())
                .setLifecycleMarker(tracking.lifecycleMarker())
                .setHoldReplicated(tracking.holdReplicated())
                .build();
    }

    static VersionTracking read(TrackingValue tracking) {
        return new VersionTracking(
                tracking.getOrderOffsetMillis(),
                new ChangeStamps(tracking.getTagsMillis(), tracking.getHoldMillis()),
                tracking.getChanged(),
                tracking.getHoldReplicated(),
                tracking.getLifecycleMarker(),
                tracking.getRestored());
    }

    static ReplicaValue write(Replica replica) {
        ReplicaValue.Builder encoded = ReplicaValue.newBuilder()
                .setId(ValueCodec.encode(replica.id()))
                .setModifiedMillis(replica.modified().toEpochMilli())
                .setTagsMillis(replica.stamps().tagsMillis())
                .setHoldMillis(replica.stamps().holdMillis())
                .setProvenance(ValueCodec.encode(replica.provenance(), replica.modified()));
        replica.etag().ifPresent(encoded::setEtag);
        if (!replica.lock().isNone()) {
            encoded.setLock(LockCodec.encode(replica.lock()));
        }
        return encoded.build();
    }

    static Replica read(ReplicaValue replica) {
        return new Replica(
                ValueCodec.decode(replica.getId()),
                Instant.ofEpochMilli(replica.getModifiedMillis()),
                ValueCodec.decode(replica.getProvenance(), replica.getModifiedMillis()),
                replica.hasEtag() ? Optional.of(replica.getEtag()) : Optional.empty(),
                LockCodec.decode(replica.getLock()),
                new ChangeStamps(replica.getTagsMillis(), replica.getHoldMillis()));
    }

    private static void check(Command.PutReplicaMarker put) {
        Replica marker = put.replica();
        CommandCheck.require(marker.lock().isNone(), "lock for a delete marker", marker.lock());
        CommandCheck.require(
                marker.etag().isEmpty(),
                "ETag for a delete marker",
                marker.etag().orElse(""));
    }
}
