package flare.admin.identity;

import flare.admin.json.user.AccessAnswer;
import flare.admin.json.user.AccessQuestion;
import flare.auth.iam.Principal;
import flare.auth.iam.UserService;
import flare.auth.policy.AccessRequest;
import flare.auth.policy.Caller;
import flare.auth.policy.Explanation;
import flare.auth.policy.ObjectAccess;
import flare.auth.policy.ParsedPolicies;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.PolicySource;
import flare.auth.policy.RequestContext;
import flare.auth.policy.RootAccess;
import flare.auth.policy.TestedConditionKeys;
import flare.config.MinioBehavior;
import flare.config.S3Settings;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.BucketInfo;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Origin;
import flare.model.user.AccessKeyText;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Explains whether a user may perform an action. It uses the evaluator and the metadata that real requests use. */
public final class AccessExplainer {

    private static final Set<Fault> NO_OBJECT = Set.of(Fault.NO_SUCH_KEY, Fault.METHOD_NOT_ALLOWED);

    private final UserService service;
    private final UserAdministration users;
    private final Metadata metadata;
    private final S3Settings settings;
    private final InstantSource clock;
    private final ParsedPolicies policies = new ParsedPolicies();

    AccessExplainer(
            UserService service,
            UserAdministration users,
            Metadata metadata,
            S3Settings settings,
            InstantSource clock) {
        this.service = service;
        this.users = users;
        this.metadata = metadata;
        this.settings = settings;
        this.clock = clock;
    }

    /** The user who sends the request, and the key that signs it if the question names one. */
    private record Sender(Principal.User principal, Optional<UserKey> key) {

        /** Returns the reason why authentication would fail. */
        Optional<String> rejection(Instant now) {
            if (!principal.info().isActive()) {
                return principal.info().disabledReason().map(reason -> reason.replaceFirst("User", "user"));
            }
            return key.filter(used -> !used.enabled() || used.isExpiredAt(now))
                    .map(used -> "access key " + used.accessKey()
                            + (used.enabled() ? " expired at " + used.expires().orElseThrow() : " is disabled"));
        }
    }

    /** The stored state of the bucket and the object that a question names. Either may be missing. */
    private record Stored(Optional<BucketInfo> bucket, Optional<ObjectAccess> object) {
        static final Stored NOTHING = new Stored(Optional.empty(), Optional.empty());
    }

    public CompletionStage<AccessAnswer> explain(UserName name, AccessQuestion question) {
        AccessTarget target = AccessTarget.parse(question.action(), question.resource());
        return service.find(name).thenCompose(user -> {
            if (user.isEmpty() && users.isRootName(name)) {
                return read(target).thenApply(stored -> answerForRoot(target, stored, question));
            }
            return sender(user.orElseThrow(() -> users.noSuchUser(name)), question)
                    .thenCompose(sender -> read(target).thenApply(stored -> answer(sender, target, stored, question)));
        });
    }

    private AccessAnswer answerForRoot(AccessTarget target, Stored stored, AccessQuestion question) {
        String accessKey = question.accessKey();
        if (accessKey != null && !settings.rootAccessKey().equals(Optional.of(accessKey))) {
            throw new FlareException(
                    Fault.NO_SUCH_ACCESS_KEY, "The root account has no access key " + AccessKeyText.redact(accessKey));
        }
        RequestContext context = RootAccess.identify(
                context(Principal.ROOT, target, stored, question, clock.instant()), settings.rootId());
        AccessRequest request = new AccessRequest(Caller.ROOT, target.action(), target.arn(), context);
        Explanation decision = stored.bucket()
                .filter(bucket -> !MinioBehavior.of(settings).has(MinioBehavior.Rule.UNRESTRICTED_ROOT)
                        && RootAccess.isRestricted(bucket, policies))
                .map(bucket -> PolicyEvaluator.explain(request, policies.of(bucket), stored.object()))
                .orElseGet(() -> PolicyEvaluator.explain(request));
        return toAnswer(target, decision, List.of());
    }

    private CompletionStage<Sender> sender(UserInfo user, AccessQuestion question) {
        String accessKey = question.accessKey();
        if (accessKey != null) {
            return users.keyOf(user, accessKey)
                    .thenApply(holder -> new Sender(holder.principal(), Optional.of(holder.key())));
        }
        return service.findPrincipal(user.id())
                .thenApply(
                        found -> new Sender(found.orElseThrow(() -> users.noSuchUser(user.name())), Optional.empty()));
    }

    private CompletionStage<Stored> read(AccessTarget target) {
        if (!target.needsBucket()) {
            return CompletableFuture.completedStage(Stored.NOTHING);
        }
        return metadata.read(new Query.GetBucket(target.bucket().orElseThrow())).thenCompose(bucket -> {
            if (bucket.isEmpty() || target.key().isEmpty()) {
                return CompletableFuture.completedStage(new Stored(bucket, Optional.empty()));
            }
            return metadata.read(
                            new Query.StatObject(bucket.get().id(), target.key().get()))
                    .thenApply(object -> new Stored(bucket, Optional.of(ObjectAccess.of(object))))
                    .exceptionallyCompose(failure -> FlareException.unwrap(failure) instanceof FlareException known
                                    && NO_OBJECT.contains(known.fault())
                            ? CompletableFuture.completedStage(new Stored(bucket, Optional.empty()))
                            : CompletableFuture.failedStage(failure));
        });
    }

    private AccessAnswer answer(Sender sender, AccessTarget target, Stored stored, AccessQuestion question) {
        Instant now = clock.instant();
        AccessRequest request = new AccessRequest(
                policies.callerOf(sender.principal()),
                target.action(),
                target.arn(),
                context(sender.principal(), target, stored, question, now));
        List<String> notes = notes(sender, target, stored, request);
        Optional<String> rejection = sender.rejection(now);
        if (rejection.isPresent()) {
            String reason = "Denied, because " + rejection.get();
            return new AccessAnswer(false, target.action(), target.arn(), reason, null, null, null, notes);
        }
        Explanation decision = stored.bucket()
                .map(bucket -> PolicyEvaluator.explain(request, policies.of(bucket), stored.object()))
                .orElseGet(() -> PolicyEvaluator.explain(request));
        return toAnswer(target, decision, notes);
    }

    private static AccessAnswer toAnswer(AccessTarget target, Explanation decision, List<String> notes) {
        return new AccessAnswer(
                decision.allowed(),
                target.action(),
                target.arn(),
                decision.describe(),
                decision.policy().map(PolicySource::describe).orElse(null),
                decision.statement() == 0 ? null : decision.statement(),
                decision.sid().orElse(null),
                notes);
    }

    private RequestContext context(
            Principal principal, AccessTarget target, Stored stored, AccessQuestion question, Instant now) {
        RequestContext.Builder context = RequestContext.builder(principal, new Origin(null, true), now);
        if (target.action().startsWith("s3:")) {
            String owner = stored.bucket()
                    .map(BucketInfo::owner)
                    .orElse(target.needsBucket() ? "" : principal.owner().orElse(""));
            String account = owner.isEmpty() ? settings.rootId() : owner;
            context.put("s3:ResourceAccount", account)
                    .put("aws:ResourceAccount", account)
                    .put("s3:prefix", target.prefix());
        }
        question.context().forEach((key, values) -> {
            try {
                context.put(key, values);
            } catch (IllegalArgumentException e) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Unknown condition key '" + key + "'. Use a key such as aws:SourceIp or s3:prefix",
                        e);
            }
        });
        return context.build();
    }

    private List<String> notes(Sender sender, AccessTarget target, Stored stored, AccessRequest request) {
        List<String> notes = new ArrayList<>();
        if (!settings.hasCredentials()) {
            notes.add("This server has no root credentials, so it allows every request regardless of policies");
        }
        if (target.needsBucket() && stored.bucket().isEmpty()) {
            notes.add("Bucket " + target.bucket().orElseThrow() + " does not exist, so only the user's policies were"
                    + " evaluated");
        }
        if (sender.key().isEmpty()
                && sender.principal().info().keys().values().stream().anyMatch(UserKey::limited)) {
            notes.add("Some of the user's keys have a limit. Name an access key to include its limit");
        }
        List<String> tested = new ArrayList<>();
        TestedConditionKeys.of(request, stored.bucket().map(policies::of))
                .forEach((key, values) -> tested.add(
                        key + (values.isEmpty() ? " has no value" : " is '" + String.join(",", values) + "'")));
        if (!tested.isEmpty()) {
            notes.add("The policies have conditions or variables. For this decision, " + String.join(", ", tested));
        }
        return notes;
    }
}
