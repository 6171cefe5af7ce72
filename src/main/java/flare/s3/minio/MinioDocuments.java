package flare.s3.minio;

import flare.auth.policy.Policy;
import flare.config.MinioBehavior;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.xml.XmlElement;

/** Recognizes the forms of bucket settings that only MinIO accepts. */
public final class MinioDocuments {

    private MinioDocuments() {}

    /** Rejects exclusions from versioning, but accepts the empty elements that MinIO's clients write for none. */
    public static XmlElement parseVersioning(byte[] document) {
        XmlElement root = XmlElement.parse(document, "VersioningConfiguration")
                .allowOnly("Status", "MfaDelete", "ExcludedPrefixes", "ExcludeFolders");
        String folders = root.optionalValue("ExcludeFolders").orElse("");
        if (!(folders.isEmpty() || folders.equalsIgnoreCase("false"))
                || root.all("ExcludedPrefixes").stream()
                        .anyMatch(list -> !list.children().isEmpty())) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "ExcludedPrefixes and ExcludeFolders are not implemented. Enable versioning without them, and add a"
                            + " lifecycle rule that expires the noncurrent versions of those prefixes");
        }
        return root;
    }

    /** Returns true for a policy with an empty list of statements, which applications send to make a bucket private. */
    public static boolean removesPolicy(byte[] document, MinioBehavior minio) {
        return minio.has(MinioBehavior.Rule.EMPTY_BUCKET_POLICY) && Policy.hasNoStatements(document);
    }
}
