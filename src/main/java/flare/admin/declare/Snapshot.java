package flare.admin.declare;

import flare.metadata.Query;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.Quota;
import flare.model.change.Subscription;
import flare.model.history.BucketHistory;
import flare.model.prefix.PrefixRule;
import flare.model.target.Target;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of the cluster's state that a declaration refers to. Anything that does not exist has no entry.
 *
 * @param defaultHistory the period that new buckets get; valid only if the declaration names a history
 * @param users the declared users, and the users that the declared bucket policies name
 * @param keyHolders the user who has each declared access key
 * @param keyLimits the limit of each declared access key that has one
 * @param policies the named policies that are declared or attached
 * @param groups the groups that are declared or joined
 * @param targets all targets of the cluster
 */
record Snapshot(
        int featureLevel,
        boolean canPurgeHistory,
        Duration defaultHistory,
        Map<BucketName, Bucket> buckets,
        Map<UserName, UserInfo> users,
        Map<String, UserName> keyHolders,
        Map<String, Document> keyLimits,
        Map<PolicyName, Document> policies,
        Map<GroupName, GroupInfo> groups,
        List<Target> targets,
        Query.MasterKeys keys) {

    /**
     * @param documents the S3 documents of the declared settings that the bucket has, and of its replication if versioning is declared
     * @param quota valid only if the declaration names a quota
     * @param history valid only if the declaration names it
     * @param prefixes valid only if the declaration names them
     * @param subscriptions the notification subscriptions; valid only if the declaration names notifications
     */
    record Bucket(
            BucketInfo info,
            Map<BucketSetting, String> documents,
            Quota quota,
            List<Subscription> subscriptions,
            Optional<BucketHistory> history,
            List<PrefixRule> prefixes) {}
}
