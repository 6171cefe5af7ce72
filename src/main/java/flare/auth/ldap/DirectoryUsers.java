package flare.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import flare.auth.iam.RootKeys;
import flare.auth.iam.UserService;
import flare.auth.ldap.DirectoryException.Kind;
import flare.config.ldap.LdapSyntax;
import flare.metadata.Query;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.DirectoryAccount;
import flare.model.user.ExternalIdentity;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.util.Futures;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the users of people from the directory. Methods block. They write only differences, and each write requires the
 * revision that was read before, so that an outdated result cannot undo a suspension.
 */
public final class DirectoryUsers {

    private static final String TOO_MANY_GROUPS =
            "the person would be in more than " + UserInfo.MAX_GROUPS + " groups of Flare";

    /** These names stand for root, for its service accounts and for unsigned requests. */
    private static final Set<String> RESERVED_NAMES = Set.of("root", RootKeys.USER.value(), "anonymous");

    private static final int MAX_ATTEMPTS = 6;
    private static final int PAGE_SIZE = 100;

    private final UserService users;

    public DirectoryUsers(UserService users) {
        this.users = users;
    }

    /** Flare's groups by the DN that they are linked to. */
    public record Links(Map<DN, List<GroupInfo>> byDn) {

        /** Returns the groups that are linked to the person, or to one of the person's groups. */
        public List<GroupInfo> groupsOf(DirectoryAccount account) {
            return Stream.concat(Stream.of(account.dn()), account.groups().stream())
                    .flatMap(dn -> linkedTo(dn).stream())
                    .distinct()
                    .toList();
        }

        public List<GroupInfo> linkedTo(String dn) {
            return byDn.getOrDefault(LdapSyntax.parseDn(dn), List.of());
        }
    }

    public Links readLinks() {
        return new Links(Futures.join(users.policies().listGroups()).stream()
                .filter(group -> group.ldapDn().isPresent())
                .collect(Collectors.groupingBy(
                        group -> LdapSyntax.parseDn(group.ldapDn().orElseThrow()))));
    }

    public Optional<UserInfo> find(Person person) {
        return person.subjects().stream()
                .flatMap(subject -> find(subject).stream())
                .findFirst();
    }

    /**
     * Reads a person's groups, and updates or creates the user. Returns empty if the person has neither a user nor a group in
     * Flare. The result may be suspended, be disabled or have no permissions.
     */
    public Optional<UserInfo> store(Person person, Searches searches) {
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            Optional<UserInfo> user = find(person);
            Links links = readLinks();
            try {
                if (user.isPresent()) {
                    // The person was found before the user was read, and may be outdated.
                    sync(user.get(), searches, links);
                    return find(person);
                }
                UserProfile profile = profile(person, user, attempt);
                requireNoDisabledPlaceholder(profile.name());
                // After a creation, the next round applies any link that has missed the new user.
                if (!write(user, profile, searches.readAccount(person), links)) {
                    return user;
                }
            } catch (FlareException e) {
                if (e.fault() != Fault.PRECONDITION_FAILED && e.fault() != Fault.USER_ALREADY_EXISTS) {
                    throw e;
                }
            }
        }
        throw DirectoryException.throttled("The user is being changed by other requests", Duration.ZERO);
    }

    /** Declaring a person as disabled before the first login creates a local user without keys. */
    private void requireNoDisabledPlaceholder(UserName name) {
        Futures.join(users.find(name))
                .filter(holder -> holder.origin().isEmpty() && holder.keys().isEmpty())
                .flatMap(UserInfo::disabledReason)
                .ifPresent(reason -> {
                    throw new DirectoryException(Kind.DENIED, reason);
                });
    }

    /** Compares a user with the directory. The user must have been read before this call. */
    public void sync(UserInfo user, Searches searches, Links links) {
        DirectoryAccount stored = user.directoryAccount().orElseThrow();
        Optional<Person> person = searches.findAgain(stored);
        Optional<String> suspension = person.map(Person::suspension)
                .orElse(Optional.of("the search in the directory no longer finds the account"));
        if (suspension.isPresent()) {
            suspend(user, suspension.get());
        } else {
            Person found = person.orElseThrow();
            write(Optional.of(user), profile(found, Optional.of(user), 0), searches.readAccount(found), links);
        }
    }

    public void suspend(UserInfo user, String reason) {
        DirectoryAccount account = user.directoryAccount().orElseThrow().withSuspension(Optional.of(reason));
        write(Optional.of(user), user.profile(), account, new Links(Map.of()));
    }

    /** Applies changed links to all users. It uses their stored groups, so it works without the directory. */
    void applyLinks() {
        Optional<String> after = Optional.of("");
        int conflicts = 0;
        while (after.isPresent()) {
            Query.UserPage page = Futures.join(users.list(after.get(), PAGE_SIZE));
            Links links = readLinks();
            try {
                page.users()
                        .forEach(user -> user.directoryAccount().ifPresent(stored -> {
                            Optional<String> kept =
                                    stored.suspension().filter(reason -> !reason.equals(TOO_MANY_GROUPS));
                            write(Optional.of(user), user.profile(), stored.withSuspension(kept), links);
                        }));
                after = page.next();
                conflicts = 0;
            } catch (FlareException e) {
                if (e.fault() != Fault.PRECONDITION_FAILED || ++conflicts == PAGE_SIZE) {
                    throw e;
                }
            }
        }
    }

    /** Returns false if there was nothing to write. Throws PRECONDITION_FAILED if the user has changed since it was read. */
    private boolean write(Optional<UserInfo> user, UserProfile profile, DirectoryAccount found, Links links) {
        Set<GroupName> provided =
                user.map(known -> known.providerGrants().groups()).orElse(Set.of());
        Set<GroupName> assigned = new HashSet<>(user.map(UserInfo::groups).orElse(Set.of()));
        assigned.removeAll(provided);
        Set<GroupName> groups = found.suspension().isPresent()
                ? new HashSet<>()
                : links.groupsOf(found).stream().map(GroupInfo::name).collect(Collectors.toCollection(HashSet::new));
        groups.removeAll(assigned);
        DirectoryAccount account = found;
        if (groups.size() + assigned.size() > UserInfo.MAX_GROUPS) {
            // Omitting a group could omit a Deny.
            if (user.isEmpty()) {
                throw new DirectoryException(Kind.DENIED, "Access denied, because " + TOO_MANY_GROUPS);
            }
            account = found.withSuspension(Optional.of(TOO_MANY_GROUPS));
            groups.clear();
        }
        boolean isCurrent = user.isEmpty()
                ? groups.isEmpty()
                : user.get().directoryAccount().orElseThrow().equals(account)
                        && user.get().profile().equals(profile)
                        && provided.equals(groups);
        if (!isCurrent) {
            Futures.join(users.storeDirectoryUser(
                    profile,
                    toIdentity(account),
                    groups,
                    user.map(UserInfo::revision).orElse(0L)));
        }
        return !isCurrent;
    }

    private static ExternalIdentity toIdentity(DirectoryAccount account) {
        try {
            return account.toIdentity();
        } catch (IllegalArgumentException e) {
            throw new DirectoryException(Kind.UNUSABLE, "Cannot store the person's entry: " + e.getMessage());
        }
    }

    /**
     * A new user gets the login name, as in MinIO, so that {@code ${aws:username}} has the same value. If the name is taken or is
     * not a valid user name, later attempts add an ending. A user's name never changes.
     */
    private static UserProfile profile(Person person, Optional<UserInfo> user, int attempt) {
        CanonicalId id = user.map(UserInfo::id).orElseGet(() -> CanonicalId.random(new SecureRandom()));
        UserName name = user.map(UserInfo::name).orElseGet(() -> {
            if (attempt == 1 && UserName.isValid(person.name()) && !RESERVED_NAMES.contains(person.name())) {
                return new UserName(person.name());
            }
            return UserName.derive(
                    person.name(), attempt <= 2 ? "@ldap" : "-" + id.value().substring(0, 6) + "@ldap");
        });
        return new UserProfile(id, name, person.displayName(), person.email());
    }

    private Optional<UserInfo> find(String subject) {
        return Futures.join(users.findByOrigin(DirectoryAccount.PROVIDER, subject));
    }
}
