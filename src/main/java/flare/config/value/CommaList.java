package flare.config.value;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import java.util.List;
import java.util.regex.Pattern;

/** Reads a list from one string, such as an environment variable. */
final class CommaList {

    /** An attribute's value in a distinguished name, where a backslash escapes the next character. */
    private static final String VALUE = "(?:[^,=\\\\]|\\\\.)++";

    /** An LDAP group with Flare's group. Its parts would be valid mappings too, but for other people. */
    private static final String LDAP_MAPPING =
            "\\s*(?i:cn|ou|uid|gidNumber|o|dc)=" + VALUE + "(?:,\\s*[A-Za-z]++=" + VALUE + ")++=[^,]*";

    /** Matches an element that may be the remainder of an LDAP name that was split at a comma. */
    private static final Pattern LDAP_SUFFIX = Pattern.compile("(?is)dc=.*=.*|ou?=.*,.*");

    private static final Pattern ELEMENT = Pattern.compile(LDAP_MAPPING + "|[^,]+");
    private static final Pattern QUOTED_LIST = Pattern.compile("\\s*\\[\\s*\"");

    private CommaList() {}

    /** Splits the text at commas outside of LDAP names. In the form {@code ["a, b", "c"]}, any element may have commas. */
    static List<String> split(String text) {
        if (QUOTED_LIST.matcher(text).lookingAt()) {
            ConfigParseOptions json = ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);
            return ConfigFactory.parseString("{\"list\": " + text + "}", json).getStringList("list");
        }
        List<String> elements = ELEMENT.matcher(text)
                .results()
                .map(element -> element.group().strip())
                .filter(element -> !element.isEmpty())
                .toList();
        for (int i = 1; i < elements.size(); i++) {
            String previous = elements.get(i - 1);
            if (LDAP_SUFFIX.matcher(elements.get(i)).matches() && !previous.contains(",")) {
                throw new IllegalArgumentException(previous + " may be an element or the start of an LDAP name");
            }
        }
        return elements;
    }
}
