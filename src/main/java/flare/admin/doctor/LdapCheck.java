package flare.admin.doctor;

import flare.auth.ldap.LdapDirectory;
import flare.auth.ldap.Searches;
import flare.model.FlareException;
import java.util.List;
import java.util.stream.Stream;

/** Checks that this process can search the LDAP directory, and that the DNs of linked groups exist. */
public final class LdapCheck {

    private static final String NAME = "ldap";

    private LdapCheck() {}

    public static Check create(LdapDirectory directory) {
        return Check.of(
                NAME,
                () -> directory
                        .search(searches -> run(directory, searches))
                        .exceptionally(failure -> List.of(Finding.fail(
                                NAME,
                                "directory",
                                String.valueOf(FlareException.unwrap(failure).getMessage()),
                                "Run 'flare ldap test USER'. Existing keys and sessions keep working"))));
    }

    private static List<Finding> run(LdapDirectory directory, Searches searches) {
        searches.checkBases();
        Stream<Finding> connection = Stream.concat(
                Stream.of(Finding.ok(NAME, "directory", searches.describeConnection())),
                directory.settings().warnings().stream()
                        .map(warning -> Finding.warn(NAME, "settings", warning, "Correct the setting (docs/ldap.md)")));
        List<Finding> broken = directory.users().readLinks().byDn().values().stream()
                .flatMap(List::stream)
                .filter(group -> searches.findDn(group.ldapDn().orElseThrow()).isEmpty())
                .map(
                        group -> Finding.warn(
                                NAME,
                                "group " + group.name(),
                                "The searches below flare.ldap.user-base and flare.ldap.group-base cannot find "
                                        + group.ldapDn().orElseThrow(),
                                "Correct these settings. If the entry was renamed or moved, run 'flare group unlink', and link the new DN"))
                .toList();
        return Stream.concat(connection, Finding.limit(broken).stream()).toList();
    }
}
