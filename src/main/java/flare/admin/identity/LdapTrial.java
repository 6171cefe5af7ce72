package flare.admin.identity;

import flare.admin.json.user.LdapReport;
import flare.admin.json.user.LdapReport.Step;
import flare.auth.iam.PolicyService;
import flare.auth.ldap.DirectoryException;
import flare.auth.ldap.DirectoryUsers;
import flare.auth.ldap.LdapDirectory;
import flare.auth.ldap.Person;
import flare.auth.ldap.Searches;
import flare.config.ldap.LdapKey;
import flare.model.FlareException;
import flare.model.user.DirectoryAccount;
import flare.model.user.GroupInfo;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.util.Futures;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of {@code flare ldap test}. It repeats the searches of a login, and changes nothing. */
final class LdapTrial {

    private static final List<String> STEPS = List.of("connection", "search", "entry", "groups", "policies");

    private final LdapDirectory directory;
    private final PolicyService policies;
    private final String name;
    private final List<Step> steps = new CopyOnWriteArrayList<>();

    LdapTrial(LdapDirectory directory, PolicyService policies, String name) {
        this.directory = directory;
        this.policies = policies;
        this.name = name;
    }

    CompletionStage<LdapReport> run() {
        return directory
                .search(searches -> findPerson(searches)
                        .map(person -> checkAccess(searches, person))
                        .orElse(false))
                .exceptionallyCompose(failure -> FlareException.unwrap(failure) instanceof DirectoryException error
                        ? CompletableFuture.completedFuture(
                                record(false, Stream.of(String.valueOf(error.getMessage()))))
                        : CompletableFuture.failedFuture(failure))
                .thenApply(ok -> new LdapReport(ok, List.copyOf(steps)));
    }

    private Optional<Person> findPerson(Searches searches) {
        record(true, Stream.concat(Stream.of(searches.describeConnection()), directory.settings().warnings().stream()));
        List<Person> found = searches.findByName(name);
        if (found.size() != 1) {
            String problem = found.isEmpty()
                    ? "No entry matches. Check the name, " + LdapKey.USER_FILTER + " and " + LdapKey.USER_BASE
                            + ", and that " + LdapKey.BIND_DN + " may read the entry"
                            + (name.matches(".*[\\\\@].*") ? ". Try the name without a domain" : "")
                    : found.size() + " entries match, so none of them can log in. Narrow " + LdapKey.USER_FILTER
                            + " or " + LdapKey.USER_BASE;
            record(
                    false,
                    Stream.concat(
                            Stream.of(searches.describeUserSearch(name), problem),
                            found.stream().map(Person::dn)));
            return Optional.empty();
        }
        record(true, Stream.of(searches.describeUserSearch(name)));
        Person person = found.getFirst();
        String id = person.hasUniqueId()
                ? person.subject()
                : "The entry shows no entryUUID or objectGUID, so a new person with this DN would inherit the keys. Let "
                        + LdapKey.BIND_DN + " read that attribute before people log in";
        Stream<String> suspension = person.suspension().map(reason -> "Cannot log in, because " + reason).stream();
        return Optional.of(person)
                .filter(any -> record(
                        person.suspension().isEmpty(),
                        Stream.concat(Stream.of(person.dn(), "login name " + person.name(), id), suspension)));
    }

    private boolean checkAccess(Searches searches, Person person) {
        DirectoryAccount account = searches.readAccount(person);
        DirectoryUsers.Links links = directory.users().readLinks();
        Optional<String> search = searches.describeGroupSearch(person);
        Stream<String> groups = account.groups().isEmpty() && search.isPresent()
                ? Stream.of("No group matches. If that is wrong, check " + LdapKey.GROUP_FILTER + " and "
                        + LdapKey.GROUP_BASE)
                : account.groups().stream().map(dn -> dn + (links.linkedTo(dn).isEmpty() ? " (not linked)" : ""));
        record(
                true,
                Stream.concat(
                        Stream.of(search.orElse("No search, because " + LdapKey.GROUP_BASE + " is not set")), groups));
        return checkPolicies(links.groupsOf(account), directory.users().find(person));
    }

    private boolean checkPolicies(List<GroupInfo> linked, Optional<UserInfo> user) {
        Set<GroupInfo> groups = new LinkedHashSet<>(linked);
        Set<PolicyName> own = new TreeSet<>();
        user.ifPresent(known -> {
            Futures.join(policies.listGroups()).stream()
                    .filter(group -> known.groups().contains(group.name())
                            && !known.providerGrants().groups().contains(group.name()))
                    .forEach(groups::add);
            own.addAll(known.attachedPolicies());
            own.addAll(known.policies().keySet());
        });
        List<String> lines = new ArrayList<>();
        groups.forEach(group -> lines.add("group " + group.name() + ": " + describe(group.policies())));
        user.ifPresent(known -> lines.add("user " + known.name() + ": " + describe(own)));
        Optional<String> problem = Optional.empty();
        if (user.filter(known -> !known.enabled()).isPresent()) {
            problem = Optional.of("An administrator has disabled the user. Run 'flare user enable "
                    + user.get().name() + "'");
        } else if (groups.size() > UserInfo.MAX_GROUPS) {
            problem = Optional.of(
                    "A person in more than " + UserInfo.MAX_GROUPS + " groups of Flare has no access. Unlink some");
        } else if (groups.isEmpty() && Set.of(PolicyName.OWN_KEYS).containsAll(own)) {
            problem = Optional.of("The person has no permissions, and cannot log in. Link one of the DNs above with"
                    + " 'flare group add GROUP --ldap-dn DN --policy POLICY'");
        }
        problem.ifPresent(lines::add);
        return record(problem.isEmpty(), lines.stream());
    }

    private static String describe(Set<PolicyName> names) {
        return names.isEmpty()
                ? "no policy"
                : names.stream().map(PolicyName::value).collect(Collectors.joining(", "));
    }

    /** Records the result of the next step, and returns {@code ok}. */
    private boolean record(boolean ok, Stream<String> lines) {
        steps.add(new Step(STEPS.get(Math.min(steps.size(), STEPS.size() - 1)), ok, lines.toList()));
        return ok;
    }
}
