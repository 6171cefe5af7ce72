package flare.metadata.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import flare.metadata.FeatureLevel;
import flare.model.BucketInfo.Document;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the feature level that newer actions and condition keys in a policy need. It reads the JSON as the
 * policy parser does, because escapes, wildcards and UTF-16 give each name many spellings.
 */
final class PolicyLevel {

    private static final JsonFactory JSON = new JsonFactory();

    private static final Pattern NEW_KEY = Pattern.compile("flare:allowedbyuserpolicy|ldap:(?:user|username|groups)");
    private static final Pattern NEW_VARIABLE = Pattern.compile("\\$\\{\\p{javaWhitespace}*+(?:" + NEW_KEY + ")");

    private static final List<String> BASELINE_ACTIONS =
            List.of("flare:administer", "flare:manageownkeys", "flare:replicate");

    private PolicyLevel() {}

    static int of(Optional<Document> policy) {
        return policy.map(PolicyLevel::of).orElse(FeatureLevel.BASELINE);
    }

    static int of(Document policy) {
        try (JsonParser parser = JSON.createParser(policy.bytes())) {
            boolean deniesOrExcludes = false;
            boolean hasDelegatedAction = false;
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                String text = parser.getText().toLowerCase(Locale.ROOT);
                if (token == JsonToken.FIELD_NAME
                        ? NEW_KEY.matcher(text).matches()
                        : NEW_VARIABLE.matcher(text).find()) {
                    return Math.max(FeatureLevel.USER_POLICY_KEY, FeatureLevel.LDAP);
                }
                deniesOrExcludes |= text.equals("deny") || parser.getText().equals("NotAction");
                hasDelegatedAction |= isDelegatedAction(text, parser.getParsingContext());
                if (token == JsonToken.END_OBJECT && isField(parser.getParsingContext(), "Statement")) {
                    // The baseline ignores an unknown action in an Allow, and rejects it elsewhere.
                    if (deniesOrExcludes && hasDelegatedAction) {
                        return FeatureLevel.DELEGATED_ACTIONS;
                    }
                    hasDelegatedAction = false;
                    deniesOrExcludes = false;
                }
            }
            return FeatureLevel.BASELINE;
        } catch (IOException e) {
            // No version can parse this document, so all versions treat it alike.
            return FeatureLevel.BASELINE;
        }
    }

    /** The baseline accepts a pattern that matches any action that it knows. */
    private static boolean isDelegatedAction(String pattern, JsonStreamContext context) {
        return (isField(context, "Action") || isField(context, "NotAction"))
                && pattern.startsWith("flare:")
                && BASELINE_ACTIONS.stream().noneMatch(action -> matches(pattern, action));
    }

    private static boolean isField(JsonStreamContext context, String name) {
        return name.equals((context.inArray() ? context.getParent() : context).getCurrentName());
    }

    /** Matches a pattern with the wildcards {@code *} and {@code ?} against an action in lower case. */
    private static boolean matches(String pattern, String action) {
        // Element i is true if the pattern so far matches the first i characters of the action.
        boolean[] matched = new boolean[action.length() + 1];
        matched[0] = true;
        for (int symbol : pattern.codePoints().map(Character::toLowerCase).toArray()) {
            boolean[] next = new boolean[matched.length];
            next[0] = symbol == '*' && matched[0];
            for (int i = 1; i < next.length; i++) {
                next[i] = symbol == '*'
                        ? matched[i] || next[i - 1]
                        : matched[i - 1] && (symbol == '?' || symbol == action.charAt(i - 1));
            }
            matched = next;
        }
        return matched[action.length()];
    }
}
