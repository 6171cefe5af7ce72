package flare.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.access.BuiltinPolicy;
import flare.access.Policy;
import flare.config.HoconNode;
import flare.io.SecretFile;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the policies and users of one declaration. */
final class UserReader {

    private static final String POLICIES = "policies";
    private static final String KEYS = "keys";
    private static final String ENABLED = "enabled";
    private static final String ACCESS_KEY = "access-key";
    private static final String SECRET_KEY = "secret-key";
    private static final String SECRET_KEY_FILE = "secret-key-file";

    private final Values values;
    private final Optional<String> rootAccessKey;
    /** The JSON of the built-in and the defined policies, by name. */
    private final Map<String, String> policies = new TreeMap<>();

    private final Map<String, UserName> keyHolders = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    UserReader(Values values, Optional<String> rootAccessKey) {
        this.values = values;
        this.rootAccessKey = rootAccessKey;
        Stream.of(BuiltinPolicy.values())
                .forEach(policy -> policies.put(policy.label(), policy.json().strip()));
    }

    void definePolicy(String written, HoconNode node) {
        PolicyName name = Values.checked(node, () -> new PolicyName(written));
        if (BuiltinPolicy.of(written).isPresent()) {
            throw node.mistake("a built-in policy has this name. Choose another name");
        }
        String json = values.document(node);
        Values.checked(node, () -> Policy.ofNewUserPolicy(json.getBytes(UTF_8)))
                .warnings()
                .forEach(warning -> warnings.add(node.location() + ": " + warning));
        policies.put(name.value(), json);
    }

    Declaration.User read(String written, HoconNode node) {
        Map<String, HoconNode> fields = node.fields(
                List.of(ENABLED, KEYS, POLICIES), "Put double quotes around a user name that contains a dot");
        UserName name = Values.checked(node, () -> new UserName(written));
        return new Declaration.User(
                name,
                Optional.ofNullable(fields.get(POLICIES)).map(this::policies),
                Optional.ofNullable(fields.get(KEYS)).map(keys -> keys(name, keys)),
                Optional.ofNullable(fields.get(ENABLED)).map(HoconNode::isTrue));
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    private Map<PolicyName, String> policies(HoconNode list) {
        Map<PolicyName, String> listed = new TreeMap<>();
        for (HoconNode entry : limited(list, UserInfo.MAX_POLICIES)) {
            String json = policies.get(entry.text());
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

    private List<AccessCredentials> keys(UserName user, HoconNode list) {
        List<AccessCredentials> keys = new ArrayList<>();
        for (HoconNode entry : limited(list, UserInfo.MAX_KEYS)) {
            AccessCredentials key = credentials(entry);
            if (rootAccessKey.equals(Optional.of(key.accessKey()))) {
                throw entry.mistake(
                        "access key " + key.accessKey() + " belongs to the root account. Choose another one");
            }
            UserName holder = keyHolders.putIfAbsent(key.accessKey(), user);
            if (holder != null) {
                throw entry.mistake("access key " + key.accessKey() + " is already declared for user " + holder);
            }
            keys.add(key);
        }
        return keys;
    }

    private AccessCredentials credentials(HoconNode entry) {
        List<String> allowed = List.of(ACCESS_KEY, SECRET_KEY, SECRET_KEY_FILE);
        if (!allowed.containsAll(entry.entries().keySet())) {
            // The unknown key is not shown, because it may be a part of a secret that lacks its quotes.
            throw entry.mistake("unknown key; valid keys here are " + String.join(", ", allowed));
        }
        Map<String, HoconNode> fields = entry.fields(allowed);
        HoconNode accessKey = fields.get(ACCESS_KEY);
        HoconNode file = fields.get(SECRET_KEY_FILE);
        HoconNode source = fields.getOrDefault(SECRET_KEY, file);
        if (accessKey == null || source == null || fields.size() != 2) {
            throw entry.mistake("a key needs " + ACCESS_KEY + " and either " + SECRET_KEY + " or " + SECRET_KEY_FILE);
        }
        String secret = SecretFile.clean(file == null ? source.text() : values.file(file));
        return Values.checked(entry, () -> new AccessCredentials(accessKey.text(), secret));
    }

    private static List<HoconNode> limited(HoconNode list, int limit) {
        List<HoconNode> entries = list.elements();
        if (entries.size() > limit) {
            throw list.mistake("the list has " + entries.size() + " entries, but the limit is " + limit);
        }
        return entries;
    }
}
