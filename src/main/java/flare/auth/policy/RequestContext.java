package flare.auth.policy;

import flare.auth.iam.Principal;
import flare.model.Origin;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values of a request's condition keys. Keys are case-insensitive, except for a tag name after the slash. */
public final class RequestContext {

    public static final RequestContext EMPTY = new RequestContext(Map.of(), null, EvaluationBudget.UNLIMITED);

    private static final ConditionKey SOURCE_IP = new ConditionKey("aws:sourceip");
    private static final List<String> HIDDEN_ADDRESS = List.of("unknown");

    private final Map<String, List<String>> values;

    private final @Nullable Deferred deferred;
    private final EvaluationBudget budget;

    private RequestContext(Map<String, List<String>> values, @Nullable Deferred deferred, EvaluationBudget budget) {
        this.values = values;
        this.deferred = deferred;
        this.budget = budget;
    }

    List<String> all(ConditionKey key) {
        List<String> all = values.get(key.text());
        return all != null ? all : deferred == null ? List.of() : deferred.get().all(key);
    }

    /** Returns the key's value, or empty if the key has no value or several values. */
    Optional<String> singleValue(ConditionKey key) {
        List<String> all = all(key);
        return all.size() == 1 && !isHidden(key) ? Optional.of(all.get(0)) : Optional.empty();
    }

    public boolean hidesClient() {
        return isHidden(SOURCE_IP);
    }

    /** Returns true for {@code aws:SourceIp} if a proxy hides the client's address. */
    boolean isHidden(ConditionKey key) {
        return key.equals(SOURCE_IP) && all(key).equals(HIDDEN_ADDRESS);
    }

    EvaluationBudget budget() {
        return budget;
    }

    /** Returns a builder for another check of the same request. All these checks share one {@link EvaluationBudget}. */
    public Builder toBuilder() {
        return new Builder(new HashMap<>(values), deferred, budget);
    }

    public static Builder builder() {
        return new Builder(new HashMap<>(), null, new EvaluationBudget());
    }

    /**
     * Returns a builder whose remaining keys come from {@code defaults}. The supplier is called only if a policy
     * needs one of those keys, which most requests avoid. It must not fail.
     */
    public static Builder withDefaults(Supplier<RequestContext> defaults) {
        return new Builder(new HashMap<>(), new Deferred(defaults), new EvaluationBudget());
    }

    /** Returns a builder with the condition keys for the principal, its connection and the current time. */
    public static Builder builder(Principal principal, Origin origin, Instant now) {
        // Strip the zone id, such as "%eth0", from an IPv6 address.
        Optional<String> sourceIp = origin.hidesClient()
                ? Optional.of(HIDDEN_ADDRESS.get(0))
                : Optional.ofNullable(origin.address())
                        .map(address -> address.getHostAddress().split("%", 2)[0]);
        Builder builder = builder()
                .put("aws:SourceIp", sourceIp)
                .put("aws:SecureTransport", Boolean.toString(origin.secure()))
                .put("s3:TlsVersion", Optional.ofNullable(origin.tlsVersion()))
                .put("aws:CurrentTime", now.toString())
                .put("aws:EpochTime", Long.toString(now.getEpochSecond()));
        Principal.conditionKeys(principal).forEach(builder::put);
        return builder;
    }

    public static final class Builder {
        private final Map<String, List<String>> values;
        private final @Nullable Deferred deferred;
        private final EvaluationBudget budget;

        private Builder(Map<String, List<String>> values, @Nullable Deferred deferred, EvaluationBudget budget) {
            this.values = values;
            this.deferred = deferred;
            this.budget = budget;
        }

        /** Throws {@link IllegalArgumentException} if the key is not a known condition key. */
        public Builder put(String key, String value) {
            return put(key, List.of(value));
        }

        public Builder put(String key, Optional<String> value) {
            value.ifPresent(known -> put(key, known));
            return this;
        }

        public Builder put(String key, List<String> all) {
            values.put(
                    ConditionKey.parse(key)
                            .orElseThrow(() -> new IllegalArgumentException(key))
                            .text(),
                    all);
            return this;
        }

        public RequestContext build() {
            return new RequestContext(Map.copyOf(values), deferred, budget);
        }
    }

    private static final class Deferred {
        private final Supplier<RequestContext> supplier;
        private volatile @Nullable RequestContext context;

        Deferred(Supplier<RequestContext> supplier) {
            this.supplier = supplier;
        }

        RequestContext get() {
            RequestContext known = context;
            if (known == null) {
                known = supplier.get();
                context = known;
            }
            return known;
        }
    }

    @Override
    public String toString() {
        return deferred == null ? values.toString() : values + " with defaults " + deferred.get();
    }
}
