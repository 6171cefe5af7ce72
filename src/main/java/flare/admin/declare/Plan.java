package flare.admin.declare;

import flare.config.oidc.OidcSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The changes that bring the cluster to the declared state. Planning does no I/O. */
record Plan(List<Change> changes, List<String> warnings) {

    /**
     * A change that takes one metadata command.
     *
     * @param action a phrase such as {@code set versioning to on}. It never contains a secret.
     * @param conflict the reason why the cluster would reject the change
     * @param revokesAccess true if the change must be made even after an earlier change has failed
     * @param fallback the part of the change that only revokes access. It is made if the whole change is not.
     */
    record Change(
            String subject,
            String action,
            Consumer<Cluster> step,
            Optional<String> conflict,
            boolean revokesAccess,
            Optional<Change> fallback) {

        Change(
                String subject,
                String action,
                Consumer<Cluster> step,
                Optional<String> conflict,
                boolean revokesAccess) {
            this(subject, action, step, conflict, revokesAccess, Optional.empty());
        }

        Change(String subject, String action, Consumer<Cluster> step, Optional<String> conflict) {
            this(subject, action, step, conflict, false);
        }

        Change orRevoke(String revocation, Consumer<Cluster> revoke) {
            Change part = new Change(subject, revocation, revoke, Optional.empty(), true);
            return new Change(subject, action, step, conflict, revokesAccess, Optional.of(part));
        }

        /** Falls back to removing the permissions that the replacement of a policy lacks, if there are any. */
        Change orNarrow(
                String label,
                Optional<byte[]> stored,
                Optional<byte[]> replacement,
                BiConsumer<Cluster, Optional<byte[]>> store) {
            Optional<byte[]> narrowed = PolicyText.narrow(stored, replacement);
            return Arrays.equals(narrowed.orElse(null), stored.orElse(null))
                    ? this
                    : orRevoke(
                            "remove the undeclared permissions of " + label,
                            cluster -> store.accept(cluster, narrowed));
        }
    }

    static Plan of(Declaration declaration, Snapshot current, OidcSettings oidc) {
        List<Change> changes = new ArrayList<>();
        List<String> warnings = new ArrayList<>(declaration.warnings());
        // Each step may refer only to what exists: groups to policies, users to both, and bucket policies to users.
        GroupPlanner groups = new GroupPlanner(declaration, current);
        changes.addAll(groups.plan());
        UserPlanner users = new UserPlanner(declaration.users(), groups, current, oidc);
        changes.addAll(users.plan());
        warnings.addAll(users.warnings());
        warnings.addAll(users.nameWarnings());
        declaration.encryptionKeys().forEach(key -> changes.addAll(key.plan(current)));
        TargetPlanner targets = new TargetPlanner(current);
        changes.addAll(targets.plan(declaration.targets()));
        for (Declaration.Bucket bucket : declaration.buckets()) {
            BucketPlanner planner = new BucketPlanner(bucket, declaration.users(), current, targets.result());
            changes.addAll(planner.plan());
            planner.warning().ifPresent(warnings::add);
            warnings.addAll(planner.protectionWarnings());
        }
        changes.addAll(targets.restrictions());
        return new Plan(changes, warnings);
    }

    boolean hasConflict() {
        return changes.stream().anyMatch(change -> change.conflict().isPresent());
    }
}
