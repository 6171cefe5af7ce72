package flare.admin.identity;

import flare.auth.policy.BuiltinPolicy;
import flare.auth.policy.Policy;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.PolicyName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Validates user policies and the limits of keys, and resolves the built-in policies. */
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

    /**
     * Validates the limit of a key. An empty text is rejected, because treating it as "no limit" would be unsafe.
     *
     * @param limit the JSON of a policy, or the name of a built-in policy
     */
    static Checked validateLimit(String limit) {
        String text = limit.strip();
        byte[] document = BuiltinPolicy.of(text)
                .map(policy -> policy.json().strip())
                .or(() -> Optional.of(text).filter(json -> json.contains("{")))
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Invalid limit: provide the JSON of a policy, or one of " + BuiltinPolicy.labels()))
                .getBytes(StandardCharsets.UTF_8);
        try {
            return new Checked(document, Policy.ofNewUserPolicy(document).warnings());
        } catch (FlareException error) {
            throw new FlareException(error.fault(), "Invalid limit: " + error.getMessage(), error);
        }
    }

    static boolean isBuiltinCopy(PolicyName name, byte[] json) {
        return name.isBuiltin() && builtin(name).equals(new String(json, StandardCharsets.UTF_8));
    }

    private static String builtin(PolicyName name) {
        return BuiltinPolicy.of(name.value())
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Unknown built-in policy '" + name + "'. Provide the policy's JSON, or use one of "
                                + BuiltinPolicy.labels() + ". To use a named policy, run 'flare user attach'"))
                .json()
                .strip();
    }
}
