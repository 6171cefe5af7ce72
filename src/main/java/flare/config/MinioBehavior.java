package flare.config;

/**
 * The cases in which the server answers as MinIO does, and not as Amazon S3 does (docs/from-minio.md).
 *
 * @param anyRegion true if signatures and location constraints may name any region
 * @param ignoresCannedAcls true if a canned ACL that a new object or bucket cannot have is ignored instead of rejected
 * @param sessionPolicies true if session policies have their meaning in MinIO
 */
public record MinioBehavior(boolean anyRegion, boolean ignoresCannedAcls, boolean sessionPolicies) {

    public static MinioBehavior of(S3Settings settings) {
        boolean compatible = settings.minioCompatible();
        return new MinioBehavior(
                settings.anyRegion().orElse(compatible && settings.region().equals("us-east-1")),
                compatible,
                settings.minioSessionPolicies().orElse(compatible));
    }
}
