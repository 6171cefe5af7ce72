package flare.s3.route;

import flare.model.user.S3Actions;

@SuppressWarnings("ImmutableEnumChecker") // Rule is immutable because it copies its sets
public enum BucketRoute implements S3Route {
    CREATE_BUCKET(
            "CreateBucket",
            Rule.plain("PUT", "s3:CreateBucket")
                    .withHeaders(HeaderList.OBJECT_LOCK, "x-amz-object-ownership", "if-none-match")),
    HEAD_BUCKET("HeadBucket", Rule.plain("HEAD", "s3:ListBucket")),
    DELETE_BUCKET("DeleteBucket", Rule.plain("DELETE", "s3:DeleteBucket")),
    GET_LOCATION("GetBucketLocation", Rule.by("location", "GET", "s3:GetBucketLocation")),

    LIST_OBJECTS(
            "ListObjects",
            Rule.plain("GET", "s3:ListBucket", "prefix", "delimiter", "max-keys", "marker", "encoding-type")),
    LIST_OBJECTS_V2(
            "ListObjectsV2",
            Rule.by(
                    "list-type",
                    "GET",
                    "s3:ListBucket",
                    "prefix",
                    "delimiter",
                    "max-keys",
                    "continuation-token",
                    "start-after",
                    "encoding-type",
                    "fetch-owner")),
    LIST_VERSIONS(
            "ListObjectVersions",
            Rule.by(
                    "versions",
                    "GET",
                    "s3:ListBucketVersions",
                    "prefix",
                    "delimiter",
                    "max-keys",
                    "key-marker",
                    "version-id-marker",
                    "encoding-type")),
    LIST_UPLOADS(
            "ListMultipartUploads",
            Rule.by(
                    "uploads",
                    "GET",
                    "s3:ListBucketMultipartUploads",
                    "prefix",
                    "delimiter",
                    "max-uploads",
                    "key-marker",
                    "upload-id-marker",
                    "encoding-type")),

    POST_OBJECT("PostObject", Rule.plain("POST", "s3:PutObject")),
    DELETE_OBJECTS("DeleteObjects", Rule.by("delete", "POST", "s3:DeleteObject")),

    GET_VERSIONING("GetBucketVersioning", Rule.by("versioning", "GET", "s3:GetBucketVersioning")),
    PUT_VERSIONING(
            "PutBucketVersioning",
            Rule.by("versioning", "PUT", "s3:PutBucketVersioning").withEtag()),
    GET_POLICY("GetBucketPolicy", Rule.by("policy", "GET", "s3:GetBucketPolicy")),
    PUT_POLICY("PutBucketPolicy", Rule.by("policy", "PUT", "s3:PutBucketPolicy").withEtag()),
    DELETE_POLICY(
            "DeleteBucketPolicy",
            Rule.by("policy", "DELETE", "s3:DeleteBucketPolicy").withEtag()),
    GET_POLICY_STATUS("GetBucketPolicyStatus", Rule.by("policyStatus", "GET", "s3:GetBucketPolicyStatus")),
    GET_ACL("GetBucketAcl", Rule.by("acl", "GET", "s3:GetBucketAcl")),
    PUT_ACL("PutBucketAcl", Rule.by("acl", "PUT", "s3:PutBucketAcl").withEtag()),
    GET_OWNERSHIP("GetBucketOwnershipControls", Rule.by("ownershipControls", "GET", "s3:GetBucketOwnershipControls")),
    PUT_OWNERSHIP(
            "PutBucketOwnershipControls",
            Rule.by("ownershipControls", "PUT", "s3:PutBucketOwnershipControls").withEtag()),
    DELETE_OWNERSHIP(
            "DeleteBucketOwnershipControls",
            Rule.by("ownershipControls", "DELETE", "s3:PutBucketOwnershipControls")
                    .withEtag()),
    GET_PUBLIC_ACCESS("GetPublicAccessBlock", Rule.by("publicAccessBlock", "GET", "s3:GetBucketPublicAccessBlock")),
    PUT_PUBLIC_ACCESS(
            "PutPublicAccessBlock",
            Rule.by("publicAccessBlock", "PUT", "s3:PutBucketPublicAccessBlock").withEtag()),
    DELETE_PUBLIC_ACCESS(
            "DeletePublicAccessBlock",
            Rule.by("publicAccessBlock", "DELETE", "s3:PutBucketPublicAccessBlock")
                    .withEtag()),
    GET_TAGGING("GetBucketTagging", Rule.by("tagging", "GET", "s3:GetBucketTagging")),
    PUT_TAGGING(
            "PutBucketTagging", Rule.by("tagging", "PUT", "s3:PutBucketTagging").withEtag()),
    DELETE_TAGGING(
            "DeleteBucketTagging",
            Rule.by("tagging", "DELETE", "s3:PutBucketTagging").withEtag()),
    GET_CORS("GetBucketCors", Rule.by("cors", "GET", "s3:GetBucketCORS")),
    PUT_CORS("PutBucketCors", Rule.by("cors", "PUT", "s3:PutBucketCORS").withEtag()),
    DELETE_CORS(
            "DeleteBucketCors", Rule.by("cors", "DELETE", "s3:PutBucketCORS").withEtag()),
    GET_REQUEST_PAYMENT("GetBucketRequestPayment", Rule.by("requestPayment", "GET", "s3:GetBucketRequestPayment")),
    PUT_REQUEST_PAYMENT(
            "PutBucketRequestPayment",
            Rule.by("requestPayment", "PUT", "s3:PutBucketRequestPayment").withEtag()),
    GET_OBJECT_LOCK("GetObjectLockConfiguration", Rule.by("object-lock", "GET", "s3:GetBucketObjectLockConfiguration")),
    PUT_OBJECT_LOCK(
            "PutObjectLockConfiguration",
            Rule.by("object-lock", "PUT", "s3:PutBucketObjectLockConfiguration").withEtag()),

    GET_ENCRYPTION("GetBucketEncryption", Rule.by("encryption", "GET", "s3:GetEncryptionConfiguration")),
    PUT_ENCRYPTION(
            "PutBucketEncryption",
            Rule.by("encryption", "PUT", "s3:PutEncryptionConfiguration").withEtag()),
    DELETE_ENCRYPTION(
            "DeleteBucketEncryption",
            Rule.by("encryption", "DELETE", "s3:PutEncryptionConfiguration").withEtag()),

    GET_LIFECYCLE(
            "GetBucketLifecycleConfiguration",
            Rule.by("lifecycle", "GET", "s3:GetLifecycleConfiguration", "withUpdatedAt")),
    PUT_LIFECYCLE(
            "PutBucketLifecycleConfiguration",
            Rule.by("lifecycle", "PUT", "s3:PutLifecycleConfiguration")
                    .withEtag()
                    .withHeaders(HeaderList.TRANSITION_SIZE)),
    DELETE_LIFECYCLE(
            "DeleteBucketLifecycle",
            Rule.by("lifecycle", "DELETE", "s3:PutLifecycleConfiguration").withEtag()),

    GET_WEBSITE("GetBucketWebsite", Rule.by("website", "GET", "s3:GetBucketWebsite")),
    PUT_WEBSITE(
            "PutBucketWebsite", Rule.by("website", "PUT", "s3:PutBucketWebsite").withEtag()),
    DELETE_WEBSITE(
            "DeleteBucketWebsite",
            Rule.by("website", "DELETE", "s3:DeleteBucketWebsite").withEtag()),

    LISTEN("ListenBucketNotification", Rule.by("events", "GET", S3Actions.LISTEN, "prefix", "suffix", "ping")),
    LIST_CHANGES("ListBucketChanges", Rule.by("changes", "GET", S3Actions.LISTEN, "after", "prefix", "limit", "wait")),
    // All buckets share the space for change logs, so only administrators configure a feed.
    GET_FEED("GetBucketChangeFeed", Rule.by("flare-feed", "GET", "s3:GetBucketNotification")),
    PUT_FEED(
            "PutBucketChangeFeed",
            Rule.by("flare-feed", "PUT", "flare:Administer").withEtag()),
    DELETE_FEED(
            "DeleteBucketChangeFeed",
            Rule.by("flare-feed", "DELETE", "flare:Administer").withEtag()),

    // The fast disks are shared by all buckets, so only administrators choose a class.
    GET_CLASS("GetBucketDiskClass", Rule.by("flare-class", "GET", "s3:GetLifecycleConfiguration")),
    PUT_CLASS(
            "PutBucketDiskClass",
            Rule.by("flare-class", "PUT", "flare:Administer").withEtag()),
    DELETE_CLASS(
            "DeleteBucketDiskClass",
            Rule.by("flare-class", "DELETE", "flare:Administer").withEtag()),

    GET_IMPORT("GetBucketImport", Rule.by("flare-import", "GET", "flare:Replicate")),
    PUT_IMPORT("PutBucketImport", Rule.by("flare-import", "PUT", "flare:Replicate")),
    DELETE_IMPORT("DeleteBucketImport", Rule.by("flare-import", "DELETE", "flare:Replicate")),

    GET_REPLICATION("GetBucketReplication", Rule.by("replication", "GET", "s3:GetReplicationConfiguration")),
    PUT_REPLICATION(
            "PutBucketReplication",
            Rule.by("replication", "PUT", "s3:PutReplicationConfiguration")
                    .withEtag()
                    .withHeaders("x-amz-bucket-object-lock-token")),
    DELETE_REPLICATION(
            "DeleteBucketReplication",
            Rule.by("replication", "DELETE", "s3:PutReplicationConfiguration").withEtag()),

    // Unsupported configurations. UnsupportedConfigHandlers responds as S3 does for an unconfigured bucket.
    GET_LOGGING("GetBucketLogging", Rule.by("logging", "GET", "s3:GetBucketLogging")),
    PUT_LOGGING("PutBucketLogging", Rule.by("logging", "PUT", "s3:PutBucketLogging")),
    GET_NOTIFICATION("GetBucketNotificationConfiguration", Rule.by("notification", "GET", "s3:GetBucketNotification")),
    PUT_NOTIFICATION(
            "PutBucketNotificationConfiguration",
            Rule.by("notification", "PUT", "s3:PutBucketNotification")
                    .withEtag()
                    .withHeaders(HeaderList.SKIP_VALIDATION)),
    GET_ACCELERATE("GetBucketAccelerateConfiguration", Rule.by("accelerate", "GET", "s3:GetAccelerateConfiguration")),
    GET_INVENTORY("GetBucketInventoryConfiguration", Rule.listed("inventory", "s3:GetInventoryConfiguration")),
    GET_ANALYTICS("GetBucketAnalyticsConfiguration", Rule.listed("analytics", "s3:GetAnalyticsConfiguration")),
    GET_METRICS("GetBucketMetricsConfiguration", Rule.listed("metrics", "s3:GetMetricsConfiguration")),
    GET_TIERING(
            "GetBucketIntelligentTieringConfiguration",
            Rule.listed("intelligent-tiering", "s3:GetIntelligentTieringConfiguration"));

    private final String operation;
    private final Rule rule;

    BucketRoute(String operation, Rule rule) {
        this.operation = operation;
        this.rule = rule;
    }

    @Override
    public Rule rule() {
        return rule;
    }

    @Override
    public String operation() {
        return operation;
    }
}
