package flare.s3.op;

import flare.auth.policy.Policy;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.lifecycle.LifecycleRules;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.rules.NotificationRules;
import flare.object.rules.ReplicationRules;
import flare.s3.web.WebsiteConfig;
import flare.s3.wire.S3Xml;
import flare.s3.wire.TagSet;
import java.util.Map;
import java.util.Optional;

/** Validates the configuration documents of a bucket with the parsers of their handlers, without storing them. */
public final class ConfigDocuments {

    private ConfigDocuments() {}

    /**
     * Returns the document that a GET of the subresource would return after a PUT of {@code document}. Throws
     * {@link FlareException} if the document is invalid for the bucket in every state.
     */
    public static byte[] normalize(BucketName bucket, String subresource, byte[] document) {
        return switch (subresource) {
            case "versioning" -> S3Xml.versioning(BucketHandlers.parseVersioning(document));
            case "object-lock" -> ObjectLockHandler.document(ObjectLockHandler.parse(document));
            case "encryption" -> EncryptionRules.parse(document);
            case "lifecycle" -> LifecycleXml.write(LifecycleXml.parseWithStableIds(document));
            case "cors" -> limit(DocumentKind.CORS, CorsRules.parse(document).document());
            case "tagging" ->
                limit(DocumentKind.TAGGING, S3Xml.tagging(TagSet.ofDocument(document, BucketConfigHandlers.MAX_TAGS)));
            case "ownershipControls" -> AccessHandlers.document(AccessHandlers.parseOwnership(document));
            case "publicAccessBlock" -> AccessHandlers.document(AccessHandlers.parsePublicAccess(document));
            case "flare-feed" -> FeedHandlers.document(FeedHandlers.parse(document));
            case "flare-class" -> BucketConfigHandlers.normalizeClass(document);
            case "website" -> WebsiteConfig.normalize(document);
            case "notification" -> NotificationXml.normalize(document);
            case "replication" -> {
                ReplicationRules.parseNew(document);
                yield document;
            }
            case "policy" -> {
                Policy.ofNewBucketPolicy(document, bucket);
                yield document;
            }
            default -> throw new IllegalStateException("No parser for the subresource " + subresource);
        };
    }

    public static LifecycleRules parseLifecycle(byte[] document) {
        return LifecycleXml.parseWithStableIds(document).toRules();
    }

    /** Returns a document that includes the minimum size of transitions, which S3 returns in a header. */
    public static byte[] exportLifecycle(LifecycleRules rules) {
        return LifecycleXml.write(new LifecycleXml.Document(rules.rules(), Optional.of(rules.minimumSize())));
    }

    public static NotificationRules parseNotifications(byte[] document, Map<TargetName, TargetKind> targets) {
        return NotificationXml.parse(document, targets);
    }

    private static byte[] limit(DocumentKind kind, byte[] document) {
        if (document.length > kind.maxBytes()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The document has " + document.length + " bytes, but the limit is " + kind.maxBytes());
        }
        return document;
    }
}
