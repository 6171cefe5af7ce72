package flare.s3.authz;

import flare.access.AccessRequest;
import flare.access.BucketAccess;
import flare.access.Caller;
import flare.access.ParsedPolicies;
import flare.access.Policy;
import flare.access.PolicyEvaluator;
import flare.access.PolicyEvaluator.Decision;
import flare.access.RequestContext;
import flare.config.S3Settings;
import flare.http.Headers;
import flare.iam.Principal;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.user.PolicyName;
import flare.s3.route.BucketRoute;
import flare.s3.route.CopySource;
import flare.s3.route.ExpectedOwner;
import flare.s3.route.HeaderList;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.Router;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Request;
import flare.s3.wire.Services;
import flare.s3.wire.TagSet;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Authorizes a request between authentication and its handler. The route table gives the action, and
 * {@link PolicyEvaluator} makes the decision. The bucket is read once, and an object only if the decision depends on
 * it. For root nothing is read, unless the request has an ACL or expected-owner header.
 */
public final class Authorization implements Authorizer {

    private final Services services;
    private final Grantees grantees;
    private final ParsedPolicies parsed = new ParsedPolicies();
    private final String rootId;
    private final InstantSource clock;
    private final boolean open;

    /** @param open true on a server without credentials, where every request is allowed */
    public Authorization(Services services, S3Settings settings, InstantSource clock, boolean open) {
        this.services = services;
        this.grantees = new Grantees(services.users(), settings);
        this.rootId = settings.rootId();
        this.clock = clock;
        this.open = open;
    }

    @Override
    public CompletionStage<Rights> authorize(Principal who, Operation what, S3Request head) {
        Caller caller = open ? Caller.ROOT : caller(who);
        if (what instanceof Operation.OfBucket of) {
            return of.route() == BucketRoute.CREATE_BUCKET
                    ? creating(caller, who, of, head)
                    : in(of.bucket(), caller, who, what, head);
        } else if (what instanceof Operation.OfObject of) {
            return in(of.bucket(), caller, who, what, head);
        }
        RequestContext facts =
                RequestContexts.of(who, what, head, account(who.owner().orElse("")), clock.instant());
        AccessRequest listing =
                new AccessRequest(caller, what.route().rule().action(), AccessRequest.ALL_RESOURCES, facts);
        VisibleBuckets visible =
                VisibleBuckets.of(listing, this::account).orElseThrow(() -> denied(who, listing, Optional.empty()));
        return CompletableFuture.completedFuture(Rights.ALL.withVisibleBuckets(visible));
    }

    /** Authorizes CreateBucket, treating the caller as the owner of the new bucket. */
    private CompletionStage<Rights> creating(Caller caller, Principal who, Operation.OfBucket what, S3Request head) {
        RequestContext facts =
                RequestContexts.of(who, what, head, account(who.owner().orElse("")), clock.instant());
        List<String> actions = new ArrayList<>(List.of(what.route().rule().action()));
        if (AclHeaders.areIn(head.headers())) {
            actions.add("s3:PutBucketAcl");
        }
        if (head.headers().has("x-amz-object-ownership")) {
            actions.add("s3:PutBucketOwnershipControls");
        }
        if (enablesObjectLock(head.headers())) {
            actions.addAll(List.of("s3:PutBucketObjectLockConfiguration", "s3:PutBucketVersioning"));
        }
        Consumer<String> ask = action -> {
            AccessRequest question = new AccessRequest(
                    caller, action, AccessRequest.bucketArn(what.bucket().value()), facts);
            if (PolicyEvaluator.evaluate(question) != Decision.ALLOWED) {
                throw denied(who, question, Optional.empty());
            }
        };
        actions.forEach(ask);
        return CompletableFuture.completedFuture(Rights.ALL.with(
                true,
                tags -> CompletableFuture.completedFuture("s3:PutBucketTagging").thenAccept(ask),
                Rights.Keys.ANY));
    }

    /** Returns true if CreateBucket enables object lock. Throws {@link FlareException} with INVALID_ARGUMENT unless the header is true or false. */
    public static boolean enablesObjectLock(Headers headers) {
        String value = headers.first(HeaderList.OBJECT_LOCK).map(String::strip).orElse("false");
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw FlareException.ofArgument(
                    HeaderList.OBJECT_LOCK, value, HeaderList.OBJECT_LOCK + " must be true or false");
        }
        return value.equalsIgnoreCase("true");
    }

    private CompletionStage<Rights> in(BucketName name, Caller caller, Principal who, Operation what, S3Request head) {
        boolean free = caller.isRoot();
        boolean writesAcl = WrittenAcl.isWrittenBy(what) && AclHeaders.areIn(head.headers());
        if (free
                && !writesAcl
                && !head.headers().has(ExpectedOwner.OF_BUCKET)
                && !head.headers().has(ExpectedOwner.OF_SOURCE)) {
            return CompletableFuture.completedFuture(Rights.ALL);
        }
        return bucket(name, head, ExpectedOwner.OF_BUCKET)
                .thenCompose(bucket -> source(caller, who, what, head).thenCompose(source -> {
                    RequestContext own = WriteFacts.tagged(facts(who, what, head, bucket), source.tags());
                    BucketAccess access = access(bucket, caller);
                    return new UploadFacts(services, rootId, bucket, access)
                            .addTo(own, caller, what, head)
                            .thenApply(
                                    facts -> new BucketRights(services.objects(), bucket, access, caller, who, facts))
                            .thenCompose(asked -> asked.permit(what, head)
                                    .thenCompose(rights -> WrittenAcl.isWrittenBy(what) && (writesAcl || !free)
                                            ? new WrittenAcl(grantees, asked)
                                                    .with(
                                                            rights,
                                                            (Operation.OfObject) what,
                                                            head.headers(),
                                                            !source.tags().isEmpty())
                                            : CompletableFuture.completedFuture(rights)))
                            .thenApply(source::in);
                }));
    }

    /**
     * The inputs of a write other than its bytes.
     *
     * @param bucket the source bucket of a copy
     * @param mayList true if the caller may learn that the source does not exist
     * @param reading the check to apply to the version that is copied
     * @param tags the tags to be written, from the request or from the source
     */
    private record Source(
            Optional<BucketInfo> bucket, boolean mayList, Consumer<ObjectInfo> reading, Map<String, String> tags) {

        Rights in(Rights rights) {
            return bucket.isPresent() ? rights.withSource(bucket.get(), mayList, reading) : rights;
        }
    }

    /**
     * Authorizes reading the source of a copy. This comes first because the source's tags can affect the decision for
     * the target.
     */
    private CompletionStage<Source> source(Caller caller, Principal who, Operation what, S3Request head) {
        Headers headers = head.headers();
        Optional<String> header = headers.first(Router.COPY_SOURCE);
        boolean takesTags = what.route() == ObjectRoute.COPY_OBJECT && !CopySource.replacesTags(headers);
        Map<String, String> given = WrittenAcl.isWrittenBy(what) && !takesTags ? TagSet.ofHeader(headers) : Map.of();
        if (!what.route().rule().copies() || header.isEmpty()) {
            return CompletableFuture.completedFuture(new Source(Optional.empty(), true, Rights.ANY_VERSION, given));
        }
        CopySource source = CopySource.parse(header.get());
        return bucket(source.bucket(), head, ExpectedOwner.OF_SOURCE).thenCompose(bucket -> {
            BucketRights asked = new BucketRights(
                    services.objects(), bucket, access(bucket, caller), caller, who, facts(who, what, head, bucket));
            return asked.permitCopyOf(source, takesTags)
                    .thenApply(taken -> new Source(
                            Optional.of(bucket),
                            asked.mayList(source.key()),
                            taken.reading(),
                            takesTags ? taken.tags() : given));
        });
    }

    /** For root, parses only the settings that restrict ACLs, so that an unparsable policy cannot lock root out. */
    private BucketAccess access(BucketInfo bucket, Caller caller) {
        return caller.isRoot() ? BucketAccess.of(bucket, WrittenAcl.RULES) : parsed.of(bucket);
    }

    private RequestContext facts(Principal who, Operation what, S3Request head, BucketInfo bucket) {
        return RequestContexts.of(who, what, head, account(bucket.owner()), clock.instant());
    }

    /** Maps a stored owner to a canonical id. An empty owner means root. */
    private String account(String owner) {
        return owner.isEmpty() ? rootId : owner;
    }

    private CompletionStage<BucketInfo> bucket(BucketName name, S3Request head, String expectedOwner) {
        return services.buckets().find(name).thenApply(found -> {
            BucketInfo bucket = found.orElseThrow(() -> S3Errors.noSuchBucket(name));
            ExpectedOwner.check(head.headers(), expectedOwner, bucket, rootId);
            return bucket;
        });
    }

    private Caller caller(Principal who) {
        if (who instanceof Principal.User user) {
            List<Policy> policies = new ArrayList<>();
            for (Map.Entry<PolicyName, Document> entry : user.info().policies().entrySet()) {
                try {
                    policies.add(parsed.ofUser(entry.getValue()));
                } catch (FlareException e) {
                    throw new FlareException(
                            Fault.INTERNAL,
                            "Cannot parse policy " + entry.getKey() + " of user "
                                    + user.info().name(),
                            e);
                }
            }
            return new Caller(who, policies);
        }
        return who instanceof Principal.Root ? Caller.ROOT : Caller.ANONYMOUS;
    }

    public static FlareException denied(Principal who, String action) {
        return new FlareException(Fault.ACCESS_DENIED, notAllowed(who, action));
    }

    /** Names the policy whose Deny applies. The object's tags are not considered, so the message does not reveal that it exists. */
    static FlareException denied(Principal who, AccessRequest question, Optional<BucketAccess> bucket) {
        String reason = "";
        if (PolicyEvaluator.isDeniedByUserPolicy(question)) {
            reason = " because of an explicit deny in one of the user's policies";
        } else if (bucket.isPresent() && PolicyEvaluator.isDeniedByBucketPolicy(question, bucket.get())) {
            reason = " because of an explicit deny in the policy of bucket "
                    + bucket.get().name();
        }
        return new FlareException(Fault.ACCESS_DENIED, notAllowed(who, question.action()) + reason);
    }

    private static String notAllowed(Principal who, String action) {
        String subject =
                who instanceof Principal.User user ? "user " + user.info().name() + " is" : "anonymous requests are";
        return "Access denied: " + subject + " not authorized to perform " + action;
    }
}
