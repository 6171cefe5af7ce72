package flare.admin.declare;

import flare.model.target.Target;
import flare.model.target.TargetName;
import flare.sync.events.send.Senders;
import flare.sync.targets.TargetOption;
import flare.sync.targets.TargetOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the changes to targets. A target must allow every rule that uses it at all times. New buckets are therefore allowed
 * before the rules change, and old ones are removed afterwards.
 */
final class TargetPlanner {

    private final Snapshot current;

    /** The targets as they will be after the changes that are planned so far. */
    private final Map<TargetName, Target> targets = new HashMap<>();

    private final List<Plan.Change> restrictions = new ArrayList<>();

    TargetPlanner(Snapshot current) {
        this.current = current;
        current.targets().forEach(target -> targets.put(target.name(), target));
    }

    List<Plan.Change> plan(List<DeclaredTarget> declared) {
        List<Plan.Change> changes = new ArrayList<>();
        for (DeclaredTarget entry : declared) {
            Target wanted = resolve(entry);
            Target stored = targets.put(wanted.name(), wanted);
            if (stored == null) {
                changes.add(change(entry, "create", wanted));
                continue;
            }
            Target interim = widen(wanted, stored);
            if (!interim.equals(stored)) {
                changes.add(change(entry, "update " + listDifferences(stored, interim), interim));
            }
            if (!interim.equals(wanted)) {
                restrictions.add(change(entry, "restrict " + listDifferences(interim, wanted), wanted));
            }
        }
        return changes;
    }

    /** Returns the changes that remove allowed buckets from targets. They must run after the changes to buckets. */
    List<Plan.Change> restrictions() {
        return List.copyOf(restrictions);
    }

    Map<TargetName, Target> result() {
        return Map.copyOf(targets);
    }

    private Plan.Change change(DeclaredTarget entry, String action, Target target) {
        Optional<String> conflict = Senders.findMissingLibrary(target.kind());
        String alias = target.name().equals(entry.name()) ? "" : " as " + target.name();
        return new Plan.Change(entry.subject(), action + alias, cluster -> cluster.setTarget(target), conflict);
    }

    /**
     * Returns the wanted target, extended by the buckets and pairs that the stored target allows. The target is not
     * extended if its kind or an option other than a secret changes, because the data of those buckets could then be
     * sent somewhere else.
     */
    private Target widen(Target wanted, Target stored) {
        if (wanted.kind() != stored.kind()
                || findChangedOptions(stored, wanted).anyMatch(option -> option.type() != TargetOption.Type.SECRET)) {
            return wanted;
        }
        Set<String> buckets = wanted.buckets().contains(Target.ALL_BUCKETS)
                ? wanted.buckets()
                : stored.buckets().contains(Target.ALL_BUCKETS)
                        ? stored.buckets()
                        : union(wanted.buckets(), wanted.isLimitedToRoot() ? Set.of() : listAllowed(stored));
        return new Target(
                wanted.name(),
                wanted.kind(),
                wanted.options(),
                wanted.secrets(),
                buckets,
                union(wanted.pairs(), stored.pairs()));
    }

    /** A target for root's buckets has no list, so this returns the declared buckets that use it. */
    private Set<String> listAllowed(Target stored) {
        return !stored.isLimitedToRoot()
                ? stored.buckets()
                : current.buckets().values().stream()
                        .flatMap(bucket -> bucket.subscriptions().stream())
                        .filter(saved -> saved.id().target().equals(stored.name()))
                        .map(saved -> saved.bucketName().value())
                        .collect(Collectors.toSet());
    }

    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        return Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet());
    }

    /** Lists the names of the options that differ, and never their values. */
    private static String listDifferences(Target before, Target after) {
        List<String> names = new ArrayList<>(
                findChangedOptions(before, after).map(TargetOption::key).toList());
        if (before.kind() != after.kind()) {
            names.add("kind");
        }
        if (!before.buckets().equals(after.buckets())) {
            names.add("buckets");
        }
        if (!before.pairs().equals(after.pairs())) {
            names.add("pairs");
        }
        return String.join(", ", names);
    }

    private static Stream<TargetOption> findChangedOptions(Target before, Target after) {
        TargetOptions old = TargetOptions.of(before);
        TargetOptions changed = TargetOptions.of(after);
        return Stream.of(TargetOption.values())
                .filter(option -> !old.find(option).equals(changed.find(option)));
    }

    private Target resolve(DeclaredTarget entry) {
        Target wanted = entry.toTarget(chooseName(entry));
        Target stored = targets.get(wanted.name());
        if (stored == null
                || stored.kind().isObjectStore() != wanted.kind().isObjectStore()
                || entry.definition().buckets().isPresent()) {
            return wanted;
        }
        Map<String, String> options = new HashMap<>(wanted.options());
        if (entry.skippedCertificates()) {
            // An unreadable file on one node must not remove a certificate authority for the whole cluster.
            TargetOptions.of(stored).find(TargetOption.CA).ifPresent(pem -> options.put(TargetOption.CA.key(), pem));
        }
        if (entry.isFromMinio()) {
            // MinIO has no variables for these options, so the operator sets them with a command.
            for (TargetOption kept : List.of(TargetOption.TIMEOUT, TargetOption.CONCURRENCY, TargetOption.USE_PROXY)) {
                TargetOptions.of(stored).find(kept).ifPresent(value -> options.put(kept.key(), value));
            }
        }
        return new Target(wanted.name(), wanted.kind(), options, wanted.secrets(), stored.buckets(), wanted.pairs());
    }

    /**
     * Chooses between the declared name and the fallback name. An existing target keeps its name when other targets are
     * added or removed, because subscriptions refer to that name.
     */
    private TargetName chooseName(DeclaredTarget entry) {
        TargetName fallback = entry.fallbackName().orElse(entry.name());
        Target holder = targets.get(entry.name());
        boolean usesFallback = holder == null
                ? targets.containsKey(fallback)
                : holder.kind() != entry.definition().kind();
        return usesFallback ? fallback : entry.name();
    }
}
