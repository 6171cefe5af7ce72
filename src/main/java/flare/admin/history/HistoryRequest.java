package flare.admin.history;

import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.history.Author;
import flare.model.history.KeySelection;
import flare.model.history.Moment;
import java.time.Instant;
import java.util.Optional;

/**
 * The bucket, moment, keys and author that a request names.
 *
 * @param id chooses among several buckets that have had this name
 */
public record HistoryRequest(
        BucketName bucket,
        Optional<BucketId> id,
        Optional<Instant> time,
        Optional<Long> point,
        KeySelection keys,
        Optional<Author> author) {
    public HistoryRequest {
        if (time.isPresent() && point.isPresent()) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Specify either a time or a point, not both");
        }
    }

    public boolean hasMoment() {
        return time.isPresent() || point.isPresent();
    }

    boolean isBefore(Moment moment) {
        return time.map(moment.time()::isAfter)
                .or(() -> point.map(number -> number < moment.point()))
                .orElse(false);
    }
}
