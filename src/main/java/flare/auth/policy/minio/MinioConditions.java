package flare.auth.policy.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.auth.policy.Policy;
import flare.auth.policy.minio.PolicyTranslator.Source;
import flare.model.CanonicalId;
import flare.model.FlareException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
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

    private static final Set<String> DN_KEYS = Set.of("ldap:user", "ldap:groups");
    private static final Pattern ESCAPED_LETTERS = Pattern.compile("(?:\\\\[89a-f][0-9a-f])++");

    private static final String COPY_SOURCE = "s3:x-amz-copy-source";

    /** Keys that Flare also has, each with a pattern for the values that only MinIO has. */
    private static final Map<String, Pattern> OTHER_VALUES = Map.of(
            "aws:principaltype",
            Pattern.compile("(?i)Assumed"),
            COPY_SOURCE,
            Pattern.compile("%\\p{XDigit}{2}|\\?versionId="));

    /** Keys that are empty in MinIO if the request lacks them, and absent in Flare. */
    private static final Set<String> EMPTY_IN_MINIO = Set.of("s3:versionid", "aws:referer", "aws:useragent");

    private static final Pattern UNKNOWN_VARIABLE = Pattern.compile(
            "\\$\\{(?!(?:aws:username|jwt:sub|jwt:preferred_username|jwt:email|ldap:username|ldap:user|[*?$])})");

    /**
     * @param kept the Condition element for Flare
     * @param unsupported a description of each condition that is not in {@code kept}
     * @param inexact a description of each condition in {@code kept} that may have another result in MinIO
     */
    record Result(ObjectNode kept, List<String> unsupported, List<String> inexact) {
        boolean lacksOnlyClaims() {
            return unsupported.stream().allMatch(text -> Policy.isUnknownClaim(text.substring(text.indexOf(' ') + 1)));
        }
    }

    private record Clause(String operator, String key, List<String> values) {}

    private final boolean keepsUserName;
    private final Source source;

    /** @param keepsUserName false for root's service accounts, whose user has another name in Flare */
    MinioConditions(boolean keepsUserName, Source source) {
        this.source = source;
        this.keepsUserName = keepsUserName;
    }

    /** Returns empty if an exported text has a variable that Flare cannot resolve as MinIO does. */
    Optional<String> translateVariables(String text) {
        String translated = text.replace("${" + USER_ID + "}", "${" + USER_NAME + "}");
        boolean isUnknown = UNKNOWN_VARIABLE.matcher(translated).find()
                || (!keepsUserName && translated.contains("${" + USER_NAME + "}"));
        return isUnknown && source == Source.EXPORT ? Optional.empty() : Optional.of(translated);
    }

    /** Sorts operators, keys and values, because MinIO exports them in a different order each time. */
    Result translate(JsonNode conditions, String effect) {
        Result result = new Result(PolicyTranslator.JSON.createObjectNode(), new ArrayList<>(), new ArrayList<>());
        sorted(conditions)
                .forEach((operator, keys) -> sorted(keys)
                        .forEach((key, values) ->
                                add(result, new Clause(operator, key, PolicyTranslator.texts(values)), effect)));
        return result;
    }

    private void add(Result result, Clause given, String effect) {
        boolean hasFlareIds = source != Source.EXPORT && given.values().stream().anyMatch(CanonicalId::isValid);
        String key = given.key().equalsIgnoreCase(USER_ID) && !hasFlareIds ? USER_NAME : given.key();
        List<String> values = given.values().stream()
                .flatMap(value -> translateVariables(value).stream())
                .map(value -> DN_KEYS.contains(key.toLowerCase(Locale.ROOT)) ? unescapeLetters(value) : value)
                .sorted()
                .toList();
        Clause clause = new Clause(given.operator(), key, values);
        boolean isExact = meansTheSame(given.operator(), key.toLowerCase(Locale.ROOT), given.values());
        List<Clause> clauses =
                isExact ? List.of(clause) : source == Source.EXPORT ? List.of() : approximate(clause, effect);
        String description = given.operator() + " " + given.key();
        if (values.size() < given.values().size()
                || clauses.isEmpty()
                || !clauses.stream().allMatch(next -> tryAdd(result.kept(), next, effect))) {
            result.unsupported().add(description);
        } else if (!isExact) {
            result.inexact().add(description);
        }
    }

    /** MinIO writes the non-ASCII letters of a DN as escaped bytes, and Flare does not. */
    private static String unescapeLetters(String dn) {
        return ESCAPED_LETTERS
                .matcher(dn)
                .replaceAll(found ->
                        new String(HexFormat.of().withPrefix("\\").parseHex(found.group()), StandardCharsets.UTF_8));
    }

    private static boolean tryAdd(ObjectNode kept, Clause clause, String effect) {
        ArrayNode values = PolicyTranslator.JSON.createArrayNode();
        clause.values().forEach(values::add);
        JsonNode earlier = kept.path(clause.operator()).get(clause.key());
        if ((earlier != null && !earlier.equals(values))
                || !isAccepted(effect, clause.operator(), clause.key(), values)) {
            return false;
        }
        kept.withObjectProperty(clause.operator()).set(clause.key(), values);
        return true;
    }

    /** Returns the closest conditions in Flare, or none if a value is meant to restrict access and could never match. */
    private static List<Clause> approximate(Clause clause, String effect) {
        String operator = clause.operator();
        String key = clause.key().toLowerCase(Locale.ROOT);
        boolean negated = operator.contains("Not");
        Pattern onlyInMinio = OTHER_VALUES.get(key);
        if (onlyInMinio != null
                && effect.equals("Allow") == negated
                && clause.values().stream().anyMatch(onlyInMinio.asPredicate())) {
            return List.of();
        }
        if (key.equals(COPY_SOURCE)) {
            // MinIO compares the header as it was sent, and Flare compares BUCKET/KEY.
            return List.of(new Clause(
                    operator,
                    clause.key(),
                    clause.values().stream()
                            .map(value -> value.replaceFirst("^/", ""))
                            .toList()));
        }
        if (EMPTY_IN_MINIO.contains(key)
                && clause.values().contains("")
                && operator.startsWith("String")
                && !operator.endsWith("IfExists")) {
            return negated
                    ? List.of(clause, new Clause("Null", clause.key(), List.of("false")))
                    : List.of(new Clause(operator + "IfExists", clause.key(), clause.values()));
        }
        return List.of(clause);
    }

    private boolean meansTheSame(String operator, String key, List<String> values) {
        boolean testsPresence = operator.equals("Null");
        // MinIO negates the result for all values, and Flare negates the comparison of each value.
        boolean negatesSet = operator.startsWith("For") && operator.contains("Not");
        return !negatesSet
                && !OTHER_VALUES.containsKey(key)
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
