package flare.admin.json.history;

import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import flare.model.history.RestoreTotals;
import flare.util.ExactLong;
import java.util.List;

/**
 * The result of a dry run.
 *
 * @param keys the first of the affected keys
 */
public record RestorePreview(
        String bucket,
        long id,
        @JsonSerialize(using = ExactLong.class) long point,
        boolean recreatesBucket,
        RestoreTotals totals,
        List<Key> keys,
        List<String> warnings) {
    public record Key(String key, String action, long size) {}
}
