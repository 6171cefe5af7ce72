package flare.admin.minio;

import flare.admin.identity.LdapAdministration;
import flare.auth.ldap.Person;
import flare.config.ldap.LdapSyntax;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.UserInfo;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Looks up the people of the LDAP directory by the login name or the DN in a request. */
record LdapPeople(LdapAdministration ldap, Directory directory) {

    boolean isConfigured() {
        return ldap.directory().isPresent();
    }

    /** Returns true if a call that also accepts local names must look up this name in the directory. */
    CompletionStage<Boolean> isInDirectory(String name, boolean isGroup) {
        return isConfigured()
                ? directory.isLocal(name, isGroup).thenApply(isLocal -> !isLocal)
                : CompletableFuture.completedFuture(false);
    }

    CompletionStage<Optional<Person>> find(String text) {
        return ldap.search(searches -> searches.findByNameOrDn(text));
    }

    /** Needs no directory. There can be several users, because a new person can get the name of a former one. */
    CompletionStage<List<UserInfo>> findUsers(String text) {
        ldap.required();
        return directory
                .mapAllUsers(user -> Optional.of(user).filter(any -> isNamed(user, text)))
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** Returns the user of a person who may get a key, and creates it if the person has never logged in. */
    CompletionStage<UserInfo> admit(String text) {
        return ldap.search(searches -> {
            Person person = searches.findByNameOrDn(text).orElseThrow(() -> noSuchPerson(text));
            Optional<UserInfo> user = ldap.required().users().store(person, searches);
            person.suspension().or(() -> user.flatMap(UserInfo::disabledReason)).ifPresent(reason -> {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, "Cannot create a key for " + person.dn() + ": " + reason);
            });
            return user.filter(UserInfo::hasPermissions)
                    .orElseThrow(() -> new FlareException(
                            Fault.NO_SUCH_USER,
                            "No policy is attached to " + person.dn()
                                    + " or to one of the person's groups. Run `mc idp ldap policy attach` first"));
        });
    }

    static boolean isNamed(UserInfo user, String text) {
        return user.directoryAccount()
                .filter(account -> LdapSyntax.isDn(text)
                        ? LdapSyntax.normalizedDn(text).equals(LdapSyntax.normalizedDn(account.dn()))
                        : account.name().equalsIgnoreCase(text))
                .isPresent();
    }

    static FlareException noSuchPerson(String text) {
        return new FlareException(
                Fault.NO_SUCH_USER,
                "The directory has no user '" + text
                        + "', or more than one. Run `flare ldap test USER` to see the search");
    }
}
