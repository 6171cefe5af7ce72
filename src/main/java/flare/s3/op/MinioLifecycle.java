package flare.s3.op;

import flare.s3.wire.XmlElement;
import java.util.Map;

/** MinIO's extensions of lifecycle rules. Neither S3 nor Flare has them, so the error explains how to change an imported rule. */
final class MinioLifecycle {

    private static final String NONCURRENT_WARNING =
            " NoncurrentVersionExpiration also deletes the old versions of objects that still exist";

    private static final Map<String, String> REMEDIES = Map.of(
            "ExpiredObjectAllVersions",
            "Remove it. To delete older versions as well, add NoncurrentVersionExpiration to the rule."
                    + NONCURRENT_WARNING,
            "AllVersionsExpiration",
            "Replace it with Expiration and NoncurrentVersionExpiration." + NONCURRENT_WARNING,
            "DelMarkerExpiration",
            "Replace it with NoncurrentVersionExpiration, and ExpiredObjectDeleteMarker in Expiration."
                    + NONCURRENT_WARNING,
            "MaxNoncurrentVersions",
            "Rename it to NewerNoncurrentVersions");

    private MinioLifecycle() {}

    /** Throws MALFORMED_XML if a child of the rule or action is one of MinIO's extensions. */
    static void rejectExtensions(XmlElement parent) {
        for (XmlElement child : parent.children()) {
            String remedy = REMEDIES.get(child.name());
            if (remedy != null) {
                throw XmlElement.malformed(
                        child.name() + " is a MinIO extension that Flare does not support. " + remedy);
            }
        }
    }
}
