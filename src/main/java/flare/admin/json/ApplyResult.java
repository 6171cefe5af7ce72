package flare.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code POST /admin/apply}.
 *
 * @param changes the differences between the declaration and the cluster, in the order in which they are applied
 */
public record ApplyResult(List<Change> changes, List<String> warnings) {

    public ApplyResult {
        changes = List.copyOf(changes);
        warnings = List.copyOf(warnings);
    }

    /**
     * @param subject the bucket or user, such as {@code bucket photos}
     * @param action a phrase such as {@code set versioning to on}
     * @param applied false in a dry run, and for a change that failed or was skipped because another one failed
     * @param problem the reason why the change is not possible, or null
     */
    public record Change(
            String subject,
            String action,
            boolean applied,
            @Nullable String problem) {

        public String describe() {
            return subject + ": " + (problem == null ? action : "cannot " + action + ": " + problem);
        }
    }

    /** Describes each change that is not possible. */
    public List<String> problems() {
        return changes.stream()
                .filter(change -> change.problem() != null)
                .map(Change::describe)
                .toList();
    }
}
