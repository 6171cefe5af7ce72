package flare.admin;

import flare.admin.json.AbortedUploads;
import flare.admin.json.UploadFilter;
import flare.admin.json.UploadList;
import flare.admin.json.UploadStatus;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.BucketInfo;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.PartInfo;
import flare.model.TimeGaps;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.util.Stages;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Lists and aborts open multipart uploads, ordered by bucket and key. */
public final class OpenUploads {

    private static final int PAGE_SIZE = 1_000;

    private static final byte[] NONE = {};

    private final Metadata metadata;
    private final Clock clock;

    OpenUploads(Metadata metadata, Clock clock) {
        this.metadata = metadata;
        this.clock = clock;
    }

    private record Found(BucketInfo bucket, UploadInfo upload) {
        UploadRef ref() {
            return new UploadRef(bucket.id(), upload.key(), upload.id());
        }
    }

    /** A search in progress. It collects one upload more than the limit, to detect whether the result is truncated. */
    private record Search(UploadFilter filter, Optional<Instant> createdBefore, List<Found> found) {

        void addIfMatching(BucketInfo bucket, UploadInfo upload) {
            boolean old = createdBefore.isEmpty() || upload.created().isBefore(createdBefore.get());
            boolean matchesId = filter.id().isEmpty() || filter.id().get().equals(upload.id());
            if (old && matchesId && !isDone()) {
                found.add(new Found(bucket, upload));
            }
        }

        boolean isDone() {
            return found.size() > filter.limit();
        }

        List<Found> results() {
            return found.subList(0, Math.min(found.size(), filter.limit()));
        }
    }

    public CompletionStage<UploadList> list(UploadFilter filter) {
        return search(filter)
                .thenCompose(search -> Stages.inSequence(search.results(), found -> status(found, 0, 0, 0))
                        .thenApply(all -> new UploadList(
                                all.stream().flatMap(Optional::stream).toList(), search.isDone())));
    }

    /**
     * Aborts the matching uploads. Throws INVALID_ARGUMENT if the filter has neither an id nor an age, which prevents
     * aborting all uploads by accident.
     */
    public CompletionStage<AbortedUploads> abort(UploadFilter filter) {
        if (filter.id().isEmpty() && filter.olderThan().isEmpty()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Specify an upload id or an age (older-than) to select the uploads to abort");
        }
        return search(filter)
                .thenCompose(search -> Stages.inSequence(search.results(), this::abort)
                        .thenApply(
                                aborted -> new AbortedUploads(Collections.frequency(aborted, true), search.isDone())));
    }

    private CompletionStage<Boolean> abort(Found found) {
        return CommitLimit.submitAdmin(metadata, new Command.AbortUpload(found.ref()))
                .thenApply(done -> true)
                .exceptionally(failure -> ignoreIfGone(failure, false));
    }

    private CompletionStage<Search> search(UploadFilter filter) {
        return metadata.read(new Query.GetTimeGaps()).thenCompose(gaps -> search(filter, gaps));
    }

    private CompletionStage<Search> search(UploadFilter filter, TimeGaps gaps) {
        Search search =
                new Search(filter, filter.olderThan().map(age -> gaps.start(clock.instant(), age)), new ArrayList<>());
        CompletionStage<Search> searched = filter.bucket().isEmpty()
                ? searchAllBuckets(search, "")
                : metadata.read(new Query.GetBucket(filter.bucket().get()))
                        .thenCompose(bucket -> searchBucket(
                                search,
                                bucket.orElseThrow(() -> new FlareException(
                                        Fault.NO_SUCH_BUCKET,
                                        "Bucket '" + filter.bucket().get() + "' does not exist")),
                                Query.UploadsMarker.START));
        return searched.thenApply(ended -> {
            if (filter.id().isPresent() && ended.found().isEmpty()) {
                throw new FlareException(
                        Fault.NO_SUCH_UPLOAD,
                        "No open upload has the id " + filter.id().get());
            }
            return ended;
        });
    }

    private CompletionStage<Search> searchAllBuckets(Search search, String after) {
        return metadata.read(new Query.ListBuckets(Set.of(), "", after, PAGE_SIZE))
                .thenCompose(page -> {
                    CompletionStage<Search> searched = CompletableFuture.completedStage(search);
                    for (BucketInfo bucket : page.buckets()) {
                        searched = searched.thenCompose(
                                current -> searchBucket(current, bucket, Query.UploadsMarker.START));
                    }
                    return searched.thenCompose(current -> page.next().isEmpty() || current.isDone()
                            ? CompletableFuture.completedStage(current)
                            : searchAllBuckets(current, page.next().get()));
                });
    }

    private CompletionStage<Search> searchBucket(Search search, BucketInfo bucket, Query.UploadsMarker after) {
        if (search.isDone()) {
            return CompletableFuture.completedStage(search);
        }
        return metadata.read(new Query.ListUploads(bucket.id(), NONE, NONE, after, PAGE_SIZE))
                .thenCompose(page -> {
                    page.uploads().forEach(upload -> search.addIfMatching(bucket, upload));
                    return page.next().isEmpty()
                            ? CompletableFuture.completedStage(search)
                            : searchBucket(search, bucket, page.next().get());
                });
    }

    /** Returns empty if the upload has been completed or aborted in the meantime. */
    private CompletionStage<Optional<UploadStatus>> status(Found found, int after, int parts, long bytes) {
        return metadata.read(new Query.ListParts(found.ref(), after, PAGE_SIZE))
                .thenCompose(page -> {
                    int allParts = parts + page.parts().size();
                    long allBytes = bytes
                            + page.parts().stream().mapToLong(PartInfo::size).sum();
                    return page.truncated()
                            ? status(found, page.parts().getLast().number(), allParts, allBytes)
                            : CompletableFuture.completedStage(Optional.of(status(found, allParts, allBytes)));
                })
                .exceptionally(failure -> ignoreIfGone(failure, Optional.empty()));
    }

    private static UploadStatus status(Found found, int parts, long bytes) {
        return new UploadStatus(
                found.bucket().name().value(),
                found.upload().key().text(),
                found.upload().id().toString(),
                found.upload().created().toString(),
                parts,
                bytes);
    }

    private static <T> T ignoreIfGone(Throwable failure, T gone) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof FlareException known
                && (known.fault() == Fault.NO_SUCH_UPLOAD || known.fault() == Fault.NO_SUCH_BUCKET)) {
            return gone;
        }
        throw new CompletionException(cause);
    }
}
