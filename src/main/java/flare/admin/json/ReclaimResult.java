package flare.admin.json;

import java.util.List;

/**
 * The JSON of {@code POST /admin/reclaim}.
 *
 * @param complete whether nothing reclaimable is left on any data node
 * @param copiesDeleted the number of copies removed because their object was deleted or overwritten
 * @param orphansDeleted the number of copies removed because nothing referred to them
 * @param trashBytes the space that was freed by emptying the trash, which also holds copies that were deleted earlier
 * @param left descriptions of the space that could not be reclaimed, with the reasons
 */
public record ReclaimResult(
        boolean complete, long copiesDeleted, long orphansDeleted, long trashBytes, List<String> left) {

    public ReclaimResult {
        left = List.copyOf(left);
    }
}
