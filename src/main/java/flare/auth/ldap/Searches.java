package flare.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import flare.auth.ldap.DirectoryException.Kind;
import flare.config.ldap.LdapKey;
import flare.config.ldap.LdapSettings;
import flare.config.ldap.LdapSyntax;
import flare.model.user.DirectoryAccount;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The searches on one connection. Methods block, and throw {@link DirectoryException} instead of returning a partial result.
 * Referrals are not followed, because they would send the password to a server that the settings do not name.
 */
public final class Searches implements AutoCloseable {

    private static final String ANY_MEMBER = "(|(member=%d)(uniqueMember=%d)(memberUid=%s))";

    /** LDAP_MATCHING_RULE_IN_CHAIN makes Active Directory include nested groups. */
    private static final String NESTED_MEMBER = "(member:1.2.840.113556.1.4.1941:=%d)";

    private static final List<String> CONTAINER_CLASSES =
            List.of("organizationalUnit", "container", "domain", "organization");
    private static final int MAX_PEOPLE = 100;

    /** It is below the connection's timeout, so that the server reports a slow search and the connection stays usable. */
    private static final int TIME_LIMIT_SECONDS = 8;

    private static final Filter ANY = Filter.createPresenceFilter("objectClass");

    private final LdapSettings settings;
    private final Connector connector;
    private final InstantSource clock;
    private final LoginNames names;
    private final String[] attributes;
    private final LDAPConnection connection;

    Searches(LdapSettings settings, Connector connector, InstantSource clock) {
        this.settings = settings;
        this.connector = connector;
        this.clock = clock;
        this.names = new LoginNames(settings.userFilter());
        this.attributes = Stream.concat(names.attributes(), Person.attributes())
                .distinct()
                .toArray(String[]::new);
        this.connection = connector.openForSearches();
    }

    public String describeConnection() {
        return connector.describe(connection);
    }

    public String describeUserSearch(String name) {
        return userFilter(name) + " below " + settings.userBase().orElseThrow();
    }

    public Optional<String> describeGroupSearch(Person person) {
        return settings.groupBase().map(bases -> groupFilter(person) + " below " + bases);
    }

    /** Returns everyone who matches a login name. */
    public List<Person> findByName(String name) {
        return search(LdapKey.USER_BASE, userFilter(name), MAX_PEOPLE, attributes).stream()
                .filter(entry -> !Person.isGroup(entry))
                .map(entry -> Person.of(entry, names.read(entry, name).orElse(name), clock.instant()))
                .toList();
    }

    /**
     * Returns the person with a DN, if the user search finds that person.
     *
     * @param name the login name, if it is known, or an empty string
     */
    public Optional<Person> findByDn(String dn, String name) {
        return read(dn).flatMap(entry -> confirm(entry, name));
    }

    /** Returns the only person with a login name or a DN. */
    public Optional<Person> findByNameOrDn(String text) {
        if (LdapSyntax.isDn(text)) {
            return findByDn(text, LdapSyntax.firstValue(text));
        }
        List<Person> found = findByName(text);
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    /** Returns the canonical DN of a group. */
    public Optional<String> findGroupDn(String dn) {
        return findDn(dn).filter(found -> !isPerson(found));
    }

    /** Distinguishes a person from a group. The entry must exist only if the bases of users and groups overlap. */
    public boolean isPerson(String dn) {
        return isBelow(LdapKey.USER_BASE, dn)
                && (!isBelow(LdapKey.GROUP_BASE, dn) || findByNameOrDn(dn).isPresent());
    }

    /** Returns the person with a stored account, even after a change of the name or the DN. */
    Optional<Person> findAgain(DirectoryAccount account) {
        Function<Person, Stream<Person>> same = person -> person.identifiedBy(account.subject()).stream();
        return findByName(account.name()).stream()
                .flatMap(same)
                .findFirst()
                .or(() -> Person.filterFor(account.subject()).stream()
                        .flatMap(filter -> search(LdapKey.USER_BASE, filter, MAX_PEOPLE, attributes).stream())
                        .flatMap(entry -> confirm(entry, account.name()).stream())
                        .flatMap(same)
                        .findFirst());
    }

    /** Returns the canonical DN of an entry that a link can refer to: a person or a group, each below its base. */
    public Optional<String> findDn(String dn) {
        boolean isBelowGroups = isBelow(LdapKey.GROUP_BASE, dn);
        return (isBelowGroups || isBelow(LdapKey.USER_BASE, dn) ? read(dn) : Optional.<SearchResultEntry>empty())
                .filter(entry -> isBelowGroups || !Person.isGroup(entry))
                .filter(entry -> CONTAINER_CLASSES.stream().noneMatch(entry::hasObjectClass))
                .map(entry -> LdapSyntax.canonicalDn(entry.getDN()));
    }

    /** Returns the person with all groups. */
    public DirectoryAccount readAccount(Person person) {
        List<String> groups = search(
                        LdapKey.GROUP_BASE,
                        groupFilter(person),
                        DirectoryAccount.MAX_GROUPS,
                        SearchRequest.NO_ATTRIBUTES)
                .stream()
                .map(entry -> LdapSyntax.canonicalDn(entry.getDN()))
                .toList();
        return new DirectoryAccount(person.subject(), person.name(), person.dn(), groups, person.suspension());
    }

    /** Checks that the account for searches can see all bases. */
    public void checkBases() {
        for (LdapKey key : List.of(LdapKey.USER_BASE, LdapKey.GROUP_BASE)) {
            search(key, Filter.createEqualityFilter("objectClass", "flare-probe"), 1, SearchRequest.NO_ATTRIBUTES);
        }
    }

    @Override
    public void close() {
        connection.close();
    }

    /** Applies the user search to an entry that was found in another way, because its filter may exclude the entry. */
    private Optional<Person> confirm(SearchResultEntry entry, String hint) {
        DN dn = LdapSyntax.parseDn(entry.getDN());
        return findByName(names.read(entry, hint).orElse(hint)).stream()
                .filter(person -> LdapSyntax.parseDn(person.entryDn()).equals(dn))
                .findFirst();
    }

    private Filter userFilter(String name) {
        return LdapSyntax.filter(settings.userFilter(), name, "");
    }

    private Filter groupFilter(Person person) {
        String template = settings.groupFilter().orElse(person.isInActiveDirectory() ? NESTED_MEMBER : ANY_MEMBER);
        return LdapSyntax.filter(template, person.name(), person.entryDn());
    }

    private boolean isBelow(LdapKey key, String dn) {
        return bases(key).stream().anyMatch(base -> base.isAncestorOf(LdapSyntax.parseDn(dn), true));
    }

    private List<DN> bases(LdapKey key) {
        return LdapSyntax.parseBases(
                (key == LdapKey.USER_BASE ? settings.userBase() : settings.groupBase()).orElse(""));
    }

    private Optional<SearchResultEntry> read(String dn) {
        try {
            return connection.search(dn, SearchScope.BASE, ANY, attributes).getSearchEntries().stream()
                    .findFirst();
        } catch (LDAPException e) {
            if (Set.of(ResultCode.NO_SUCH_OBJECT, ResultCode.REFERRAL, ResultCode.INVALID_DN_SYNTAX)
                    .contains(e.getResultCode())) {
                return Optional.empty();
            }
            throw DirectoryException.unavailable("Cannot read " + dn + ": " + Connector.describe(e));
        }
    }

    /** Returns each entry once, even if the bases overlap. */
    private Collection<SearchResultEntry> search(LdapKey key, Filter filter, int limit, String... wanted) {
        Map<DN, SearchResultEntry> found = new LinkedHashMap<>();
        for (DN base : bases(key)) {
            SearchRequest request = new SearchRequest(base.toString(), SearchScope.SUB, filter, wanted);
            request.setSizeLimit(limit);
            request.setTimeLimitSeconds(TIME_LIMIT_SECONDS);
            try {
                connection
                        .search(request)
                        .getSearchEntries()
                        .forEach(entry -> found.put(LdapSyntax.parseDn(entry.getDN()), entry));
            } catch (LDAPException e) {
                throw translate(key, base, e);
            }
        }
        return found.values();
    }

    private DirectoryException translate(LdapKey key, DN base, LDAPException failure) {
        String start = "Cannot search below " + base + ": " + Connector.describe(failure) + ". ";
        if (Connector.isOutage(failure)) {
            connector.avoid(connection);
            return DirectoryException.unavailable(start + "Check the directory server and " + LdapKey.URL);
        }
        LdapKey filter = key == LdapKey.USER_BASE ? LdapKey.USER_FILTER : LdapKey.GROUP_FILTER;
        String remedy = switch (failure.getResultCode().intValue()) {
            case ResultCode.SIZE_LIMIT_EXCEEDED_INT_VALUE,
                    ResultCode.TIME_LIMIT_EXCEEDED_INT_VALUE,
                    ResultCode.ADMIN_LIMIT_EXCEEDED_INT_VALUE ->
                "The result is incomplete. Narrow " + filter + ", or raise the directory's limit";
            case ResultCode.NO_SUCH_OBJECT_INT_VALUE, ResultCode.REFERRAL_INT_VALUE ->
                "Check " + key + ", and that " + LdapKey.BIND_DN + " may read it";
            default -> "Check " + filter + ", and that " + LdapKey.BIND_DN + " may search";
        };
        String hint = connection.getLastBindRequest() == null
                ? ". The search is anonymous, because " + LdapKey.BIND_PASSWORD + " is not set"
                : "";
        return new DirectoryException(Kind.UNUSABLE, start + remedy + hint);
    }
}
