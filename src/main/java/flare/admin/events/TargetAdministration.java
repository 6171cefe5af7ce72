package flare.admin.events;

import flare.admin.MetadataReader;
import flare.admin.json.target.TargetList;
import flare.admin.json.target.TargetRequest;
import flare.admin.json.target.TargetStatus;
import flare.admin.json.target.TargetTestResult;
import flare.admin.replication.ReplicationAdministration;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.setting.SettingCondition;
import flare.model.target.Target;
import flare.model.target.TargetName;
import flare.sync.events.send.Senders;
import flare.sync.targets.TargetDefinition;
import flare.sync.targets.TargetOption;
import flare.sync.targets.TargetOptions;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Manages notification and replication targets. No result contains a secret. */
public final class TargetAdministration {

    private static final int PAGE_SIZE = 1000;

    private final MetadataReader reader;
    private final TargetProbe probe;

    public TargetAdministration(MetadataReader reader, Supplier<ReplicationAdministration> replication) {
        this.reader = reader;
        this.probe =
                new TargetProbe(Clock.systemUTC(), bucket -> replication.get().findSource(bucket));
    }

    public CompletionStage<TargetList> list() {
        return reader.read(new ChangeQuery.ListTargets())
                .thenCombine(
                        readUsage(),
                        (targets, usage) -> new TargetList(targets.stream()
                                .map(target -> describe(target, usage))
                                .toList()));
    }

    public CompletionStage<TargetStatus> show(TargetName name) {
        return get(name).thenCombine(readUsage(), TargetAdministration::describe);
    }

    /** Fails with CONFLICT if a different target has the name. */
    public CompletionStage<TargetStatus> add(
            TargetName name, TargetRequest request, Optional<SettingCondition> condition) {
        Target requested = FlareException.validated(() -> parse(request, "").toTarget(name));
        return reader.read(new ChangeQuery.GetTarget(name)).thenCompose(stored -> {
            // At a lower feature level, the same request has stored a target for all buckets.
            Target target = stored.filter(
                            old -> requested.isLimitedToRoot() && old.buckets().contains(Target.ALL_BUCKETS))
                    .map(old -> requested.withBuckets(old.buckets()))
                    .orElse(requested);
            if (stored.isPresent() && !stored.get().equals(target)) {
                throw new FlareException(
                        Fault.CONFLICT,
                        "Target '" + name + "' already exists with other options. Change it"
                                + " with 'flare target update', or add --replace");
            }
            return store(target, false, condition);
        });
    }

    /** Adds or replaces a target. {@link TargetDefinition#replace} describes what is kept. */
    public CompletionStage<TargetStatus> replace(
            TargetName name, TargetRequest request, Optional<SettingCondition> condition) {
        TargetDefinition definition = FlareException.validated(() -> parse(request, ""));
        return reader.read(new ChangeQuery.GetTarget(name))
                .thenApply(stored -> FlareException.validated(
                        () -> stored.map(definition::replace).orElseGet(() -> definition.toTarget(name))))
                .thenCompose(target -> store(target, true, condition));
    }

    /**
     * Changes the parts of a target that the request contains. The whole target is stored again, so that the address
     * from one update cannot be combined with the secret from a concurrent update.
     */
    public CompletionStage<TargetStatus> update(
            TargetName name, TargetRequest request, Optional<SettingCondition> condition) {
        return get(name)
                .thenApply(stored -> FlareException.validated(
                        () -> parse(request, stored.kind().label()).applyTo(stored)))
                .thenCompose(target -> store(target, true, condition));
    }

    /** Returns the target as it was before the removal. Fails with IN_USE while a bucket uses the target. */
    public CompletionStage<TargetStatus> remove(TargetName name, Optional<SettingCondition> condition) {
        return show(name)
                .thenCompose(target -> CommitLimit.submitAdmin(
                                reader.metadata(),
                                Command.Conditional.of(condition, new ChangeCommand.RemoveTarget(name)))
                        .thenApply(done -> target));
    }

    /** Contacts the target from this process. A failure of the target is part of the result. */
    public CompletionStage<TargetTestResult> test(TargetName name, Executor blocking) {
        return get(name).thenApplyAsync(probe::run, blocking);
    }

    private CompletionStage<Target> get(TargetName name) {
        return reader.read(new ChangeQuery.GetTarget(name))
                .thenApply(found -> found.orElseThrow(
                        () -> new FlareException(Fault.NO_SUCH_TARGET, "Target '" + name + "' does not exist")));
    }

    private CompletionStage<TargetStatus> store(Target target, boolean replace, Optional<SettingCondition> condition) {
        Senders.findMissingLibrary(target.kind()).ifPresent(reason -> {
            throw new FlareException(Fault.NOT_IMPLEMENTED, "Cannot use the " + target + ": " + reason);
        });
        return reader.read(new Query.GetCluster())
                .thenApply(cluster -> new ChangeCommand.SetTarget(target, replace)
                        .forLevel(cluster.orElseThrow().featureLevel()))
                .thenCompose(set -> CommitLimit.submitAdmin(reader.metadata(), Command.Conditional.of(condition, set)))
                .thenCompose(done -> show(target.name()));
    }

    private static TargetDefinition parse(TargetRequest request, String defaultKind) {
        Map<String, String> options = new HashMap<>();
        Optional.ofNullable(request.options()).orElse(Map.of()).forEach((key, value) -> {
            if (!(value == null || value instanceof String || value instanceof Boolean || isCount(key, value))) {
                throw new IllegalArgumentException("The option " + key + " must be a string, a boolean or null");
            }
            options.put(key, Objects.toString(value, ""));
        });
        return new TargetDefinition(
                TargetDefinition.parseKind(Objects.requireNonNullElse(request.kind(), defaultKind)),
                options,
                parseNames(request.buckets()),
                parseNames(request.pairs()));
    }

    private static boolean isCount(String key, Object value) {
        return key.equals(TargetOption.CONCURRENCY.key()) && value instanceof Integer;
    }

    private static Optional<List<String>> parseNames(@Nullable List<String> names) {
        return Optional.ofNullable(names)
                .map(list ->
                        list.stream().map(name -> Objects.toString(name, "")).toList());
    }

    /** Returns the names of the buckets that use each target. */
    private CompletionStage<Map<TargetName, Set<String>>> readUsage() {
        return readUsage(Optional.empty(), new HashMap<>());
    }

    private CompletionStage<Map<TargetName, Set<String>>> readUsage(
            Optional<SubscriptionId> after, Map<TargetName, Set<String>> usage) {
        return reader.read(new ChangeQuery.ListSubscriptions(after, PAGE_SIZE)).thenCompose(page -> {
            for (Subscription subscription : page.subscriptions()) {
                usage.computeIfAbsent(subscription.id().target(), name -> new TreeSet<>())
                        .add(subscription.bucketName().value());
            }
            return page.next().isPresent() ? readUsage(page.next(), usage) : CompletableFuture.completedStage(usage);
        });
    }

    private static TargetStatus describe(Target target, Map<TargetName, Set<String>> usage) {
        TargetOptions options = TargetOptions.of(target);
        return new TargetStatus(
                target.name().value(),
                target.kind().label(),
                options.visible(),
                options.secrets().stream().map(TargetOption::key).toList(),
                List.copyOf(target.buckets()),
                target.pairs().stream()
                        .map(pair -> pair.local() + ":" + pair.remote())
                        .toList(),
                listArns(target),
                List.copyOf(usage.getOrDefault(target.name(), Set.of())));
    }

    private static List<String> listArns(Target target) {
        if (target.kind().isObjectStore()) {
            return target.pairs().stream()
                    .map(pair -> "arn:minio:replication::" + target.name() + ":" + pair.remote())
                    .distinct()
                    .toList();
        }
        return List.of(
                "arn:minio:sqs::" + target.name() + ":" + target.kind().label(), "arn:aws:sqs:::" + target.name());
    }
}
