package flare.admin.json;

import java.util.List;
import java.util.Objects;

/**
 * The JSON of {@code POST /admin/fsck}.
 *
 * @param index the index of the last log entry that was applied to the checked rows
 * @param rows the number of rows checked
 * @param problems the number of problems found
 * @param first descriptions of the first problems
 * @param peers the ids of the checked Raft peers. The previous release omits this field and the next.
 * @param incomplete the reason for each peer that could not be checked
 */
public record FsckResult(
        long index, long rows, long problems, List<String> first, List<String> peers, List<String> incomplete) {

    public FsckResult {
        first = List.copyOf(first);
        peers = List.copyOf(Objects.requireNonNullElse(peers, List.of()));
        incomplete = List.copyOf(Objects.requireNonNullElse(incomplete, List.of()));
    }
}
