package flare.admin.http;

import flare.admin.MetadataReader;
import flare.admin.identity.PolicyAdministration;
import flare.model.setting.SettingRef;
import flare.model.user.PolicyName;
import org.apache.pekko.http.javadsl.server.Route;

/** Named and built-in policies. */
final class PolicyRoutes extends ConditionalRoutes {
    private final PolicyAdministration policies;

    PolicyRoutes(PolicyAdministration policies, MetadataReader reader) {
        super(reader);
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
        SettingRef setting = new SettingRef(SettingRef.Kind.POLICY, name.value());
        return concat(
                getWithEtag(setting, () -> json(policies.show(name))),
                put(() -> withBody(
                        body -> conditionally(setting, condition -> policies.put(name, body.bytes(), condition)))),
                delete(() -> conditionally(setting, condition -> policies.remove(name, condition))));
    }
}
