package flare.admin.userimport;

import flare.admin.identity.LdapAdministration;
import flare.admin.userimport.IamExport.ServiceAccount;
import flare.auth.ldap.Person;
import flare.auth.ldap.Searches;
import flare.config.ldap.LdapSyntax;
import flare.model.FlareException;
import flare.model.user.DirectoryAccount;
import flare.util.Futures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The LDAP identities of an export, and what the directory says about them. It is complete before the import changes
 * anything, so that an outage cannot look like a removal.
 *
 * @param mappings by normalized DN
 */
record LdapExport(Map<String, Mapping> mappings, List<Owner> owners) {

    private static final int LOOKUPS_PER_CONNECTION = 50;

    /**
     * @param dn the spelling in MinIO
     * @param found the spelling in the directory, if it has the entry
     */
    record Mapping(String dn, boolean isGroup, List<String> policies, Optional<String> found) {

        String subject() {
            return (isGroup ? "group " : "user ") + dn;
        }
    }

    /** The parent of service accounts. */
    record Owner(String dn, Map<String, ServiceAccount> accounts, Optional<Found> found) {}

    record Found(Person person, DirectoryAccount account) {}

    /** Throws {@link FlareException} with UNAVAILABLE if a search fails. */
    static LdapExport lookUp(IamExport export, LdapAdministration ldap, Report report) {
        List<Mapping> all = new ArrayList<>();
        for (boolean isGroup : List.of(false, true)) {
            all.addAll(search(
                    ldap,
                    export.ldapMappings(isGroup).entrySet(),
                    (searches, entry) -> new Mapping(
                            entry.getKey(), isGroup, entry.getValue(), findDn(searches, entry.getKey(), isGroup))));
        }
        // Older versions of MinIO stored each spelling of a DN, but applied only the directory's.
        all.sort(Comparator.comparing((Mapping mapping) -> mapping.found().isEmpty())
                .thenComparing(mapping -> !mapping.found().equals(Optional.of(mapping.dn()))));
        Map<String, Mapping> mappings = new TreeMap<>();
        for (Mapping mapping : all) {
            Mapping first = mappings.putIfAbsent(normalize(mapping.dn()), mapping);
            if (first != null) {
                report.missing(
                        mapping.subject(),
                        "left out, because the export also has " + first.subject() + ". Remove one of them in MinIO");
            }
        }
        Map<String, Map<String, ServiceAccount>> byDn = new TreeMap<>();
        export.ldapAccounts()
                .forEach(
                        (accessKey, account) -> byDn.computeIfAbsent(normalize(account.parent()), dn -> new TreeMap<>())
                                .put(accessKey, account));
        return new LdapExport(mappings, search(ldap, byDn.values(), LdapExport::findOwner));
    }

    /** Returns the mappings of a person and of the person's groups. */
    List<Mapping> mappingsOf(DirectoryAccount account) {
        return Stream.concat(Stream.of(account.dn()), account.groups().stream())
                .flatMap(dn -> Stream.ofNullable(mappings.get(normalize(dn))))
                .filter(mapping -> mapping.found().isPresent())
                .toList();
    }

    static String normalize(String dn) {
        return LdapSyntax.isDn(dn) ? LdapSyntax.normalizedDn(dn) : dn;
    }

    /** A link does not distinguish people from groups, so a DN of the wrong kind would grant more than in MinIO. */
    private static Optional<String> findDn(Searches searches, String dn, boolean isGroup) {
        return Optional.of(dn)
                .filter(LdapSyntax::isDn)
                .flatMap(valid -> isGroup
                        ? searches.findGroupDn(dn)
                        : searches.findByNameOrDn(dn).map(Person::dn));
    }

    private static Owner findOwner(Searches searches, Map<String, ServiceAccount> accounts) {
        ServiceAccount any = accounts.values().iterator().next();
        return new Owner(
                any.parent(),
                accounts,
                Optional.of(any.parent())
                        .filter(LdapSyntax::isDn)
                        .flatMap(dn -> searches.findByDn(dn, any.ldapName().orElseThrow()))
                        .map(person -> new Found(person, searches.readAccount(person))));
    }

    private static <T, R> List<R> search(
            LdapAdministration ldap, Collection<T> items, BiFunction<Searches, T, R> find) {
        return items.stream()
                .gather(Gatherers.windowFixed(LOOKUPS_PER_CONNECTION))
                .flatMap(batch -> Futures.join(ldap.search(searches -> batch.stream()
                                .map(item -> find.apply(searches, item))
                                .toList()))
                        .stream())
                .toList();
    }
}
