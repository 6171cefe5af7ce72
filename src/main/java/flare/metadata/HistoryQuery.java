package flare.metadata;

import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.UploadId;
import flare.model.history.Author;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryChange;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoredKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The queries for bucket history. They work at every feature level, and for deleted buckets. */
public sealed interface HistoryQuery<R> extends Query.History<R> {
    /** The number of histories, records or keys that one query examines. */
    int PAGE_SIZE = 1000;

    /** Lists the histories in the order of their bucket ids. */
    record ListHistories(Optional<BucketId> after) implements HistoryQuery<HistoryPage> {}

    record GetHistory(BucketId bucket) implements HistoryQuery<Optional<BucketHistory>> {}

    /** Returns the period for new buckets, or zero. */
    record GetDefaultHistory() implements HistoryQuery<Duration> {}

    /** Lists the most recent jobs, newest first. */
    record ListJobs(BucketId bucket) implements HistoryQuery<List<HistoryJob>> {}

    /** Returns a point with the bucket's state at that time. Fails with INVALID_ARGUMENT if the history cannot tell. */
    record FindPoint(BucketId bucket, Instant time) implements HistoryQuery<Long> {}

    /** Lists the changes up to the point with a sequence number below {@code below}, newest first. A page can be empty. */
    record ListRecords(BucketId bucket, KeySelection keys, long point, long below, Optional<Author> author)
            implements HistoryQuery<RecordPage> {}

    /** Lists the keys that differ from their state at the point. {@code after} is empty for the first page. */
    record PreviewRestore(
            BucketId bucket,
            long point,
            KeySelection keys,
            boolean deleteNewer,
            byte[] after,
            EncryptionRules rules,
            Optional<Author> author)
            implements HistoryQuery<PreviewPage> {}

    /** Lists the keys of a fork at the point, or of the present objects. {@code after} is empty for the first page. */
    record PreviewFork(BucketId bucket, Optional<Long> point, KeySelection keys, byte[] after, EncryptionRules rules)
            implements HistoryQuery<PreviewPage> {}

    /** Previews the next step of the running restore or fork. The page is empty if no job is running. */
    record PreviewStep(BucketId bucket, int limit) implements HistoryQuery<PreviewPage> {}

    record HistoryPage(List<BucketHistory> histories, Optional<BucketId> next) {}

    record RecordPage(List<HistoryChange> changes, Optional<Long> next) {}

    /**
     * @param data the keys that would be written with data from the history that is stored on data nodes
     * @param adapts true if the bucket's rules change the ACL, owner or stamp of an object
     */
    record PreviewPage(List<RestoredKey> keys, List<EarlierData> data, boolean adapts, Optional<byte[]> next) {}

    record EarlierData(String key, long version, List<BlobRange> ranges) {}

    /** Returns the data of a version in a bucket or in its history, or an empty list if the version no longer exists. */
    record FindVersionData(long version) implements HistoryQuery<List<BlobRange>> {}

    /** Like {@link FindVersionData}, for a part of an open upload. */
    record FindPartData(UploadId upload, int number) implements HistoryQuery<List<BlobRange>> {}

    /** A range of the stored bytes of a blob. {@code end} is exclusive. */
    record BlobRange(BlobId blob, long offset, long end) {}

    /** Reads all pages of {@link ListHistories}. */
    static Stream<BucketHistory> streamAll(Function<ListHistories, HistoryPage> read) {
        return Stream.iterate(
                        Optional.of(read.apply(new ListHistories(Optional.empty()))),
                        Optional::isPresent,
                        page -> page.flatMap(HistoryPage::next)
                                .map(after -> read.apply(new ListHistories(Optional.of(after)))))
                .flatMap(page -> page.orElseThrow().histories().stream());
    }
}
