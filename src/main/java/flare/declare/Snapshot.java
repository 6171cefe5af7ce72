package flare.declare;

import flare.model.BucketInfo;
import flare.model.BucketName;
import flare.model.Quota;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.Map;

/**
 * The part of the cluster's state that a declaration refers to. Buckets and users that do not exist have no entry.
 *
 * @param users the declared users, and the users that the declared bucket policies name
 * @param keyHolders the user who has each declared access key
 */
record Snapshot(
        int featureLevel,
        Map<BucketName, Bucket> buckets,
        Map<UserName, UserInfo> users,
        Map<String, UserName> keyHolders) {

    /**
     * @param documents the S3 documents of the declared settings that the bucket has
     * @param quota valid only if the declaration names a quota
     */
    record Bucket(BucketInfo info, Map<BucketSetting, String> documents, Quota quota) {}
}
