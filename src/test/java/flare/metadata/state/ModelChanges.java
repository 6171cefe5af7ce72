package flare.metadata.state;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketInfo.Versioning;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.change.ChangeLog;
import flare.model.change.Destination;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.target.BucketPair;
import flare.model.target.Target;
import flare.model.target.TargetName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The model's targets and change logs, with their commands and queries. */
final class ModelChanges {
    private final ModelEntry entry;
    private final ModelBuckets buckets;
    private final TreeMap<String, Target> targets = new TreeMap<>();
    private final TreeMap<Long, ModelChangeLog> logs = new TreeMap<>();
    private final Map<TargetName, Map<BucketPair, String>> pairOwners = new HashMap<>();
    private long discarded;

    ModelChanges(ModelEntry entry, ModelBuckets buckets) {
        this.entry = entry;
        this.buckets = buckets;
    }

    Object execute(ChangeCommand<?> command) {
        Object result = new Command.Done();
        switch (command) {
            case ChangeCommand.SetTarget set -> setTarget(set.target(), set.replace());
            case ChangeCommand.RemoveTarget remove -> {
                ModelEntry.require(targets.containsKey(remove.name().value()), Fault.NO_SUCH_TARGET, "target");
                ModelEntry.require(users(remove.name()).findAny().isEmpty(), Fault.IN_USE, "target");
                targets.remove(remove.name().value());
                pairOwners.remove(remove.name());
            }
            case ChangeCommand.SetRules set -> setRules(set);
            case ChangeCommand.RemoveRules remove ->
                log(remove.bucket()).or(() -> buckets.get(remove.bucket()).log).ifPresent(log -> {
                    log.rules.remove(remove.purpose());
                    unsubscribe(log, id -> id.purpose() == remove.purpose());
                });
            case ChangeCommand.SetFeed set -> {
                if (buckets.get(set.bucket()).log.isPresent() || set.retention().isPresent()) {
                    open(set.bucket()).retention = set.retention();
                }
            }
            case ChangeCommand.WatchBucket watch -> {
                ModelChangeLog log = open(watch.bucket());
                log.watchedUntil = entry.now().plus(ChangeLog.WATCH_TIME);
                result = log.next();
            }
            case ChangeCommand.PauseSubscription pause -> get(pause.id()).paused = pause.paused();
            case ChangeCommand.SkipChanges skip -> result = get(skip.id()).skip(skip.before());
            case ChangeCommand.AcknowledgeLoss acknowledge -> get(acknowledge.id()).loss = Optional.empty();
            case ChangeCommand.RequestScan request -> get(request.id()).requestScan(request.options());
            case ChangeCommand.AdvanceSubscriptions advance -> {
                entry.requireTerm(advance.term());
                advance.progress()
                        .forEach(progress -> find(progress.id()).ifPresent(reader -> reader.advance(progress)));
            }
            default -> {
                ChangeCommand.TrimChanges trim = (ChangeCommand.TrimChanges) command;
                entry.requireTerm(trim.term());
                result = log(trim.bucket()).map(log -> trim(log, trim)).orElse(0L);
            }
        }
        logs.values().forEach(ModelChangeLog::removeFinished);
        return result;
    }

    private void setTarget(Target target, boolean replace) {
        Target old = targets.get(target.name().value());
        ModelEntry.require(old != null || targets.size() < Target.MAX_TARGETS, Fault.LIMIT_EXCEEDED, "targets");
        ModelEntry.require(old == null || replace || old.equals(target), Fault.CONFLICT, "exists");
        ModelEntry.require(
                users(target.name())
                        .allMatch(user -> target.allows(
                                user.bucketName(), user.bucketOwner(), user.id().remoteBucket())),
                Fault.IN_USE,
                "narrowed");
        targets.put(target.name().value(), target);
        ownersOf(target.name()).keySet().retainAll(target.pairs());
        if (old != null && target.kind().isObjectStore() && !old.hasSameKindAndUrl(target)) {
            users(target.name()).forEach(user -> get(user.id()).restartScan(false));
        }
    }

    private Map<BucketPair, String> ownersOf(TargetName target) {
        return pairOwners.computeIfAbsent(target, any -> new HashMap<>());
    }

    private void setRules(ChangeCommand.SetRules set) {
        ModelBucket bucket = buckets.get(set.bucket());
        ModelEntry.require(
                set.purpose() == Purpose.NOTIFICATION || bucket.versioning == Versioning.ENABLED,
                Fault.INVALID_REQUEST,
                "versioning");
        Map<SubscriptionId, Boolean> wanted = new HashMap<>();
        for (Destination destination : set.destinations()) {
            Target target = targets.get(destination.target().value());
            ModelEntry.require(
                    target != null && target.allows(bucket.name, bucket.owner, destination.remoteBucket()),
                    Fault.INVALID_ARGUMENT,
                    "target");
            Optional<String> owner = destination
                    .remoteBucket()
                    .map(remote -> ownersOf(destination.target()).get(new BucketPair(bucket.name, remote)));
            ModelEntry.require(owner.orElse(bucket.owner).equals(bucket.owner), Fault.INVALID_ARGUMENT, "reserved");
            wanted.put(destination.subscription(bucket.id), destination.scanExisting());
        }
        for (SubscriptionId id : wanted.keySet()) {
            id.remoteBucket()
                    .ifPresent(remote -> ownersOf(id.target()).put(new BucketPair(bucket.name, remote), bucket.owner));
        }
        ModelChangeLog log = open(bucket.id);
        boolean removed = unsubscribe(log, id -> id.purpose() == set.purpose() && !wanted.containsKey(id));
        ChangeQuery.StoredRules old = log.rules.get(set.purpose());
        if (removed
                || old == null
                || !old.document().equals(set.document())
                || !log.readers.keySet().containsAll(wanted.keySet())) {
            if (old != null && set.purpose() == Purpose.NOTIFICATION) {
                set.narrowing()
                        .ifPresent(
                                narrowing -> countDiscarded(log, id -> narrowing.affects(id.target(), old.revision())));
            }
            log.rules.put(set.purpose(), new ChangeQuery.StoredRules(entry.version(), set.document()));
            wanted.forEach((id, scanExisting) -> {
                ModelChangeLog.Reader reader = log.readers.computeIfAbsent(id, any -> log.new Reader(id));
                if (scanExisting || reader.scan.isPresent()) {
                    reader.restartScan(scanExisting);
                }
            });
        }
    }

    private boolean unsubscribe(ModelChangeLog log, Predicate<SubscriptionId> unwanted) {
        countDiscarded(log, unwanted);
        return log.readers.keySet().removeIf(unwanted);
    }

    private void countDiscarded(ModelChangeLog log, Predicate<SubscriptionId> affected) {
        discarded += log.readers.values().stream()
                .filter(reader -> affected.test(reader.id) && reader.id.purpose() == Purpose.NOTIFICATION)
                .mapToLong(reader -> reader.toSubscription().backlog().changes())
                .sum();
    }

    private long trim(ModelChangeLog log, ChangeCommand.TrimChanges trim) {
        long trimmed = 0;
        while (trimmed < trim.limit()
                && log.first < log.next()
                && (log.describe().isTrimmable(entry.now()) || log.describe().bytes() > trim.maxBytes())) {
            log.first++;
            trimmed++;
        }
        log.readers.values().forEach(ModelChangeLog.Reader::loseTrimmed);
        if (log.first == log.next() && log.describe().isTrimmable(entry.now())) {
            logs.remove(trim.bucket().value());
            log.bucket.log = Optional.empty();
        }
        return trimmed;
    }

    Object query(ChangeQuery<?> query) {
        if (query instanceof ChangeQuery.ListTargets) {
            return List.copyOf(targets.values());
        } else if (query instanceof ChangeQuery.CountDiscarded) {
            return discarded;
        } else if (query instanceof ChangeQuery.GetTarget get) {
            return Optional.ofNullable(targets.get(get.name().value()));
        } else if (query instanceof ChangeQuery.GetRules get) {
            return log(get.bucket()).map(log -> log.rules.get(get.purpose()));
        } else if (query instanceof ChangeQuery.GetChangeLog get) {
            return log(get.bucket()).map(ModelChangeLog::describe);
        } else if (query instanceof ChangeQuery.ListChanges list) {
            return log(list.bucket())
                    .map(log -> new ChangeQuery.ChangePage(
                            log.describe(),
                            log.from(list.from())
                                    .limit(Math.min(list.limit(), ChangeQuery.MAX_PAGE_SIZE))
                                    .toList()));
        } else if (query instanceof ChangeQuery.ListChangeLogs list) {
            Page<ChangeLog> page = Page.of(
                    logs.tailMap(list.after().map(BucketId::value).orElse(0L), false).values().stream()
                            .map(ModelChangeLog::describe),
                    list.limit());
            return new ChangeQuery.ChangeLogPage(page.items(), page.next().map(ChangeLog::bucket));
        } else if (query instanceof ChangeQuery.ListSubscriptions list) {
            Page<Subscription> page = Page.of(
                    subscriptions()
                            .filter(one -> list.after().isEmpty()
                                    || ModelChangeLog.ORDER.compare(
                                                    one.id(), list.after().get())
                                            > 0),
                    list.limit());
            return new ChangeQuery.SubscriptionPage(page.items(), page.next().map(Subscription::id));
        } else if (query instanceof ChangeQuery.GetSubscriptions get) {
            return subscriptions()
                    .filter(one -> one.id().bucket().equals(get.bucket()))
                    .toList();
        } else if (query instanceof ChangeQuery.ListOpenItems list) {
            Stream<OpenItem> items = find(list.id()).stream()
                    .map(reader -> list.after()
                            .map(after -> reader.items.tailMap(after, false))
                            .orElse(reader.items))
                    .flatMap(rest -> rest.values().stream());
            Page<OpenItem> page = Page.of(items, list.limit());
            return new ChangeQuery.OpenItemPage(page.items(), page.next().map(OpenItem::id));
        }
        ChangeQuery.GetReplicationState state = (ChangeQuery.GetReplicationState) query;
        return subscriptions()
                .filter(one ->
                        one.id().bucket().equals(state.bucket()) && one.id().purpose() == Purpose.REPLICATION)
                .map(one -> new ChangeQuery.DestinationState(
                        one, Optional.ofNullable(get(one.id()).items.get(state.version()))))
                .toList();
    }

    Stream<Subscription> subscriptions() {
        return logs.values().stream()
                .flatMap(log -> log.readers.values().stream())
                .map(ModelChangeLog.Reader::toSubscription);
    }

    private Stream<Subscription> users(TargetName target) {
        return subscriptions().filter(one -> one.id().target().equals(target));
    }

    private Optional<ModelChangeLog> log(BucketId bucket) {
        return Optional.ofNullable(logs.get(bucket.value()));
    }

    private ModelChangeLog open(BucketId id) {
        ModelBucket bucket = buckets.get(id);
        ModelChangeLog log = logs.computeIfAbsent(id.value(), any -> new ModelChangeLog(entry, bucket));
        bucket.log = Optional.of(log);
        return log;
    }

    private Optional<ModelChangeLog.Reader> find(SubscriptionId id) {
        return log(id.bucket()).map(log -> log.readers.get(id));
    }

    private ModelChangeLog.Reader get(SubscriptionId id) {
        return find(id).orElseThrow(() -> new FlareException(Fault.NO_SUCH_CONFIGURATION, "subscription"));
    }

    private record Page<T>(List<T> items, Optional<T> next) {
        static <T> Page<T> of(Stream<T> remaining, int limit) {
            List<T> all = remaining.toList();
            int size = Math.min(limit, ChangeQuery.MAX_PAGE_SIZE);
            return all.size() > size
                    ? new Page<>(all.subList(0, size), Optional.of(all.get(size - 1)))
                    : new Page<>(all, Optional.empty());
        }
    }
}
