package flare.admin;

import flare.admin.json.Status;
import flare.metadata.Query;
import flare.model.prefix.PrefixUsage;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The readiness and status of a process. Every process reports them, even without access to the metadata. */
public interface ProcessStatus {
    /** Returns the reasons why the process cannot serve requests now, or an empty list. Never fails. */
    CompletionStage<List<String>> notReadyReasons();

    /** Returns the reasons why a load balancer should send no requests to the process ({@link ServingCheck}). */
    CompletionStage<List<String>> notServingReasons();

    /** Returns the status. A missing Raft leader is reported in the status and is not a failure. */
    CompletionStage<Status> status();

    /** Returns the space used by the first {@code limit} buckets. Fails if the metadata is unavailable. */
    CompletionStage<Query.BucketSpacePage> bucketSpace(int limit);

    /** Returns the usage of the declared prefixes. Fails if the metadata is unavailable. */
    CompletionStage<List<PrefixUsage>> prefixUsage(Query.ListPrefixUsage query);
}
