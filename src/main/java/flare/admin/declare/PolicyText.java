package flare.admin.declare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.auth.policy.AccessRequest;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Compares the JSON of valid policies, and edits the statement that makes a declared bucket public. */
final class PolicyText {

    /** Identifies the statement in stored policies, so it must never change. */
    private static final String PUBLIC_READ_SID = "DeclaredPublicRead";

    private static final String STATEMENT = "Statement";
    private static final ObjectMapper JSON = new ObjectMapper();

    private PolicyText() {}

    /** Ignores white space and the order of fields. */
    static boolean same(byte[] first, byte[] second) {
        return parse(first).equals(parse(second));
    }

    static boolean hasPublicRead(Optional<byte[]> policy) {
        return policy.stream().flatMap(json -> statements(parse(json)).stream()).anyMatch(PolicyText::isPublicRead);
    }

    /** Adds or removes the statement, and keeps all others. Returns empty if no statement is left. */
    static Optional<byte[]> withPublicRead(Optional<byte[]> policy, BucketName bucket, boolean wanted) {
        ObjectNode document = policy.map(PolicyText::parse)
                .orElseGet(() -> JSON.createObjectNode().put("Version", "2012-10-17"));
        List<JsonNode> before = statements(document);
        ObjectNode publicRead = publicRead(bucket);
        if (wanted ? before.contains(publicRead) : !hasPublicRead(policy)) {
            return policy;
        }
        ArrayNode after = document.putArray(STATEMENT);
        before.stream().filter(statement -> !isPublicRead(statement)).forEach(after::add);
        if (wanted) {
            after.add(publicRead);
        }
        return after.isEmpty()
                ? Optional.empty()
                : Optional.of(document.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the statements that allow something, except the one that makes a declared bucket public. */
    static List<JsonNode> allows(Optional<byte[]> policy) {
        return policy.stream()
                .flatMap(json -> statements(parse(json)).stream())
                .filter(statement -> statement.path("Effect").asText().equals("Allow") && !isPublicRead(statement))
                .toList();
    }

    /** Returns empty if no statement is left. */
    static Optional<String> without(byte[] policy, Predicate<JsonNode> isRemoved) {
        ObjectNode document = parse(policy);
        List<JsonNode> kept =
                statements(document).stream().filter(isRemoved.negate()).toList();
        document.putArray(STATEMENT).addAll(kept);
        return kept.isEmpty() ? Optional.empty() : Optional.of(document.toString());
    }

    private static boolean isPublicRead(JsonNode statement) {
        return statement.path("Sid").asText().equals(PUBLIC_READ_SID);
    }

    private static ObjectNode publicRead(BucketName bucket) {
        ObjectNode statement =
                JSON.createObjectNode().put("Sid", PUBLIC_READ_SID).put("Effect", "Allow");
        statement.putObject("Principal").putArray("AWS").add("*");
        statement.putArray("Action").add("s3:GetObject");
        statement.putArray("Resource").add(AccessRequest.bucketArn(bucket.value()) + "/*");
        return statement;
    }

    /** A policy with one statement may omit the list. */
    private static List<JsonNode> statements(JsonNode policy) {
        JsonNode statements = policy.path(STATEMENT);
        return statements.isObject()
                ? List.of(statements)
                : statements.valueStream().toList();
    }

    private static ObjectNode parse(byte[] json) {
        try {
            return JSON.readValue(json, ObjectNode.class);
        } catch (IOException e) {
            throw new FlareException(Fault.MALFORMED_ACCESS_POLICY, "A stored policy is not valid JSON", e);
        }
    }
}
