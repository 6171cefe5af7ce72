package flare.iam;

import flare.model.user.UserInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The authenticated identity behind a request. */
public sealed interface Principal {

    Principal ANONYMOUS = new Anonymous();
    Principal ROOT = new Root();

    String USER_ARN_PREFIX = "arn:aws:iam:::user/";

    /** Returns the owner id to store on buckets and objects that this principal creates. Empty means root. */
    Optional<String> owner();

    /** Returns the policy condition keys that describe the principal. Policies are never evaluated for root. */
    static Map<String, String> conditionKeys(Principal principal) {
        Map<String, String> keys = new HashMap<>();
        keys.put("aws:PrincipalType", principal instanceof User ? "User" : "Anonymous");
        if (principal instanceof User user) {
            keys.put("aws:username", user.info().name().value());
            keys.put("aws:userid", user.info().id().value());
            keys.put("aws:PrincipalAccount", user.info().id().value());
            keys.put("aws:PrincipalArn", USER_ARN_PREFIX + user.info().name().value());
            keys.put("aws:PrincipalIsAWSService", "false");
            keys.put("aws:ViaAWSService", "false");
        }
        return keys;
    }

    /** The sender of an unsigned request. */
    record Anonymous() implements Principal {
        @Override
        public Optional<String> owner() {
            return Optional.empty();
        }
    }

    /** The holder of the root credentials from the settings. Policies do not apply to root. */
    record Root() implements Principal {
        @Override
        public Optional<String> owner() {
            return Optional.empty();
        }
    }

    /** @param info the user's state at the time the request was authenticated */
    record User(UserInfo info) implements Principal {
        @Override
        public Optional<String> owner() {
            return Optional.of(info.id().value());
        }
    }
}
