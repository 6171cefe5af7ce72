package flare.admin.json;

import java.util.List;

/**
 * The JSON of {@code POST /admin/fsck}.
 *
 * @param index the index of the last log entry that was applied to the checked rows
 * @param rows the number of rows checked
 * @param problems the number of problems found
 * @param first descriptions of the first problems
 */
public record FsckResult(long index, long rows, long problems, List<String> first) {

    public FsckResult {
        first = List.copyOf(first);
    }
}
