package flare.background.repair.check;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The result of an on-demand reclaim, and the JSON of {@code POST /admin/reclaim}.
 *
 * @param copiesDeleted copies whose deletion was confirmed
 * @param orphansDeleted unreferenced copies that were found
 * @param trashBytes the space that was freed by emptying the trash
 * @param left one sentence per item not yet reclaimed; empty if the disks hold only referenced data
 */
public record ReclaimReport(long copiesDeleted, long orphansDeleted, long trashBytes, List<String> left) {

    public ReclaimReport {
        left = List.copyOf(left);
    }

    @JsonProperty
    public boolean complete() {
        return left.isEmpty();
    }
}
