package flare.admin.http;

import flare.admin.identity.PolicyAdministration;
import flare.model.user.PolicyName;
import org.apache.pekko.http.javadsl.server.Route;

/** Named and built-in policies. */
final class PolicyRoutes extends AdminRoutes {
    private final PolicyAdministration policies;

    PolicyRoutes(PolicyAdministration policies) {
        this.policies = policies;
    }

    @Override
    Route route() {
        return under(
                "/admin/policies",
                () -> concat(
                        pathEnd(() -> getOrHead(() -> json(policies.list()))),
                        segment(name -> pathEnd(() -> policy(UserRoutes.policyName(name))))));
    }

    private Route policy(PolicyName name) {
        return concat(
                getOrHead(() -> json(policies.show(name))),
                put(() -> withBody(body -> json(policies.put(name, body.bytes())))),
                delete(() -> json(policies.remove(name))));
    }
}
