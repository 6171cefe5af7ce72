package flare.s3;

import flare.metadata.Query.BucketPage;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketInfo.Versioning;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.change.Destination;
import flare.model.change.Purpose;
import flare.model.lifecycle.LifecycleRules;
import flare.model.replica.ReplicationStatus;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.BucketService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** An in-memory bucket service. All objects are treated as belonging to the initial bucket. */
public final class MemoryBucketService implements BucketService {

    private static final String FIRST = "object";

    /** Makes the lifecycle rules unreadable, as in an incomplete fork. */
    public volatile boolean forking;

    private final ConcurrentSkipListMap<String, BucketInfo> buckets = new ConcurrentSkipListMap<>();
    private final Map<BucketId, LifecycleRules> lifecycles = new ConcurrentHashMap<>();
    private final Map<Map.Entry<BucketId, Purpose>, Document> storedRules = new ConcurrentHashMap<>();
    private final Set<String> endpoints = ConcurrentHashMap.newKeySet();
    private final Supplier<List<String>> keys;
    private long lastId;

    final AtomicInteger endpointReads = new AtomicInteger();

    volatile boolean rejectsDocuments;

    MemoryBucketService(Supplier<List<String>> keys) {
        this.keys = keys;
        add(new BucketName(FIRST), "", Map.of());
    }

    @Override
    public CompletionStage<Optional<String>> etag(SettingRef setting) {
        return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public BucketService when(Optional<SettingCondition> condition) {
        if (condition.isPresent()) {
            throw new UnsupportedOperationException("This fake has no conditional changes");
        }
        return this;
    }

    @Override
    public CompletionStage<Boolean> acceptsAnnouncedVersions() {
        return CompletableFuture.completedStage(false);
    }

    @Override
    public CompletionStage<Boolean> isEndpoint(String host) {
        endpointReads.incrementAndGet();
        return CompletableFuture.completedStage(endpoints.contains(host));
    }

    @Override
    public CompletionStage<?> recordEndpoint(String host) {
        return CompletableFuture.completedStage(endpoints.add(host));
    }

    boolean has(BucketName name) {
        return buckets.containsKey(name.value());
    }

    private synchronized BucketInfo add(BucketName name, String owner, Map<DocumentKind, Document> documents) {
        BucketInfo bucket = new BucketInfo(
                new BucketId(++lastId), name, owner, MemoryObjectService.EPOCH, Versioning.UNVERSIONED, documents);
        buckets.put(name.value(), bucket);
        return bucket;
    }

    @Override
    public CompletionStage<Optional<BucketInfo>> find(BucketName name) {
        return CompletableFuture.completedFuture(Optional.ofNullable(buckets.get(name.value())));
    }

    @Override
    public CompletionStage<BucketPage> list(Set<String> owners, String prefix, String after, int limit) {
        List<BucketInfo> all = buckets.tailMap(after, false).values().stream()
                .filter(bucket -> bucket.name().value().startsWith(prefix))
                .filter(bucket -> owners.isEmpty() || owners.contains(bucket.owner()))
                .toList();
        List<BucketInfo> page = all.subList(0, Math.min(limit, all.size()));
        Optional<String> next =
                page.size() < all.size() ? Optional.of(page.getLast().name().value()) : Optional.empty();
        return CompletableFuture.completedFuture(new BucketPage(page, next));
    }

    @Override
    public CompletionStage<BucketId> create(
            BucketName name, String owner, Map<DocumentKind, Document> documents, boolean objectLock) {
        BucketInfo there = buckets.get(name.value());
        return there != null
                ? failed(there.owner().equals(owner) ? Fault.BUCKET_ALREADY_OWNED : Fault.BUCKET_ALREADY_EXISTS)
                : CompletableFuture.completedFuture(add(name, owner, documents).id());
    }

    @Override
    public CompletionStage<Void> delete(BucketId bucket) {
        if (bucket.value() == 1 && !keys.get().isEmpty()) {
            return failed(Fault.BUCKET_NOT_EMPTY);
        }
        buckets.values().removeIf(known -> known.id().equals(bucket));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> setObjectLock(BucketId bucket, BucketLock lock) {
        return failed(Fault.NOT_IMPLEMENTED);
    }

    @Override
    public CompletionStage<Void> setVersioning(BucketId bucket, boolean enabled) {
        buckets.replaceAll((name, known) -> known.id().equals(bucket)
                ? new BucketInfo(
                        known.id(),
                        known.name(),
                        known.owner(),
                        known.created(),
                        enabled ? Versioning.ENABLED : Versioning.SUSPENDED,
                        known.documents())
                : known);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Optional<LifecycleRules>> lifecycle(BucketId bucket) {
        if (forking) {
            return CompletableFuture.failedFuture(new FlareException(Fault.BUCKET_NOT_READY, "forking"));
        }
        return CompletableFuture.completedFuture(Optional.ofNullable(lifecycles.get(bucket)));
    }

    @Override
    public CompletionStage<Optional<LifecycleRules>> lifecycle(BucketRef bucket, long number) {
        return lifecycle(
                Objects.requireNonNull(buckets.get(bucket.name().value())).id());
    }

    @Override
    public CompletionStage<Optional<Document>> rules(BucketId bucket, Purpose purpose) {
        return CompletableFuture.completedFuture(Optional.ofNullable(storedRules.get(Map.entry(bucket, purpose))));
    }

    @Override
    public CompletionStage<Void> setRules(
            BucketId bucket, Purpose purpose, Document document, List<Destination> destinations) {
        storedRules.put(Map.entry(bucket, purpose), document);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Optional<ReplicationStatus>> replicationStatus(BucketRef bucket, ObjectInfo version) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletionStage<Void> removeRules(BucketId bucket, Purpose purpose) {
        storedRules.remove(Map.entry(bucket, purpose));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Map<TargetName, TargetKind>> notificationTargets(BucketInfo bucket) {
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public CompletionStage<Map<TargetName, TargetKind>> replicationTargets(BucketName bucket) {
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public CompletionStage<Void> setLifecycle(BucketId bucket, Optional<LifecycleRules> rules) {
        rules.ifPresentOrElse(some -> lifecycles.put(bucket, some), () -> lifecycles.remove(bucket));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> setDocument(BucketId bucket, DocumentKind kind, Optional<byte[]> document) {
        if (rejectsDocuments) {
            return failed(Fault.UNAVAILABLE);
        }
        buckets.replaceAll((name, known) -> known.id().equals(bucket) ? with(known, kind, document) : known);
        return CompletableFuture.completedFuture(null);
    }

    private static BucketInfo with(BucketInfo known, DocumentKind kind, Optional<byte[]> document) {
        Map<DocumentKind, Document> documents = new HashMap<>(known.documents());
        document.ifPresentOrElse(bytes -> documents.put(kind, new Document(bytes)), () -> documents.remove(kind));
        return new BucketInfo(known.id(), known.name(), known.owner(), known.created(), known.versioning(), documents);
    }

    private static <T> CompletionStage<T> failed(Fault fault) {
        return CompletableFuture.failedFuture(new FlareException(fault, "refused: " + fault));
    }
}
