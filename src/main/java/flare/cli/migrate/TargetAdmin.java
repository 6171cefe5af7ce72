package flare.cli.migrate;

import flare.admin.json.target.TargetStatus;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** The calls that an import makes to Flare's admin API. */
public interface TargetAdmin {

    String url();

    Set<String> listBuckets();

    /** Returns the notification and replication targets. */
    List<TargetStatus> listTargets();

    /** Returns the number of object bytes that still fit, or empty if the server does not know it yet. */
    OptionalLong freeBytes();

    /** Sets a bucket's size limit and keeps its limit on objects. Returns false if the limit was already set. */
    boolean setQuota(String bucket, long maxBytes);

    /** Imports the zip file of MinIO's IAM export, and returns the entries for the report. */
    List<ImportReport.Entry> importUsers(byte[] export, boolean dryRun);

    /** Returns true if the bucket has this quota or a stricter one, which an import never raises. */
    boolean hasQuota(String bucket, long maxBytes);

    /** Creates a named key for SSE-KMS, and returns false if it already exists. Thread-safe. */
    boolean createKey(String name);
}
