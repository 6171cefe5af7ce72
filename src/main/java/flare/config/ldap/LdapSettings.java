package flare.config.ldap;

import flare.config.value.Secret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The block {@code flare.ldap}. The constructor throws {@link IllegalArgumentException} with a message that starts with the
 * invalid key. The LDAP library is optional, so it is used only if a directory is configured.
 */
public record LdapSettings(
        @Secret List<String> url,
        boolean insecure,
        boolean skipVerify,
        Optional<Path> caFile,
        Optional<String> bindDn,
        @Secret Optional<String> bindPassword,
        @Secret Optional<Path> bindPasswordFile,
        Optional<String> userBase,
        String userFilter,
        Optional<String> groupBase,
        Optional<String> groupFilter,
        Duration syncInterval,
        Duration timeout) {

    private static final Duration MAX_SYNC_INTERVAL = Duration.ofHours(24);

    /** With a shorter timeout, a search would end before the time limit that Flare requests from the server. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern MEMBER_BY_NAME = Pattern.compile("(?i)member(:[\\d.]+:)?=%s(\\)|$)");

    public LdapSettings {
        url = List.copyOf(url);
        if (url.isEmpty()) {
            require(
                    userBase.isEmpty() && bindDn.isEmpty(),
                    "url is not set: expected the directory's address, such as ldaps://ldap.example.com");
        } else {
            url.forEach(LdapServer::parse);
            require(
                    userBase.isPresent(),
                    "user-base is not set: expected the DN above all users, such as ou=people,dc=example,dc=com");
            checkBases("user-base", userBase.orElseThrow());
            groupBase.ifPresent(bases -> checkBases("group-base", bases));
            require(
                    userFilter.contains("%s") && !userFilter.contains("%d"),
                    "user-filter must contain %s for the login name, as in (uid=%s), and must not contain %d");
            checkFilter("user-filter", userFilter);
            groupFilter.ifPresent(filter -> checkGroupFilter(filter, groupBase.isPresent()));
            require(
                    bindPassword.isEmpty() || bindPasswordFile.isEmpty(),
                    "bind-password and bind-password-file are both set. Remove one.");
            require(
                    bindDn.isPresent() || (bindPassword.isEmpty() && bindPasswordFile.isEmpty()),
                    "bind-dn is not set, but its password is. Set it to the account that searches the directory.");
        }
        require(
                syncInterval.toMillis() >= 100 && syncInterval.compareTo(MAX_SYNC_INTERVAL) <= 0,
                "sync-interval is not allowed: expected 100ms to 24h");
        require(
                timeout.compareTo(MIN_TIMEOUT) >= 0 && timeout.compareTo(MAX_TIMEOUT) <= 0,
                "timeout is not allowed: expected 5s to 1m");
    }

    public boolean isOn() {
        return !url.isEmpty();
    }

    public List<LdapServer> servers() {
        return url.stream().map(LdapServer::parse).toList();
    }

    /** Returns the settings that are allowed, but may expose passwords or omit a group with a Deny. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (insecure && servers().stream().anyMatch(server -> !server.isLdaps())) {
            warnings.add("Passwords go to the directory unencrypted, because " + LdapKey.INSECURE + " is on");
        } else if (isOn() && skipVerify) {
            warnings.add("The directory's certificate is not verified, because " + LdapKey.SKIP_VERIFY + " is on");
        }
        if (groupFilter.filter(MEMBER_BY_NAME.asPredicate()).isPresent()) {
            warnings.add(LdapKey.GROUP_FILTER
                    + " compares members with the login name (%s), but groups usually list DNs (%d),"
                    + " so people may lack groups");
        }
        return warnings;
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "LdapSettings[servers=" + servers() + ", bindDn=" + bindDn + "]";
    }

    private static void checkGroupFilter(String filter, boolean hasBase) {
        require(hasBase, "group-base is not set, but group-filter is. Set it to the DN above all groups.");
        // Otherwise, everyone would be a member of the same groups.
        require(
                filter.contains("%d") || filter.contains("%s"),
                "group-filter must contain %d for the user's DN or %s for the login name, as in (member=%d)");
        checkFilter("group-filter", filter);
    }

    private static void checkBases(String key, String bases) {
        try {
            require(!LdapSyntax.parseBases(bases).isEmpty(), "the list is empty");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " is not allowed: " + e.getMessage(), e);
        }
    }

    private static void checkFilter(String key, String filter) {
        require(
                !filter.strip().matches("[\"'].*"),
                key + " begins with a quote. Remove the quotes, which an environment file keeps.");
        try {
            LdapSyntax.filter(filter, "NAME", "cn=NAME");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " is not a valid LDAP filter: " + e.getMessage(), e);
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
