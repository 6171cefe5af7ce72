package flare.metadata.fsck;

import flare.metadata.codec.ChangeCodec;
import flare.metadata.rows.ChangeRows;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.wire.BucketPairValue;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.PairOwnerValue;
import flare.metadata.wire.SubscriptionRow;
import flare.metadata.wire.TargetValue;
import flare.model.change.SubscriptionId;
import flare.model.target.TargetName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the reservations of bucket pairs. A target reserves only pairs that it allows, each for one owner, and a pair in
 * use is reserved for the owner of its bucket. A missing reservation of an unused pair cannot be detected.
 */
final class FsckPairOwners {
    private final RowReader reader;
    private final ChangeRows rows;
    private final FsckFindings findings;

    FsckPairOwners(RowReader reader, FsckFindings findings) {
        this.reader = reader;
        this.rows = new ChangeRows(reader);
        this.findings = findings;
    }

    void check() {
        Set<ByteBuffer> validKeys = new HashSet<>();
        for (TargetValue target : rows.targets()) {
            TargetName name = new TargetName(target.getName());
            validKeys.add(ByteBuffer.wrap(ChangeRows.pairOwnersKey(name)));
            checkTarget(name, Set.copyOf(target.getPairsList()));
        }
        reader.forEach(Family.CHANGE, ChangeRows.PAIR_OWNERS, Keys.prefixEnd(ChangeRows.PAIR_OWNERS), scan -> {
            findings.row();
            byte[] key = scan.key();
            if (!validKeys.contains(ByteBuffer.wrap(key))) {
                String name = new String(key, StandardCharsets.UTF_8).substring(ChangeRows.PAIR_OWNERS.length);
                findings.problem(
                        "Bucket pairs are reserved for target " + name + ", which does not exist",
                        batch -> batch.delete(Family.CHANGE, key));
            }
        });
    }

    private void checkTarget(TargetName target, Set<BucketPairValue> allowed) {
        List<PairOwnerValue> stored = rows.pairOwners(target);
        Map<BucketPairValue, PairOwnerValue> expected = new LinkedHashMap<>();
        stored.forEach(reserved -> expected.putIfAbsent(reserved.getPair(), reserved));
        rows.forEach(ChangeRows.SUBSCRIPTIONS, SubscriptionRow.parser(), subscription -> {
            SubscriptionId id = ChangeCodec.decode(subscription.getId());
            if (id.target().equals(target)) {
                findNeeded(id).ifPresent(needed -> expected.put(needed.getPair(), needed));
            }
        });
        expected.keySet().retainAll(allowed);
        if (!stored.equals(List.copyOf(expected.values()))) {
            findings.problem(
                    "The reserved bucket pairs of target " + target
                            + " do not match its pairs or the owners of their buckets",
                    batch -> ChangeRows.putPairOwners(batch, target, expected.values()));
        }
    }

    /** Returns the reservation that a subscription needs, or empty for notifications and for a deleted bucket. */
    private Optional<PairOwnerValue> findNeeded(SubscriptionId id) {
        BucketRow bucket = reader.read(Family.BUCKET, Keys.bucket(id.bucket()), BucketRow.parser());
        if (bucket == null) {
            return Optional.empty();
        }
        return id.remoteBucket()
                .map(remote -> PairOwnerValue.newBuilder()
                        .setPair(BucketPairValue.newBuilder()
                                .setLocal(bucket.getName())
                                .setRemote(remote.value()))
                        .setOwner(bucket.getOwner())
                        .build());
    }
}
