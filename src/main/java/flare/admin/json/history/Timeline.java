package flare.admin.json.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import flare.util.ExactLong;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a bucket's changes, newest first.
 *
 * @param next the value of the parameter {@code next} for older changes
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Timeline(
        HistoryStatus history,
        List<Group> changes,
        @Nullable Long next) {
    /**
     * Changes of the same kind, source and author that are close together in time.
     *
     * @param user absent if no client made the changes, or if the client is unknown
     * @param key the key of a single change, or else the common prefix
     * @param pointBefore the point just before the first change
     * @param incomplete true if the group may have begun earlier, on the next page
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Group(
            String change,
            String source,
            @Nullable String user,
            @Nullable String accessKey,
            long count,
            long bytes,
            String key,
            String first,
            String last,
            @JsonSerialize(using = ExactLong.class) long pointBefore,
            boolean incomplete) {}
}
