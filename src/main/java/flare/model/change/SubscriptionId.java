package flare.model.change;

import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.target.TargetName;
import java.util.Optional;

/**
 * A bucket and one destination of its changes.
 *
 * @param remoteBucket the bucket at the target for replication, or empty for notifications
 */
public record SubscriptionId(BucketId bucket, TargetName target, Optional<BucketName> remoteBucket) {

    public Purpose purpose() {
        return remoteBucket.isPresent() ? Purpose.REPLICATION : Purpose.NOTIFICATION;
    }
}
