package flare.access;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Strict, bounded reading of a policy's JSON. Every method throws {@link MalformedPolicyException} for a value of another shape. */
final class PolicyJson {

    private static final int MAX_NESTING = 8;

    /** The end of a Jackson message, which names its own classes and options. */
    private static final java.util.regex.Pattern PARSER_DETAILS =
            java.util.regex.Pattern.compile("(?s)( \\((not recognized|bound as|start marker|for )|, from `).*");

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_NESTING)
                            .maxNumberLength(40)
                            .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private PolicyJson() {}

    /** Returns the document's root object. */
    static JsonNode read(byte[] json) {
        if (json.length > Policy.MAX_BYTES) {
            throw new MalformedPolicyException(
                    "the policy has " + json.length + " bytes, at most " + Policy.MAX_BYTES + " are allowed");
        }
        JsonNode root;
        try {
            root = JSON.readTree(json);
        } catch (IOException e) {
            throw new MalformedPolicyException(
                    "the policy is not valid JSON" + describe(e)
                            + ". Check for trailing commas, comments, repeated fields and text around the document",
                    e);
        }
        if (root == null || !root.isObject()) {
            throw new MalformedPolicyException("a policy is a JSON object");
        }
        return root;
    }

    static Set<Map.Entry<String, JsonNode>> object(JsonNode node, String name) {
        if (!node.isObject()) {
            throw new MalformedPolicyException(name + " is a JSON object");
        }
        return node.properties();
    }

    static void requireKnown(JsonNode object, Set<String> fields, String what) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!fields.contains(field.getKey())) {
                throw new MalformedPolicyException("the field '" + field.getKey() + "' of " + what + " is not known");
            }
        }
    }

    static Optional<String> text(JsonNode object, String field) {
        JsonNode node = object.get(field);
        if (node == null) {
            return Optional.empty();
        }
        if (!node.isTextual()) {
            throw new MalformedPolicyException(field + " is text");
        }
        return Optional.of(node.textValue());
    }

    /** Returns a single value or a non-empty list of values. Numbers and booleans become text. */
    static List<String> texts(JsonNode node, String field) {
        List<String> texts = new ArrayList<>();
        for (JsonNode one : node.isArray() ? node : List.of(node)) {
            if (!one.isValueNode() || one.isNull()) {
                throw new MalformedPolicyException(field + " is text, or a list of texts");
            }
            texts.add(bounded(one.asText()));
        }
        if (texts.isEmpty()) {
            throw new MalformedPolicyException(field + " is empty");
        }
        return texts;
    }

    private static String describe(IOException failure) {
        if (!(failure instanceof JsonProcessingException syntax)) {
            return ": " + failure.getMessage();
        }
        JsonLocation at = syntax.getLocation();
        String position = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
        return position + ": "
                + PARSER_DETAILS.matcher(syntax.getOriginalMessage()).replaceFirst("");
    }

    private static String bounded(String text) {
        if (text.length() > WildcardPattern.MAX_LENGTH) {
            throw new MalformedPolicyException("a text of " + text.length() + " characters is longer than "
                    + WildcardPattern.MAX_LENGTH + ": '" + text.substring(0, 32) + "…'");
        }
        return text;
    }
}
