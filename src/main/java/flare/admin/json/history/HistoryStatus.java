package flare.admin.json.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import flare.model.ByteSize;
import flare.model.history.BucketHistory;
import flare.model.history.HistoryJob;
import flare.util.ExactLong;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's history. See {@link BucketHistory} for the fields.
 *
 * @param warning present if the history blocks uploads, or is about to
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryStatus(
        String bucket,
        long id,
        long keepSeconds,
        @Nullable Long maxBytes,
        long bytes,
        long records,
        long expiredRecords,
        String oldest,
        @JsonSerialize(using = ExactLong.class) long oldestPoint,
        @Nullable String deleted,
        @JsonSerialize(using = ExactLong.class) @Nullable Long runningJob,
        @Nullable String warning) {
    private static final double WARNING_SHARE = 0.7;

    public static HistoryStatus of(BucketHistory history) {
        return new HistoryStatus(
                history.name().value(),
                history.id().value(),
                history.keep().toSeconds(),
                history.maxBytes().orElse(null),
                history.bytes(),
                history.records(),
                history.expiredRecords(),
                history.oldest().time().toString(),
                history.oldest().point(),
                history.deleted().map(moment -> moment.time().toString()).orElse(null),
                history.job().map(HistoryJob::id).orElse(null),
                history.maxBytes()
                        .filter(max -> history.bytes() >= max * WARNING_SHARE)
                        .map(max -> describeLimit(history, max))
                        .orElse(null));
    }

    private static String describeLimit(BucketHistory history, long max) {
        return "The history of bucket " + history.name() + " holds " + new ByteSize(history.bytes()).format()
                + ", and uploads " + (history.bytes() > max ? "fail because its limit is " : "will fail above ")
                + new ByteSize(max).format() + ". Raise the limit with 'flare history enable " + history.name()
                + " --max-bytes SIZE', or run 'flare history purge " + history.name() + " --before TIME'";
    }
}
