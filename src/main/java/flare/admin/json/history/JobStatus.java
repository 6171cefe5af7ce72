package flare.admin.json.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import flare.model.BucketName;
import flare.model.history.Author;
import flare.model.history.BucketHistory;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoreTotals;
import flare.util.ExactLong;
import flare.util.Labels;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A restore, fork or purge. See {@link HistoryJob} for the fields. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JobStatus(
        @JsonSerialize(using = ExactLong.class) long id,
        long historyId,
        String bucket,
        String kind,
        String state,
        @JsonSerialize(using = ExactLong.class) long point,
        @Nullable String prefix,
        @Nullable String key,
        @Nullable String user,
        @Nullable String accessKey,
        @Nullable String destination,
        String started,
        @Nullable String ended,
        long examined,
        long expected,
        RestoreTotals totals,
        List<HistoryJob.Problem> problems) {
    public static JobStatus of(BucketHistory history, HistoryJob job) {
        KeySelection keys = job.keys();
        return new JobStatus(
                job.id(),
                history.id().value(),
                history.name().value(),
                Labels.of(job.kind()),
                Labels.of(job.state()),
                job.point(),
                keys.exact() || keys.text().isEmpty() ? null : keys.text(),
                keys.exact() ? keys.text() : null,
                job.author().map(Author::user).filter(user -> !user.isEmpty()).orElse(null),
                job.author()
                        .map(Author::accessKey)
                        .filter(key -> !key.isEmpty())
                        .orElse(null),
                job.destination().map(BucketName::value).orElse(null),
                job.started().toString(),
                job.ended().map(Instant::toString).orElse(null),
                job.examined(),
                job.expected(),
                job.totals(),
                job.problems());
    }
}
