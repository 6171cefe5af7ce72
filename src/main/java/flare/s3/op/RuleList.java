package flare.s3.op;

import flare.model.FlareException;
import flare.s3.wire.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Parses the rules of a lifecycle or CORS configuration. There can be hundreds of them, so every error names its rule. */
final class RuleList {

    private static final int MAX_QUOTED_ID_LENGTH = 255;

    private RuleList() {}

    /**
     * Throws the parser's {@link FlareException}, with the rule's position and ID before the message.
     *
     * @param kind the name of a rule in messages, such as "CORS rule"
     */
    static <R> List<R> parse(List<XmlElement> elements, String kind, Function<XmlElement, R> parser) {
        List<R> rules = new ArrayList<>();
        for (XmlElement element : elements) {
            try {
                rules.add(parser.apply(element));
            } catch (FlareException e) {
                String rule = kind + " " + (rules.size() + 1) + describeId(element);
                FlareException named = new FlareException(e.fault(), rule + ": " + e.getMessage(), e);
                for (var detail : e.details().entrySet()) {
                    named = named.with(detail.getKey(), detail.getValue());
                }
                throw named;
            }
        }
        return rules;
    }

    private static String describeId(XmlElement rule) {
        try {
            return rule.child("ID")
                    .map(XmlElement::text)
                    .filter(id -> !id.isEmpty() && id.length() <= MAX_QUOTED_ID_LENGTH)
                    .map(id -> " (ID '" + id + "')")
                    .orElse("");
        } catch (FlareException malformed) {
            // The rule is too malformed to have an ID. Its position identifies it.
            return "";
        }
    }
}
