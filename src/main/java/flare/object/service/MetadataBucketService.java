package flare.object.service;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Query;
import flare.metadata.Query.BucketPage;
import flare.metadata.WorkerCursor;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.VersionAnnouncement;
import flare.model.change.Destination;
import flare.model.change.Purpose;
import flare.model.lifecycle.LifecycleRules;
import flare.model.replica.ReplicationStatus;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.BucketService;
import flare.object.common.Buckets;
import flare.object.common.Failures;
import flare.object.common.ObjectEnvironment;
import flare.object.rules.NotificationRules;
import flare.object.rules.ReplicationRules;
import flare.object.rules.SharedDestinations;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Implements {@link BucketService} with metadata commands and queries. */
public final class MetadataBucketService implements BucketService {

    /** The prefix of a worker that does not exist, and that is paused if its host name is an endpoint. */
    private static final String ENDPOINT_FLAG = "endpoint-";

    private static final int MAX_ATTEMPTS = 20;

    private final ObjectEnvironment environment;
    private final Buckets buckets;
    private final RulesCache<LifecycleRules> lifecycles;
    private final ReplicationStatuses statuses;
    private final Optional<SettingCondition> condition;

    public MetadataBucketService(ObjectEnvironment environment) {
        this.environment = environment;
        this.statuses = new ReplicationStatuses(environment.metadata());
        this.buckets = new Buckets(environment.metadata());
        this.lifecycles = new RulesCache<>(known -> known.rules().size());
        this.condition = Optional.empty();
    }

    private MetadataBucketService(MetadataBucketService service, Optional<SettingCondition> condition) {
        this.environment = service.environment;
        this.statuses = service.statuses;
        this.buckets = service.buckets;
        this.lifecycles = service.lifecycles;
        this.condition = condition;
    }

    @Override
    public BucketService when(Optional<SettingCondition> required) {
        return new MetadataBucketService(this, required);
    }

    @Override
    public CompletionStage<Optional<String>> etag(SettingRef setting) {
        return Failures.converting(environment.metadata().read(new Query.GetSettingEtag(setting)));
    }

    @Override
    public CompletionStage<Optional<BucketInfo>> find(BucketName name) {
        return Failures.converting(environment.metadata().read(new Query.GetBucket(name)));
    }

    @Override
    public CompletionStage<Boolean> acceptsAnnouncedVersions() {
        return Failures.converting(environment.metadata().read(new Query.GetCluster()))
                .thenApply(cluster -> cluster.orElseThrow().featureLevel() >= VersionAnnouncement.FEATURE_LEVEL);
    }

    @Override
    public CompletionStage<Boolean> isEndpoint(String host) {
        return Failures.converting(
                        environment.metadata().read(new Query.GetWorker(WorkerCursor.nameOf(ENDPOINT_FLAG, host))))
                .thenApply(Query.WorkerState::paused);
    }

    @Override
    public CompletionStage<?> recordEndpoint(String host) {
        return Failures.converting(environment
                .metadata()
                .submit(new Command.ControlWorker(
                        WorkerCursor.nameOf(ENDPOINT_FLAG, host), Command.WorkerAction.PAUSE)));
    }

    @Override
    public CompletionStage<BucketPage> list(Set<String> owners, String prefix, String after, int limit) {
        return Failures.converting(environment.metadata().read(new Query.ListBuckets(owners, prefix, after, limit)));
    }

    @Override
    public CompletionStage<BucketId> create(
            BucketName name, String owner, Map<DocumentKind, Document> documents, boolean objectLock) {
        return submit(new Command.CreateBucket(name, owner, documents, objectLock));
    }

    @Override
    public CompletionStage<Void> setObjectLock(BucketId bucket, BucketLock lock) {
        return done(new Command.SetObjectLock(bucket, lock));
    }

    @Override
    public CompletionStage<Void> delete(BucketId bucket) {
        return done(new Command.DeleteBucket(bucket));
    }

    @Override
    public CompletionStage<Void> setVersioning(BucketId bucket, boolean enabled) {
        return done(new Command.SetVersioning(bucket, enabled));
    }

    @Override
    public CompletionStage<Optional<LifecycleRules>> lifecycle(BucketId bucket) {
        return Failures.converting(environment.metadata().read(new Query.GetLifecycle(bucket)))
                .thenApply(found -> found.map(Query.NumberedRules::rules));
    }

    @Override
    public CompletionStage<Optional<LifecycleRules>> lifecycle(BucketRef bucket, long number) {
        Optional<LifecycleRules> known = lifecycles.get(number);
        return known.isPresent()
                ? CompletableFuture.completedFuture(known)
                : buckets.with(bucket, id -> environment.metadata().read(new Query.GetLifecycle(id)))
                        .thenApply(found -> found.map(stored -> lifecycles.add(stored.number(), stored.rules())));
    }

    @Override
    public CompletionStage<Optional<Document>> rules(BucketId bucket, Purpose purpose) {
        return Failures.converting(environment.metadata().read(new ChangeQuery.GetRules(bucket, purpose)))
                .thenApply(found -> found.map(ChangeQuery.StoredRules::document));
    }

    @Override
    public CompletionStage<Void> setRules(
            BucketId bucket, Purpose purpose, Document document, List<Destination> destinations) {
        if (purpose == Purpose.NOTIFICATION) {
            return setNotifications(bucket, NotificationRules.decode(document), 1);
        }
        return Failures.converting(SharedDestinations.requireDisjoint(
                        environment.metadata(),
                        bucket,
                        ReplicationRules.parse(document.bytes()).rules()))
                .thenCompose(checked ->
                        done(new ChangeCommand.SetRules(bucket, purpose, document, destinations, Optional.empty())));
    }

    private CompletionStage<Void> setNotifications(BucketId bucket, NotificationRules rules, int attempt) {
        return Failures.converting(new RuleChanges(environment.metadata()).prepare(bucket, rules))
                .thenCompose(command -> command.map(this::done).orElseGet(CompletableFuture::allOf))
                .exceptionallyCompose(
                        failure -> attempt < MAX_ATTEMPTS && FlareException.hasFault(failure, Fault.CONFLICT)
                                ? setNotifications(bucket, rules, attempt + 1)
                                : CompletableFuture.failedStage(failure));
    }

    @Override
    public CompletionStage<Optional<ReplicationStatus>> replicationStatus(BucketRef bucket, ObjectInfo version) {
        return buckets.with(bucket, id -> statuses.read(id, version));
    }

    @Override
    public CompletionStage<Void> removeRules(BucketId bucket, Purpose purpose) {
        if (purpose == Purpose.NOTIFICATION) {
            return setNotifications(bucket, NotificationRules.NONE, 1);
        }
        return done(new ChangeCommand.RemoveRules(bucket, purpose));
    }

    @Override
    public CompletionStage<Map<TargetName, TargetKind>> notificationTargets(BucketInfo bucket) {
        return listTargets(target -> target.allowsNotifications(bucket.name(), bucket.owner()));
    }

    @Override
    public CompletionStage<Map<TargetName, TargetKind>> replicationTargets(BucketName bucket) {
        return listTargets(
                target -> target.pairs().stream().anyMatch(pair -> target.allowsReplication(bucket, pair.remote())));
    }

    private CompletionStage<Map<TargetName, TargetKind>> listTargets(Predicate<Target> isAllowed) {
        return Failures.converting(environment.metadata().read(new ChangeQuery.ListTargets()))
                .thenApply(targets ->
                        targets.stream().filter(isAllowed).collect(Collectors.toMap(Target::name, Target::kind)));
    }

    @Override
    public CompletionStage<Void> setLifecycle(BucketId bucket, Optional<LifecycleRules> rules) {
        return done(new Command.SetLifecycle(bucket, rules));
    }

    @Override
    public CompletionStage<Void> setDocument(BucketId bucket, DocumentKind kind, Optional<byte[]> document) {
        return done(new Command.SetDocument(bucket, kind, document.map(Document::new)));
    }

    private CompletionStage<Void> done(Command<Command.Done> command) {
        return submit(Command.Conditional.of(condition, command)).thenAccept(done -> {});
    }

    private <T> CompletionStage<T> submit(Command<T> command) {
        return Failures.converting(CommitLimit.submit(
                environment.metadata(), environment.settings().commitTimeout(), command));
    }
}
