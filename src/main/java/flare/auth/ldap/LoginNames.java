package flare.auth.ldap;

import com.unboundid.ldap.sdk.Entry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the login name from an entry. A directory ignores case and spaces in a search, so the name as it was typed would let a
 * person choose among many values for {@code ldap:username}.
 */
final class LoginNames {

    /** A comparison with the login name in a filter, such as {@code (userPrincipalName=%s@example.com)}. */
    private static final Pattern COMPARISON = Pattern.compile("(?:^|\\()([\\w-]+)=([^()*%]*)%s([^()*%]*)(?:\\)|$)");

    private record Source(String attribute, Pattern value) {}

    private final List<Source> sources;

    LoginNames(String userFilter) {
        this.sources = COMPARISON
                .matcher(userFilter.strip())
                .results()
                .map(found -> new Source(
                        found.group(1),
                        Pattern.compile(
                                "(?i)" + Pattern.quote(found.group(2)) + "(.+)" + Pattern.quote(found.group(3)))))
                .sorted(Comparator.comparing(source -> !source.attribute().matches("(?i)uid|sAMAccountName")))
                .toList();
    }

    Stream<String> attributes() {
        return sources.stream().map(Source::attribute);
    }

    /**
     * Returns the name from the first attribute in the filter that the entry has. Account names come before others, such as
     * addresses, because groups list them in memberUid.
     *
     * @param hint selects one of several values
     */
    Optional<String> read(Entry entry, String hint) {
        return sources.stream()
                .flatMap(source -> Stream.ofNullable(entry.getAttributeValues(source.attribute()))
                        .flatMap(Stream::of)
                        .map(source.value()::matcher)
                        .filter(Matcher::matches)
                        .map(value -> value.group(1))
                        .min(Comparator.comparing(name -> !name.equalsIgnoreCase(hint)))
                        .stream())
                .findFirst();
    }
}
