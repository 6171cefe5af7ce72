package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.auth.policy.BuiltinPolicy;
import flare.auth.policy.Policy;
import flare.config.document.HoconNode;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the policies of one declaration, and the lists that refer to them. */
final class PolicyReader {

    private final Values values;
    /** The JSON of the built-in policies and of the policies that are copied to users, by name. */
    private final Map<String, String> policies = new TreeMap<>();

    private final Map<PolicyName, String> named = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();

    PolicyReader(Values values) {
        this.values = values;
        Stream.of(BuiltinPolicy.values())
                .forEach(policy -> policies.put(policy.label(), policy.json().strip()));
    }

    void defineInline(String written, HoconNode node) {
        PolicyName name = Values.checked(node, () -> new PolicyName(written));
        // Declarations could use the name own-keys before it became a built-in policy, so they still may.
        if (!name.equals(PolicyName.OWN_KEYS)) {
            requireNotBuiltin(name, node);
        }
        policies.put(name.value(), document(node));
    }

    void defineNamed(String written, HoconNode node) {
        PolicyName name = Values.checked(node, () -> new PolicyName(written));
        requireNotBuiltin(name, node);
        named.put(name, document(node));
    }

    private static void requireNotBuiltin(PolicyName name, HoconNode node) {
        if (name.isBuiltin()) {
            throw node.mistake("a built-in policy has this name. Choose another name");
        }
    }

    /** Returns the JSON of a valid policy. */
    String document(HoconNode node) {
        String json = values.document(node);
        Values.checked(node, () -> Policy.ofNewUserPolicy(json.getBytes(UTF_8)))
                .warnings()
                .forEach(warning -> warnings.add(node.location() + ": " + warning));
        return json;
    }

    /** Returns the JSON of a built-in policy, or of a policy that this declaration defines. */
    Optional<String> find(String name) {
        return named.entrySet().stream()
                .filter(policy -> policy.getKey().value().equals(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .or(() -> Optional.ofNullable(policies.get(name)));
    }

    Map<PolicyName, String> named() {
        return named;
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Reads a list of policies to attach. A name that the declaration does not define may exist in the cluster. */
    Set<PolicyName> attached(HoconNode list, int limit) {
        Set<PolicyName> names = new TreeSet<>();
        for (HoconNode entry : Values.limited(list, limit)) {
            String written = entry.text();
            PolicyName name = Values.checked(entry, () -> new PolicyName(written));
            if (policies.containsKey(written) && !name.isBuiltin() && !named.containsKey(name)) {
                throw entry.mistake(
                        "policy '" + name + "' is in the section policies, so it can only be copied to a user."
                                + " To attach it, define it in the section named-policies");
            }
            names.add(name);
        }
        return names;
    }

    /** Reads a user's list of inline policies, and returns their JSON. */
    Map<PolicyName, String> inline(HoconNode list) {
        Map<PolicyName, String> listed = new TreeMap<>();
        for (HoconNode entry : Values.limited(list, UserInfo.MAX_POLICIES)) {
            String json = policies.get(entry.text());
            if (json == null && named.keySet().stream().map(PolicyName::value).anyMatch(entry.text()::equals)) {
                throw entry.mistake("'" + entry.text() + "' is a named policy. List it in attached-policies instead");
            }
            if (json == null) {
                throw entry.mistake("unknown policy '" + entry.text() + "'; "
                        + entry.closest(policies.keySet())
                                .map(intended -> "did you mean " + intended + "?")
                                .orElse("define it in the section policies, or use one of " + BuiltinPolicy.labels()));
            }
            listed.put(new PolicyName(entry.text()), json);
        }
        int bytes = listed.values().stream()
                .mapToInt(json -> json.getBytes(UTF_8).length)
                .sum();
        if (bytes > UserInfo.MAX_ALL_POLICY_BYTES) {
            throw list.mistake("the policies total " + bytes + " bytes, but the limit for one user is "
                    + UserInfo.MAX_ALL_POLICY_BYTES);
        }
        return listed;
    }
}
