package flare.config.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Distinguished names (DNs) and search filters. The methods throw {@link IllegalArgumentException} for invalid text. */
public final class LdapSyntax {

    private static final Pattern PLACEHOLDER = Pattern.compile("%[sd]");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private LdapSyntax() {}

    /** Parses a DN. The result's comparisons ignore case, spaces and the form of escapes. */
    public static DN parseDn(String text) {
        try {
            return new DN(text.strip());
        } catch (LDAPException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a distinguished name such as cn=staff,ou=groups,dc=example,dc=com", e);
        }
    }

    public static boolean isDn(String text) {
        return !text.isBlank() && DN.isValidDN(text.strip());
    }

    /** Returns the form that Flare stores and that policies compare: attribute names in lower case, and no optional spaces. */
    public static String canonicalDn(String text) {
        String minimal = new DN(Stream.of(parseDn(text).getRDNs())
                        .map(part -> new RDN(
                                Stream.of(part.getAttributeNames())
                                        .map(name -> name.toLowerCase(Locale.ROOT))
                                        .toArray(String[]::new),
                                part.getAttributeValues()))
                        .toList())
                .toMinimallyEncodedString();
        // Active Directory puts a line feed into the name of an entry after a replication conflict.
        return CONTROL.matcher(minimal)
                .replaceAll(found -> "\\\\%02x".formatted((int) found.group().charAt(0)));
    }

    /** Returns a form that is the same for all spellings of a DN. */
    public static String normalizedDn(String text) {
        return parseDn(text).toNormalizedString();
    }

    /** Returns {@code staff} for {@code cn=staff,dc=example}. */
    public static String firstValue(String dn) {
        return parseDn(dn).getRDN().getAttributeValues()[0];
    }

    /** Parses DNs that are separated by semicolons. */
    public static List<DN> parseBases(String text) {
        return Stream.of(text.split("(?<!\\\\);"))
                .filter(base -> !base.isBlank())
                .map(LdapSyntax::parseDn)
                .toList();
    }

    /** Replaces {@code %s} with the name and {@code %d} with the DN. Both are escaped, and are never scanned for placeholders. */
    public static Filter filter(String template, String name, String dn) {
        String text = PLACEHOLDER
                .matcher(template.strip())
                .replaceAll(found -> Matcher.quoteReplacement(
                        Filter.encodeValue(found.group().equals("%s") ? name : dn)));
        try {
            return Filter.create(text);
        } catch (LDAPException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
