package flare.admin;

import flare.admin.json.ApplyRequest;
import flare.admin.json.ApplyResult;
import java.util.concurrent.CompletionStage;

/** Applies declarations of buckets and users for the admin API. */
@FunctionalInterface
public interface Declarations {

    /**
     * Applies a declaration, unless one of its changes is known to conflict with the cluster's state. Fails with
     * INVALID_ARGUMENT if the declaration has a mistake.
     *
     * @param dryRun true to only list the changes
     */
    CompletionStage<ApplyResult> apply(ApplyRequest request, boolean dryRun);
}
