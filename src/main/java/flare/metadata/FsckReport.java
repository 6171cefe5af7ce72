package flare.metadata;

import java.util.List;

/**
 * The result of a metadata consistency check (fsck).
 *
 * @param term the term of the last log entry applied to the checked state
 * @param index the index of that entry
 * @param rows the number of rows checked
 * @param problems the number of problems found
 * @param first the descriptions of the first problems
 */
public record FsckReport(long term, long index, long rows, long problems, List<String> first) {

    public FsckReport {
        first = List.copyOf(first);
    }
}
