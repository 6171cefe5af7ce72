package flare.admin;

import flare.access.BuiltinPolicy;
import flare.access.Policy;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.PolicyName;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Validates user policies and resolves the built-in ones. */
final class UserPolicies {

    private UserPolicies() {}

    /** A validated policy, with one warning for each action or resource that has no effect. */
    record Checked(byte[] document, List<String> warnings) {}

    /**
     * Validates a policy that is about to be stored. Throws {@link FlareException} with MALFORMED_ACCESS_POLICY.
     *
     * @param json the policy, or empty for the built-in policy of that name
     */
    static Checked validate(PolicyName name, byte[] json) {
        byte[] document = json.length > 0 ? json : builtin(name).getBytes(StandardCharsets.UTF_8);
        try {
            return new Checked(document, Policy.ofNewUserPolicy(document).warnings());
        } catch (FlareException error) {
            throw new FlareException(error.fault(), "Invalid policy '" + name + "': " + error.getMessage(), error);
        }
    }

    private static String builtin(PolicyName name) {
        return BuiltinPolicy.of(name.value())
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Unknown built-in policy '" + name + "'. Provide the policy's JSON, or use one of "
                                + BuiltinPolicy.labels()))
                .json()
                .strip();
    }
}
