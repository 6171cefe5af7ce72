package flare.admin.json;

import java.util.List;

/**
 * The JSON of {@code POST /admin/reclaim}.
 *
 * @param complete whether nothing reclaimable is left on any data node
 * @param copiesDeleted the deleted copies of objects that were deleted or overwritten
 * @param orphansDeleted the deleted copies that nothing referred to
 * @param left descriptions of the space that could not be reclaimed, with the reasons
 */
public record ReclaimResult(boolean complete, long copiesDeleted, long orphansDeleted, List<String> left) {

    public ReclaimResult {
        left = List.copyOf(left);
    }
}
