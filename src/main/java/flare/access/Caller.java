package flare.access;

import flare.iam.Principal;
import java.util.List;

/** A principal together with its parsed user policies. Only users have policies. */
public record Caller(Principal principal, List<Policy> policies) {

    public static final Caller ROOT = new Caller(Principal.ROOT, List.of());
    public static final Caller ANONYMOUS = new Caller(Principal.ANONYMOUS, List.of());

    public Caller {
        policies = List.copyOf(policies);
    }

    public boolean isRoot() {
        return principal instanceof Principal.Root;
    }

    public boolean isAnonymous() {
        return principal instanceof Principal.Anonymous;
    }

    /** Returns true if the caller is the user with this canonical id. Always false for root. */
    public boolean hasId(String id) {
        return principal.owner().filter(id::equals).isPresent();
    }
}
