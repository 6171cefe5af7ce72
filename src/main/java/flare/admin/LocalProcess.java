package flare.admin;

import flare.admin.json.Status;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.prefix.PrefixUsage;
import flare.telemetry.BuildInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The status of a process that cannot access the metadata: a data-only process, or an API process during startup. */
public final class LocalProcess implements ProcessStatus {
    /** The Raft status during startup. It shows no leader and no session, so that alerts fire if the startup hangs. */
    private static final Status.Raft NO_PEER_YET = new Status.Raft("", null, 0, false, 0, 0, false, 0, null);

    private final Supplier<CompletionStage<List<String>>> notReadyReasons;
    private final Supplier<FlareException> noMetadata;
    private final Status.@Nullable Raft raft;

    private LocalProcess(
            Supplier<CompletionStage<List<String>>> notReadyReasons,
            Supplier<FlareException> noMetadata,
            Status.@Nullable Raft raft) {
        this.notReadyReasons = notReadyReasons;
        this.noMetadata = noMetadata;
        this.raft = raft;
    }

    /**
     * @param notReadyReasons the reasons why the data nodes of this process cannot serve requests
     * @param peers the machines with the metadata, if they are known
     */
    public static LocalProcess dataOnly(Supplier<CompletionStage<List<String>>> notReadyReasons, List<String> peers) {
        String remedy = peers.isEmpty()
                ? "Send the request to an API process"
                : "Run the command on a machine with metadata: " + String.join(", ", peers);
        return new LocalProcess(
                notReadyReasons,
                () -> new FlareException(Fault.INVALID_REQUEST, "This process runs only data nodes. " + remedy),
                null);
    }

    /** Creates the status of a starting process. {@code step} supplies the current startup step as a verb phrase. */
    public static LocalProcess starting(Supplier<String> step) {
        Supplier<String> message = () -> "this process is starting: it " + step.get();
        return new LocalProcess(
                () -> CompletableFuture.completedStage(List.of(message.get())),
                () -> new FlareException(Fault.UNAVAILABLE, message.get()),
                NO_PEER_YET);
    }

    /** Returns the error for a request that needs the metadata. */
    public FlareException noMetadata() {
        return noMetadata.get();
    }

    @Override
    public CompletionStage<List<String>> notReadyReasons() {
        return notReadyReasons.get();
    }

    @Override
    public CompletionStage<List<String>> notServingReasons() {
        return notReadyReasons();
    }

    @Override
    public CompletionStage<Status> status() {
        return notReadyReasons()
                .thenApply(reasons -> Status.withoutMetadata(
                        BuildInfo.version(),
                        raft,
                        List.of(),
                        null,
                        reasons.isEmpty() ? null : String.join("; ", reasons),
                        reasons));
    }

    @Override
    public CompletionStage<Query.BucketSpacePage> bucketSpace(int limit) {
        return CompletableFuture.failedStage(noMetadata());
    }

    @Override
    public CompletionStage<List<PrefixUsage>> prefixUsage(Query.ListPrefixUsage query) {
        return CompletableFuture.failedStage(noMetadata());
    }
}
