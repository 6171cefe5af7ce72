package flare.admin.declare;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.model.lifecycle.LifecycleRules;
import flare.model.text.SyntaxErrors;
import flare.util.xml.XmlText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts the AWS CLI's JSON form of a bucket setting to S3's XML. The server validates the XML, so this class only
 * rejects mistakes that the conversion would hide. For example, null or an empty list would become an empty or missing
 * XML element, and a lifecycle filter with such an element would match all objects.
 */
final class AwsJson {

    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

    private static final Pattern FIELD_NAME = Pattern.compile("[A-Za-z][A-Za-z0-9]*");

    /** Elements that contain other elements. */
    private static final Set<String> OBJECTS = Set.of(
            "Rule",
            "Filter",
            "And",
            "Tag",
            "Expiration",
            "NoncurrentVersionExpiration",
            "AbortIncompleteMultipartUpload",
            "CORSRule",
            "IndexDocument",
            "ErrorDocument",
            "RedirectAllRequestsTo",
            "RoutingRule",
            "S3Key",
            "EventBridgeConfiguration",
            "Condition",
            "Redirect");

    /** The only list whose XML elements have a parent element of their own. */
    private static final String ROUTING_RULES = "RoutingRules";

    private static final Set<String> LISTS = Set.of(
            "Rules",
            "Tags",
            "CORSRules",
            "AllowedOrigins",
            "AllowedMethods",
            "AllowedHeaders",
            "ExposeHeaders",
            "Events",
            "FilterRules",
            "QueueConfigurations",
            "TopicConfigurations",
            "CloudFunctionConfigurations",
            ROUTING_RULES);

    /** The lists that may be empty, each in the form {@code Parent.Element}. */
    private static final Set<String> OPTIONAL_LISTS = Set.of(
            "And.Tag",
            "S3Key.FilterRule",
            "NotificationConfiguration.QueueConfiguration",
            "NotificationConfiguration.TopicConfiguration",
            "NotificationConfiguration.CloudFunctionConfiguration",
            "Rule.Transition",
            "Rule.NoncurrentVersionTransition",
            "CORSRule.AllowedHeader",
            "CORSRule.ExposeHeader",
            "WebsiteConfiguration.RoutingRule");

    /** The fields of notification rules that have another name in XML. */
    private static final Map<String, String> NOTIFICATION_NAMES = Map.of(
            "QueueArn", "Queue",
            "TopicArn", "Topic",
            "LambdaFunctionArn", "CloudFunction",
            "LambdaFunctionConfigurations", "CloudFunctionConfigurations",
            "Key", "S3Key");

    private final Map<String, String> xmlNames;
    private final StringBuilder out = new StringBuilder();

    private AwsJson(Map<String, String> xmlNames) {
        this.xmlNames = xmlNames;
    }

    /**
     * Converts JSON to XML. Throws {@link IllegalArgumentException} for a syntax error or a value of the wrong type.
     *
     * @param root the name of the XML root element
     */
    static String toXml(String root, String json) {
        ObjectNode document = parse(root, json);
        // The AWS CLI prints a minimum size with all lifecycle rules. Servers without transitions reject it.
        if (!hasTransitions(document)) {
            document.remove(LifecycleRules.MINIMUM_SIZE_FIELD);
        }
        AwsJson converter = new AwsJson(root.equals(RuleDocuments.NOTIFICATION_ROOT) ? NOTIFICATION_NAMES : Map.of());
        converter.writeObject(root, document, "");
        return converter.out.toString();
    }

    private static boolean hasTransitions(JsonNode document) {
        return Stream.of("Transition", "Transitions", "NoncurrentVersionTransition", "NoncurrentVersionTransitions")
                .flatMap(field -> document.findValues(field).stream())
                .anyMatch(value -> !value.isEmpty());
    }

    private static ObjectNode parse(String root, String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            JsonNode value = JSON.readTree(parser);
            if (root.equals("CORSConfiguration") && value != null && value.isArray()) {
                // Accept a bare list of CORS rules, which is the format that the AWS console shows.
                value = JSON.createObjectNode().set("CORSRules", value);
            }
            if (!(value instanceof ObjectNode document)) {
                throw new IllegalArgumentException("expected a JSON object");
            }
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException(
                        "line " + parser.currentLocation().getLineNr()
                                + ": there is more content after the end of the JSON object");
            }
            // The AWS CLI prints replication rules inside an object with the name of the root element.
            return document.size() == 1 && document.get(root) instanceof ObjectNode inner ? inner : document;
        } catch (JsonProcessingException e) {
            // Jackson reports no location when a limit, such as the nesting depth, is exceeded.
            String line =
                    e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
            throw new IllegalArgumentException(line + SyntaxErrors.json(e.getOriginalMessage()), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeObject(String name, JsonNode object, String path) {
        out.append('<').append(name).append('>');
        object.properties()
                .forEach(field -> writeField(
                        name,
                        xmlNames.getOrDefault(field.getKey(), field.getKey()),
                        field.getValue(),
                        (path.isEmpty() ? "" : path + ".") + field.getKey()));
        out.append("</").append(name).append('>');
    }

    private void writeField(String parent, String field, JsonNode value, String path) {
        if (!FIELD_NAME.matcher(field).matches()) {
            throw new IllegalArgumentException(path + " is not a known field");
        }
        if (!value.isArray()) {
            if (LISTS.contains(field)) {
                throw new IllegalArgumentException(path + " must be a list in square brackets, but is " + value);
            }
            writeValue(field, value, path);
            return;
        }
        // A JSON list has a plural name; XML repeats the element with its singular name.
        String element = field.endsWith("s") ? field.substring(0, field.length() - 1) : field;
        if (value.isEmpty() && !OPTIONAL_LISTS.contains(parent + "." + element)) {
            throw new IllegalArgumentException(path + " must not be an empty list");
        }
        boolean wrapped = field.equals(ROUTING_RULES);
        out.append(wrapped ? "<" + field + ">" : "");
        for (int i = 0; i < value.size(); i++) {
            writeValue(element, value.get(i), path + "[" + i + "]");
        }
        out.append(wrapped ? "</" + field + ">" : "");
    }

    private void writeValue(String name, JsonNode value, String path) {
        if (value.isNull()) {
            throw new IllegalArgumentException(path + " is null: give it a value or remove it");
        }
        if (value.isObject() && (OBJECTS.contains(name) || !value.isEmpty())) {
            writeObject(name, value, path);
        } else if (OBJECTS.contains(name)) {
            throw new IllegalArgumentException(path + " must be an object, but is " + value);
        } else if (value.isTextual() || value.isIntegralNumber() || value.isBoolean()) {
            out.append('<').append(name).append('>');
            out.append(XmlText.escape(value.asText()));
            out.append("</").append(name).append('>');
        } else {
            throw new IllegalArgumentException(
                    path + " must be a string, a whole number, true or false, but is " + value);
        }
    }
}
