package flare.access.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.access.Policy;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Translates the conditions and variables of MinIO's policies, as far as they mean the same in Flare. */
final class MinioConditions {

    private static final String USER_NAME = "aws:username";

    /** In MinIO, a user's id is the user's name. */
    private static final String USER_ID = "aws:userid";

    /** Keys that Flare also has, but with other values. */
    private static final Set<String> OTHER_VALUES = Set.of("aws:principaltype", "s3:x-amz-copy-source");

    /** Keys that are empty in MinIO if the request lacks them, and absent in Flare. */
    private static final Set<String> EMPTY_IN_MINIO = Set.of("s3:versionid", "aws:referer", "aws:useragent");

    private static final Pattern UNKNOWN_VARIABLE =
            Pattern.compile("\\$\\{(?!(?:aws:username|jwt:sub|jwt:preferred_username|jwt:email|[*?$])})");

    /**
     * @param kept the Condition element for Flare
     * @param unsupported a description of each condition that is not in {@code kept}
     */
    record Result(ObjectNode kept, List<String> unsupported) {}

    private final boolean keepsUserName;

    /** @param keepsUserName false for root's service accounts, whose user has another name in Flare */
    MinioConditions(boolean keepsUserName) {
        this.keepsUserName = keepsUserName;
    }

    /** Returns empty if the text has a variable that Flare cannot resolve as MinIO does. */
    Optional<String> translateVariables(String text) {
        String translated = text.replace("${" + USER_ID + "}", "${" + USER_NAME + "}");
        boolean isUnknown = UNKNOWN_VARIABLE.matcher(translated).find()
                || (!keepsUserName && translated.contains("${" + USER_NAME + "}"));
        return isUnknown ? Optional.empty() : Optional.of(translated);
    }

    /** Sorts operators, keys and values, because MinIO exports them in a different order each time. */
    Result translate(JsonNode conditions, String effect) {
        ObjectNode kept = PolicyTranslator.JSON.createObjectNode();
        List<String> unsupported = new ArrayList<>();
        sorted(conditions)
                .forEach((operator, keys) -> sorted(keys).forEach((original, values) -> {
                    String key = original.equalsIgnoreCase(USER_ID) ? USER_NAME : original;
                    List<String> given = PolicyTranslator.texts(values);
                    ArrayNode translated = PolicyTranslator.JSON.createArrayNode();
                    given.stream()
                            .flatMap(value -> translateVariables(value).stream())
                            .sorted()
                            .forEach(translated::add);
                    if (translated.size() == given.size()
                            && !kept.path(operator).has(key)
                            && meansTheSame(operator, key.toLowerCase(Locale.ROOT), given)
                            && isAccepted(effect, operator, key, translated)) {
                        kept.withObjectProperty(operator).set(key, translated);
                    } else {
                        unsupported.add(operator + " " + original);
                    }
                }));
        return new Result(kept, unsupported);
    }

    private boolean meansTheSame(String operator, String key, List<String> values) {
        boolean testsPresence = operator.equals("Null");
        // MinIO negates the result for all values, and Flare negates the comparison of each value.
        boolean negatesSet = operator.startsWith("For") && operator.contains("Not");
        return !negatesSet
                && !OTHER_VALUES.contains(key)
                && (keepsUserName || !key.equals(USER_NAME))
                && !(testsPresence && key.equals("s3:prefix"))
                && !(EMPTY_IN_MINIO.contains(key) && (testsPresence || values.contains("") || values.contains("*")));
    }

    private static boolean isAccepted(String effect, String operator, String key, ArrayNode values) {
        ObjectNode policy = PolicyTranslator.JSON.createObjectNode().put("Version", PolicyTranslator.VERSION);
        policy.putObject("Statement")
                .put("Effect", effect)
                .put("Action", "s3:*")
                .put("Resource", "*")
                .putObject("Condition")
                .putObject(operator)
                .set(key, values);
        try {
            Policy.ofNewUserPolicy(PolicyTranslator.bytes(policy));
            return true;
        } catch (FlareException rejected) {
            return false;
        }
    }

    private static Map<String, JsonNode> sorted(JsonNode object) {
        if (!object.isObject() && !object.isMissingNode() && !object.isNull()) {
            throw new IllegalArgumentException("A condition must be a JSON object");
        }
        Map<String, JsonNode> fields = new TreeMap<>();
        object.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
        return fields;
    }
}
