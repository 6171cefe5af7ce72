package flare.admin.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One machine's part of the JSON of {@code POST /admin/trace}.
 *
 * @param records the requests since the reader's last poll
 * @param dropped the number of requests that were left out, because the reader was too slow
 * @param started true if the machine has only now begun to collect for this reader
 * @param problem the reason why the machine's records are missing, or null
 */
public record TracePage(
        String machine,
        List<JsonNode> records,
        long dropped,
        boolean started,
        @Nullable String problem) {}
