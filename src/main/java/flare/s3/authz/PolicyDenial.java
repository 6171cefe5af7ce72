package flare.s3.authz;

import flare.auth.policy.AccessRequest;
import flare.auth.policy.Explanation;

/** The cause of an ACCESS_DENIED error. It names policies and groups, so only administrators may see its explanation. */
public final class PolicyDenial extends Exception {
    private final String explanation;

    PolicyDenial(String explanation) {
        super("Access denied", null, false, false);
        this.explanation = explanation;
    }

    PolicyDenial(AccessRequest request, Explanation decision) {
        // The decision was explained without the object, so a contradiction must come from the object.
        this(request.action() + " on " + request.resource() + ": "
                + (decision.allowed() ? "Denied because of the object's tags or owner" : decision.describe()));
    }

    public String explanation() {
        return explanation;
    }
}
