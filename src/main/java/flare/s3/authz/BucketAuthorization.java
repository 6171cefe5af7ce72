package flare.s3.authz;

import flare.access.AccessRequest;
import flare.access.BucketAccess;
import flare.access.Caller;
import flare.access.ObjectAccess;
import flare.access.PolicyEvaluator;
import flare.access.PolicyEvaluator.Decision;
import flare.access.RequestContext;
import flare.iam.Principal;
import flare.model.BucketInfo;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.object.ObjectService;
import flare.object.ObjectService.VersionRef;
import flare.s3.route.BucketRoute;
import flare.s3.route.CopySource;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.S3Route;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Request;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Evaluates the permissions of one request on one bucket. */
final class BucketAuthorization {

    private static final String LIST = "s3:ListBucket";
    /** The action that is required instead if the request specifies a version. */
    private static final Map<String, String> OF_VERSION = Map.of(
            "s3:GetObject", "s3:GetObjectVersion",
            "s3:DeleteObject", "s3:DeleteObjectVersion",
            "s3:GetObjectAttributes", "s3:GetObjectVersionAttributes",
            "s3:GetObjectTagging", "s3:GetObjectVersionTagging",
            "s3:PutObjectTagging", "s3:PutObjectVersionTagging",
            "s3:DeleteObjectTagging", "s3:DeleteObjectVersionTagging",
            "s3:GetObjectAcl", "s3:GetObjectVersionAcl",
            "s3:PutObjectAcl", "s3:PutObjectVersionAcl");
    /** Actions that are the same with and without a version. */
    private static final Set<String> OF_ANY_VERSION =
            Set.of("s3:GetObjectRetention", "s3:PutObjectRetention", "s3:GetObjectLegalHold", "s3:PutObjectLegalHold");

    private static final Set<S3Route> READS = Set.of(
            ObjectRoute.GET_OBJECT,
            ObjectRoute.HEAD_OBJECT,
            ObjectRoute.GET_ATTRIBUTES,
            ObjectRoute.GET_TAGGING,
            ObjectRoute.GET_ACL);
    /** Routes whose condition keys come from the request body, so the decision is deferred. */
    private static final Set<S3Route> LOCKS = Set.of(ObjectRoute.PUT_RETENTION, ObjectRoute.PUT_LEGAL_HOLD);

    private static final Set<Fault> MISSING =
            Set.of(Fault.NO_SUCH_KEY, Fault.NO_SUCH_VERSION, Fault.METHOD_NOT_ALLOWED);

    private final ObjectService objects;
    private final BucketInfo bucket;
    private final BucketAccess access;
    private final Caller caller;
    private final Principal who;
    private final RequestContext facts;

    BucketAuthorization(
            ObjectService objects,
            BucketInfo bucket,
            BucketAccess access,
            Caller caller,
            Principal who,
            RequestContext facts) {
        this.objects = objects;
        this.bucket = bucket;
        this.access = access;
        this.caller = caller;
        this.who = who;
        this.facts = facts;
    }

    BucketAccess access() {
        return access;
    }

    Principal who() {
        return who;
    }

    static String action(S3Route route, boolean version) {
        String action = route.rule().action();
        if (!version || OF_ANY_VERSION.contains(action)) {
            return action;
        }
        String ofVersion = OF_VERSION.get(action);
        if (ofVersion == null) {
            throw new IllegalStateException(action + " has no equivalent for versions");
        }
        return ofVersion;
    }

    CompletionStage<Rights> permit(Operation operation, S3Request head) {
        if (caller.isRoot()) {
            return CompletableFuture.completedFuture(Rights.ALL.withBucket(bucket));
        }
        Rights permissions = Rights.ALL.withBucket(bucket).withOthers(this::mayAlso);
        if (operation instanceof Operation.OfObject of) {
            Optional<String> version = head.target().parameter("versionId");
            VersionRef object = new VersionRef(BucketRef.of(bucket), of.key(), version.map(VersionId::parse));
            String action = action(of.route(), version.isPresent());
            if (of.route() == ObjectRoute.PUT_TAGGING) {
                requireSomethingGiven(operation);
                return CompletableFuture.completedFuture(permissions.with(
                        mayList(of.key()),
                        tags -> permit(action, object, WriteConditionKeys.tagged(facts, tags)),
                        Rights.Keys.ANY));
            }
            if (LOCKS.contains(of.route())) {
                requireSomethingGiven(operation);
                return CompletableFuture.completedFuture(permissions
                        .with(mayList(of.key()), Rights.Tagging.ANY, Rights.Keys.ANY)
                        .withLocking(lock ->
                                permit(action, object, WriteConditionKeys.locked(facts, lock, head.arrived()))));
            }
            CompletionStage<Consumer<ObjectInfo>> permitted = judge(action, object, facts);
            if (of.route() == ObjectRoute.GET_ATTRIBUTES) {
                // As in S3, reading the attributes also requires permission to read the object.
                String read = action(ObjectRoute.GET_OBJECT, version.isPresent());
                permitted = permitted.thenCompose(
                        first -> judge(read, object, facts).thenApply(first::andThen));
            }
            return (READS.contains(of.route()) ? orMissing(permitted, object) : permitted)
                    .thenApply(reading -> permissions
                            .with(mayList(of.key()), Rights.Tagging.ANY, Rights.Keys.ANY)
                            .withReading(reading));
        }
        if (operation.route() == BucketRoute.DELETE_OBJECTS) {
            requireSomethingGiven(operation);
            return CompletableFuture.completedFuture(permissions.with(true, Rights.Tagging.ANY, this::permitDelete));
        }
        String action = operation.route().rule().action();
        AccessRequest request = question(action, AccessRequest.bucketArn(name()), facts);
        require(PolicyEvaluator.evaluate(request, access), request);
        return CompletableFuture.completedFuture(permissions);
    }

    /** Rejects an anonymous request before its body is read, if no policy or ACL could possibly allow it. */
    private void requireSomethingGiven(Operation operation) {
        boolean given =
                access.policy().isPresent() || (access.hasAcls() && access.acl().isPublic());
        if (caller.isAnonymous() && !given) {
            throw Authorization.denied(who, operation.name());
        }
    }

    /**
     * The result of authorizing the source of a copy.
     *
     * @param reading the check to apply to the version that is copied
     * @param tags the tags that will be copied; empty for root, for whom no decision depends on them
     */
    record Copying(Consumer<ObjectInfo> reading, Map<String, String> tags) {}

    CompletionStage<Copying> permitCopyOf(CopySource source, boolean withTags) {
        if (caller.isRoot()) {
            return CompletableFuture.completedFuture(new Copying(Rights.ANY_VERSION, Map.of()));
        }
        boolean version = source.version().isPresent();
        VersionRef object = new VersionRef(BucketRef.of(bucket), source.key(), source.version());
        RequestContext of = ofVersion(source.version());
        return orMissing(judge(action(ObjectRoute.GET_OBJECT, version), object, of), object)
                .thenCompose(reading -> withTags
                        ? tagsOf(object, action(ObjectRoute.GET_TAGGING, version), of)
                                .thenApply(
                                        tags -> new Copying(reading.andThen(copied -> requireTags(tags, copied)), tags))
                        : CompletableFuture.completedFuture(new Copying(reading, Map.of())));
    }

    /** Checks that the copied version has the tags that were authorized. The source may have been overwritten. */
    private static void requireTags(Map<String, String> judged, ObjectInfo copied) {
        if (!copied.extras().tags().equals(judged)) {
            throw new FlareException(
                    Fault.CONFLICT, "The tags of the source object changed during the copy. Try again");
        }
    }

    /** Returns the object's tags. The permission is required only if there are any. */
    private CompletionStage<Map<String, String>> tagsOf(VersionRef object, String action, RequestContext of) {
        return look(object).thenCompose(found -> {
            Map<String, String> tags = found.map(info -> info.extras().tags()).orElse(Map.of());
            return tags.isEmpty()
                    ? CompletableFuture.completedFuture(tags)
                    : permit(action, object, of).thenApply(allowed -> tags);
        });
    }

    private RequestContext ofVersion(Optional<VersionId> version) {
        return version.map(id ->
                        facts.toBuilder().put("s3:VersionId", id.toString()).build())
                .orElse(facts);
    }

    private CompletionStage<Void> permitDelete(String key, Optional<String> version, Optional<String> etag) {
        String action = version.isPresent() ? "s3:DeleteObjectVersion" : "s3:DeleteObject";
        VersionRef object = new VersionRef(BucketRef.of(bucket), ObjectKey.of(key), version.map(VersionId::parse));
        return permit(
                action,
                object,
                ofVersion(object.version()).toBuilder().put("s3:if-match", etag).build());
    }

    /** Authorizes an action that is part of a write, such as setting the new object's tags. */
    CompletionStage<Void> permitWithWrite(String action, ObjectKey key) {
        return caller.isRoot()
                ? CompletableFuture.completedFuture(null)
                : judge(
                                question(action, resource(key.text()), facts).asPartOfWrite(),
                                new VersionRef(BucketRef.of(bucket), key, Optional.empty()))
                        .thenAccept(allowed -> {});
    }

    private CompletionStage<Void> permit(String action, VersionRef object, RequestContext of) {
        return judge(action, object, of).thenAccept(allowed -> {});
    }

    private CompletionStage<Consumer<ObjectInfo>> judge(String action, VersionRef object, RequestContext of) {
        return judge(question(action, resource(object.key().text()), of), object);
    }

    /**
     * Authorizes the request, and returns a check to apply to the version that is actually read. Fails the stage
     * instead of throwing, so that the caller's recovery steps always run.
     */
    private CompletionStage<Consumer<ObjectInfo>> judge(AccessRequest request, VersionRef object) {
        try {
            Decision verdict = PolicyEvaluator.evaluate(request, access);
            if (verdict == Decision.OBJECT_NEEDED) {
                return look(object).thenApply(found -> {
                    require(request, found);
                    return read -> require(request, Optional.of(read));
                });
            }
            require(verdict, request);
            return CompletableFuture.completedFuture(Rights.ANY_VERSION);
        } catch (FlareException error) {
            return CompletableFuture.failedFuture(error);
        }
    }

    /** Reports a missing key instead of ACCESS_DENIED if the caller may list the bucket. */
    private <T> CompletionStage<T> orMissing(CompletionStage<T> permitted, VersionRef object) {
        return permitted.exceptionallyCompose(error -> mayList(object.key())
                ? objects.head(object).thenCompose(found -> CompletableFuture.<T>failedFuture(error))
                : CompletableFuture.failedFuture(error));
    }

    /** Returns empty if the object does not exist or is a delete marker. */
    private CompletionStage<Optional<ObjectInfo>> look(VersionRef object) {
        return objects.head(object).thenApply(Optional::of).exceptionallyCompose(failure -> {
            FlareException error = S3Errors.of(failure);
            return MISSING.contains(error.fault())
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.failedFuture(error);
        });
    }

    private boolean mayAlso(String action, String key, Optional<ObjectInfo> object) {
        // Listings also check permissions on their objects. Those checks must not see the listing's condition keys.
        RequestContext ofObject = facts.toBuilder()
                .put("s3:prefix", List.of())
                .put("s3:delimiter", List.of())
                .put("s3:max-keys", List.of())
                .build();
        AccessRequest request = question(action, resource(key), ofObject);
        Decision verdict = PolicyEvaluator.evaluate(request, access);
        return (verdict == Decision.OBJECT_NEEDED && object.isPresent())
                ? PolicyEvaluator.evaluate(request, access, object.map(ObjectAccess::of)) == Decision.ALLOWED
                : verdict == Decision.ALLOWED;
    }

    boolean mayList(ObjectKey key) {
        RequestContext listing = facts.toBuilder().put("s3:prefix", key.text()).build();
        return PolicyEvaluator.evaluate(question(LIST, AccessRequest.bucketArn(name()), listing), access)
                == Decision.ALLOWED;
    }

    private AccessRequest question(String action, String resource, RequestContext of) {
        return new AccessRequest(caller, action, resource, of);
    }

    private String resource(String key) {
        return AccessRequest.objectArn(name(), key);
    }

    private String name() {
        return bucket.name().value();
    }

    private void require(AccessRequest request, Optional<ObjectInfo> object) {
        require(PolicyEvaluator.evaluate(request, access, object.map(ObjectAccess::of)), request);
    }

    private void require(Decision verdict, AccessRequest request) {
        if (verdict != Decision.ALLOWED) {
            throw Authorization.denied(who, request, Optional.of(access));
        }
    }
}
