package flare.auth.policy;

import flare.auth.iam.Principal;
import flare.auth.iam.Restrictions;
import flare.auth.policy.Caller.SourcedPolicy;
import flare.auth.policy.PolicySource.Kind;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Origin;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import flare.model.user.SharedPolicy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** A size-limited cache of parsed policies. An entry is used only for the same JSON, so it can never be stale. */
public final class ParsedPolicies {

    static final long MAX_BYTES = 4L << 20;
    private static final long MAX_LIMIT_BYTES = 1L << 20;

    /** The size that a smaller document counts as, because every parsed policy has a fixed overhead. */
    private static final int MIN_ENTRY_BYTES = 512;

    /** The cache key. {@code bucket} is empty for a user policy. */
    private record Source(Optional<BucketName> bucket, Document json) {}

    private record Named(Document json, Policy policy) {}

    /** The inline policies and bucket policies. */
    private final Cache policies = new Cache(MAX_BYTES);

    /**
     * The last used version of each named policy. One request can need several hundred of them, so this cache holds as
     * many as a cluster can store. Only administrators can fill it.
     */
    private final Map<PolicyName, Named> named = new ConcurrentHashMap<>();

    /** Any user can create sessions with new limits, so limits must not evict the other policies. */
    private final Cache limits = new Cache(MAX_LIMIT_BYTES);

    private final Map<PolicyName, Policy> builtins = new ConcurrentHashMap<>();

    /** Cached version of {@link BucketAccess#of}. */
    public BucketAccess of(BucketInfo bucket) {
        return BucketAccess.of(
                bucket,
                EnumSet.allOf(DocumentKind.class),
                json -> policies.getOrParse(new Source(Optional.of(bucket.name()), json)));
    }

    /**
     * Parses the policies and limits of a principal. Throws {@link FlareException} with INTERNAL if one of them cannot
     * be parsed, because it might deny the request.
     */
    public Caller callerOf(Principal principal) {
        List<SourcedPolicy> granted = new ArrayList<>();
        if (principal instanceof Principal.User user) {
            user.info()
                    .policies()
                    .forEach((name, json) -> granted.add(parse(
                            principal, policies, new PolicySource(Kind.INLINE, name.value(), Optional.empty()), json)));
            user.shared().forEach(shared -> granted.add(parse(principal, shared)));
        }
        List<SourcedPolicy> bounds = new ArrayList<>();
        Restrictions restrictions = principal.restrictions();
        restrictions.keyLimit().ifPresent(json -> bounds.add(parse(principal, limits, PolicySource.KEY_LIMIT, json)));
        restrictions
                .sessionLimits()
                .forEach(json -> bounds.add(parse(principal, limits, PolicySource.SESSION_LIMIT, json)));
        return new Caller(
                principal,
                granted,
                bounds,
                restrictions.roles().isEmpty()
                        ? List.of()
                        : restrictions.roles().stream().map(this::callerOf).toList());
    }

    /** Returns true if the principal may perform {@link PolicyEvaluator#ADMINISTER} or another action of Flare. */
    public boolean allows(Principal principal, String action, Origin origin, Instant now) {
        RequestContext context = RequestContext.builder(principal, origin, now).build();
        return PolicyEvaluator.explain(
                        new AccessRequest(callerOf(principal), action, AccessRequest.ALL_RESOURCES, context))
                .allowed();
    }

    /** Returns true if the principal is allowed this part of administration, and is not denied administration as a whole. */
    public boolean allowsDelegated(Principal principal, DelegatedAction action, Origin origin, Instant now) {
        RequestContext context = RequestContext.builder(principal, origin, now).build();
        return allows(principal, action.inFlare(), origin, now)
                && !PolicyEvaluator.isExplicitlyDenied(new AccessRequest(
                        callerOf(principal), PolicyEvaluator.ADMINISTER, AccessRequest.ALL_RESOURCES, context));
    }

    private SourcedPolicy parse(Principal principal, SharedPolicy shared) {
        Kind kind = shared.group().isPresent() ? Kind.GROUP : Kind.ATTACHED;
        PolicySource source = new PolicySource(kind, shared.name().value(), shared.group());
        return shared.document().isPresent()
                ? parse(
                        principal,
                        source,
                        () -> ofNamed(shared.name(), shared.document().get()))
                : new SourcedPolicy(source, builtins.computeIfAbsent(shared.name(), ParsedPolicies::parseBuiltin));
    }

    private Policy ofNamed(PolicyName name, Document json) {
        Named known = named.get(name);
        if (known != null && known.json().equals(json)) {
            return known.policy();
        }
        Policy policy = Policy.ofUser(json.bytes());
        if (known == null && named.size() >= NamedPolicy.MAX_POLICIES) {
            // Some of the cached policies have been removed from the cluster.
            named.clear();
        }
        named.put(name, new Named(json, policy));
        return policy;
    }

    private static Policy parseBuiltin(PolicyName name) {
        return Policy.ofUser(BuiltinPolicy.of(name.value()).orElseThrow().json().getBytes(StandardCharsets.UTF_8));
    }

    private static SourcedPolicy parse(Principal principal, Cache cache, PolicySource source, Document json) {
        return parse(principal, source, () -> cache.getOrParse(new Source(Optional.empty(), json)));
    }

    private static SourcedPolicy parse(Principal principal, PolicySource source, Supplier<Policy> policy) {
        try {
            return new SourcedPolicy(source, policy.get());
        } catch (FlareException e) {
            String owner = principal instanceof Principal.User user
                    ? "user " + user.info().name()
                    : "root";
            throw new FlareException(Fault.INTERNAL, "Cannot parse " + source.describe() + " for " + owner, e);
        }
    }

    int size() {
        return policies.parsed.size() + named.size();
    }

    private static final class Cache {

        private final long maxBytes;
        private final Map<Source, Policy> parsed = new ConcurrentHashMap<>();
        private final AtomicLong bytes = new AtomicLong();

        Cache(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        /** Throws {@link FlareException} for an invalid policy. Failures are not cached. */
        Policy getOrParse(Source source) {
            Policy known = parsed.get(source);
            if (known != null) {
                return known;
            }
            byte[] json = source.json().bytes();
            Policy policy = source.bucket().isPresent()
                    ? Policy.ofBucket(json, source.bucket().get())
                    : Policy.ofUser(json);
            int size = Math.max(json.length, MIN_ENTRY_BYTES);
            // The limit is rarely reached, so clearing the cache is simpler than tracking recent use.
            if (bytes.addAndGet(size) > maxBytes) {
                parsed.clear();
                bytes.set(size);
            }
            parsed.put(source, policy);
            return policy;
        }
    }
}
