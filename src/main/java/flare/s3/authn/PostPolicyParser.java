package flare.s3.authn;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.authn.PostPolicy.Condition;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses the JSON of a POST policy. Unrecognized input is rejected, because it could not be enforced. */
public final class PostPolicyParser {

    static final int MAX_LENGTH = 20 * 1024;

    private static final int MAX_NESTING = 4;
    private static final String EXPIRATION = "expiration";
    private static final String CONDITIONS = "conditions";

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_NESTING)
                            .maxNumberLength(20)
                            .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private PostPolicyParser() {}

    public static PostPolicy parse(String json) {
        if (json.length() > MAX_LENGTH) {
            throw malformed("The policy is longer than " + MAX_LENGTH + " characters", null);
        }
        JsonNode root;
        try {
            root = JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw malformed("The policy is not valid JSON, or is nested too deeply", e);
        }
        JsonNode conditions = root.path(CONDITIONS);
        if (!root.isObject() || root.size() != 2 || !root.path(EXPIRATION).isTextual() || !conditions.isArray()) {
            throw malformed(
                    "The policy must have exactly the fields '" + EXPIRATION + "' and '" + CONDITIONS + "'", null);
        }
        List<Condition> parsed = new ArrayList<>();
        for (JsonNode condition : conditions) {
            if (condition.isObject() && !condition.isEmpty()) {
                condition.properties().forEach(entry -> parsed.add(equal(entry)));
            } else {
                parsed.add(operation(condition));
            }
        }
        return new PostPolicy(expiration(root.path(EXPIRATION).textValue()), parsed);
    }

    private static Instant expiration(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw malformed("'" + EXPIRATION + "' must have the format 2013-05-24T00:00:00.000Z", e);
        }
    }

    private static Condition equal(Map.Entry<String, JsonNode> entry) {
        if (!entry.getValue().isTextual()) {
            throw malformed("The value of the condition on '" + entry.getKey() + "' must be a string", null);
        }
        return new Condition.Equal(
                entry.getKey().toLowerCase(Locale.ROOT), entry.getValue().textValue());
    }

    private static Condition operation(JsonNode condition) {
        if (!condition.isArray() || condition.size() != 3 || !condition.get(0).isTextual()) {
            throw malformed("A condition must be {field: value} or [operator, $field, value]", null);
        }
        String operator = condition.get(0).textValue().toLowerCase(Locale.ROOT);
        return switch (operator) {
            case "eq" -> new Condition.Equal(field(condition.get(1)), text(condition.get(2)));
            case "starts-with" -> new Condition.StartsWith(field(condition.get(1)), text(condition.get(2)));
            case "content-length-range" -> lengthRange(length(condition.get(1)), length(condition.get(2)));
            default -> throw malformed("Unknown condition operator '" + operator + "'", null);
        };
    }

    private static Condition lengthRange(long minBytes, long maxBytes) {
        if (maxBytes < minBytes) {
            throw malformed("The maximum of content-length-range is less than its minimum", null);
        }
        return new Condition.LengthRange(minBytes, maxBytes);
    }

    private static String field(JsonNode node) {
        String text = text(node);
        if (text.length() < 2 || text.charAt(0) != '$') {
            throw malformed("The field name in a condition must begin with '$'", null);
        }
        return text.substring(1).toLowerCase(Locale.ROOT);
    }

    private static String text(JsonNode node) {
        if (!node.isTextual()) {
            throw malformed("The field name and the value in a condition must be strings", null);
        }
        return node.textValue();
    }

    /** Parses a length. Numeric strings are accepted too, because some clients quote their numbers. */
    private static long length(JsonNode node) {
        String text = node.isTextual() || node.isIntegralNumber() ? node.asText() : "";
        boolean number = !text.isEmpty() && text.length() <= 18 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!number) {
            throw malformed("content-length-range requires two non-negative integers", null);
        }
        return Long.parseLong(text);
    }

    private static FlareException malformed(String message, @Nullable Throwable cause) {
        return new FlareException(Fault.MALFORMED_POLICY, message, cause);
    }
}
