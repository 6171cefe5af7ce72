package flare.auth.ldap;

import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.Filter;
import flare.config.ldap.LdapSyntax;
import flare.model.user.UserProfile;
import flare.util.Hashes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A person's entry in the directory.
 *
 * @param subjects the names and values of the entry's unique ids, and a hash of its DN. The first one identifies the user. The
 *     others find a user who was stored before the directory showed that id.
 * @param name the login name, as the directory spells it
 * @param entryDn the DN exactly as the directory sent it
 * @param suspension the reason why the directory does not let the person log in, if it shows one
 */
public record Person(
        List<String> subjects,
        String name,
        String entryDn,
        Optional<String> displayName,
        Optional<String> email,
        Optional<String> suspension) {

    private static final String OBJECT_GUID = "objectGUID";
    private static final String BY_DN = "dn";

    /** The unique ids of Active Directory, of most other servers (RFC 4530), and of 389 Directory Server. */
    private static final List<String> ID_ATTRIBUTES = List.of(OBJECT_GUID, "entryUUID", "nsUniqueId");

    /** A server ignores the attributes that it does not know. */
    private static final List<String> OTHER_ATTRIBUTES = List.of(
            "objectClass",
            "displayName",
            "cn",
            "mail",
            "userAccountControl",
            "accountExpires",
            "nsAccountLock",
            "pwdAccountLockedTime");

    private static final int ACCOUNT_DISABLE_FLAG = 2;
    private static final Instant WINDOWS_EPOCH = Instant.parse("1601-01-01T00:00:00Z");
    private static final long WINDOWS_TICKS_PER_SECOND = 10_000_000;

    /** OpenLDAP's value for a lock by an administrator. Anyone can cause other locks, so they must not suspend keys. */
    private static final String PERMANENT_LOCK = "000001010000Z";

    static Stream<String> attributes() {
        return Stream.concat(ID_ATTRIBUTES.stream(), OTHER_ATTRIBUTES.stream());
    }

    static Person of(Entry entry, String name, Instant now) {
        return new Person(
                subjectsOf(entry),
                name,
                entry.getDN(),
                text(entry, "displayName").or(() -> text(entry, "cn")),
                text(entry, "mail"),
                suspensionOf(entry, now));
    }

    /** Returns the filter for the entry with a subject, unless the subject is only a hash. */
    static Optional<Filter> filterFor(String subject) {
        String[] parts = subject.split(":", 2);
        return switch (parts[0]) {
            case BY_DN -> Optional.empty();
            case OBJECT_GUID ->
                Optional.of(
                        Filter.createEqualityFilter(OBJECT_GUID, HexFormat.of().parseHex(parts[1])));
            default -> Optional.of(Filter.createEqualityFilter(parts[0], parts[1]));
        };
    }

    /** Groups in Active Directory have a sAMAccountName, so a user filter may match them. */
    static boolean isGroup(Entry entry) {
        return Stream.of("group", "groupOfNames", "groupOfUniqueNames", "posixGroup")
                        .anyMatch(entry::hasObjectClass)
                && Stream.of("person", "inetOrgPerson", "user", "account", "posixAccount")
                        .noneMatch(entry::hasObjectClass);
    }

    public String subject() {
        return subjects.getFirst();
    }

    /** Returns this person as identified by a stored subject, or empty if the subject is someone else's. */
    Optional<Person> identifiedBy(String stored) {
        List<String> reordered =
                Stream.concat(Stream.of(stored), subjects.stream()).distinct().toList();
        return Optional.of(new Person(reordered, name, entryDn, displayName, email, suspension))
                .filter(person -> subjects.contains(stored));
    }

    public String dn() {
        return LdapSyntax.canonicalDn(entryDn);
    }

    public boolean hasUniqueId() {
        return !subject().startsWith(BY_DN + ":");
    }

    boolean isInActiveDirectory() {
        return subjects.stream().anyMatch(subject -> subject.startsWith(OBJECT_GUID + ":"));
    }

    private static List<String> subjectsOf(Entry entry) {
        List<String> subjects = new ArrayList<>();
        for (String attribute : ID_ATTRIBUTES) {
            byte[] id = entry.getAttributeValueBytes(attribute);
            if (id != null) {
                subjects.add(attribute + ":"
                        + (attribute.equals(OBJECT_GUID)
                                ? HexFormat.of().formatHex(id)
                                : new String(id, StandardCharsets.UTF_8)));
            }
        }
        subjects.add(BY_DN + ":" + Hashes.sha256Hex(LdapSyntax.normalizedDn(entry.getDN())));
        return subjects;
    }

    private static Optional<String> suspensionOf(Entry entry, Instant now) {
        long flags = Objects.requireNonNullElse(entry.getAttributeValueAsLong("userAccountControl"), 0L);
        if ((flags & ACCOUNT_DISABLE_FLAG) != 0
                || Boolean.TRUE.equals(entry.getAttributeValueAsBoolean("nsAccountLock"))
                || PERMANENT_LOCK.equals(entry.getAttributeValue("pwdAccountLockedTime"))) {
            return Optional.of("the account is disabled in the directory");
        }
        long expiryTicks = Objects.requireNonNullElse(entry.getAttributeValueAsLong("accountExpires"), 0L);
        return Optional.of("the account has expired in the directory")
                .filter(reason -> expiryTicks > 0
                        && WINDOWS_EPOCH
                                .plusSeconds(expiryTicks / WINDOWS_TICKS_PER_SECOND)
                                .isBefore(now));
    }

    private static Optional<String> text(Entry entry, String attribute) {
        return Optional.ofNullable(entry.getAttributeValue(attribute)).filter(UserProfile::isStorable);
    }
}
