package flare.telemetry.audit;

import java.util.List;
import java.util.Set;

/**
 * The source of an audit line, with the query parameters that the line may show. All other parameters are omitted,
 * because a list of secret parameters could never be complete.
 */
public enum AuditApi {
    S3("s3", Parameters.OF_S3),
    WEBSITE("website", ""),
    STS("sts", ""),
    MINIO_ADMIN("minio-admin", "accessKey group isGroup name policy policyName status user userOrGroup users"),
    ADMIN("admin", Parameters.OF_ADMIN),
    CONSOLE("console", Parameters.OF_S3 + " " + Parameters.OF_ADMIN),
    /** An S3 operation that the server runs for the console, the admin API or a declaration. */
    INTERNAL("internal", Parameters.OF_S3),
    LIFECYCLE("lifecycle", "");

    private static final class Parameters {
        static final String OF_S3 =
                "after delimiter events partNumber prefix suffix uploadId versionId x-amz-copy-source";
        static final String OF_ADMIN = "action all bucket coding copies dry-run failure-domain feature-level force id"
                + " key max-bytes max-objects older-than orphans peer resource setting strategy url version weight zone"
                + " after destination no-check no-delete-markers no-existing prefix target through version-deletes with-replicas"
                + " at before delete-newer keep point to user";
    }

    final String jsonName;

    @SuppressWarnings("ImmutableEnumChecker") // Set.copyOf returns an immutable set.
    final Set<String> shownParameters;

    AuditApi(String jsonName, String shownParameters) {
        this.jsonName = jsonName;
        this.shownParameters =
                shownParameters.isEmpty() ? Set.of() : Set.copyOf(List.of(shownParameters.split(" ", -1)));
    }
}
