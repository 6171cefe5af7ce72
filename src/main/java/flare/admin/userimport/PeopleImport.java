package flare.admin.userimport;

import static flare.util.Futures.join;

import flare.admin.identity.LdapAdministration;
import flare.admin.userimport.IamExport.ServiceAccount;
import flare.admin.userimport.LdapExport.Found;
import flare.auth.iam.UserService;
import flare.auth.ldap.Person;
import flare.model.CanonicalId;
import flare.model.FlareException;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Imports the service accounts of people from the LDAP directory. A person's user is found by the entry's id and never by
 * name, so it cannot be confused with a local user.
 */
record PeopleImport(
        UserService users, LdapAdministration ldap, Optional<String> rootAccessKey, Marks marks, Report report) {

    private static final int PAGE_SIZE = 500;

    void run(IamExport export, LdapExport ldapExport, LinkImport links) {
        disableRemovedKeys(export.ldapAccounts().keySet());
        for (LdapExport.Owner owner : ldapExport.owners()) {
            owner.found()
                    .ifPresentOrElse(
                            found -> importPerson(
                                    export,
                                    found,
                                    owner.accounts(),
                                    ldapExport.mappingsOf(found.account()).stream()
                                            .map(links::grantsOf)
                                            .reduce(Grants.NONE, Grants::and)),
                            () -> leaveOut(
                                    owner.accounts(), "it belongs to " + owner.dn() + ", but " + LinkImport.NOT_FOUND));
        }
    }

    private void disableRemovedKeys(Set<String> exported) {
        List<KeyImport.Owner> owners = new ArrayList<>();
        join(users.forEach(PAGE_SIZE, user -> {
            if (user.isFromDirectory()) {
                owners.add(new KeyImport.Owner(user.id(), user.keys(), true));
            }
        }));
        owners.forEach(owner -> importKeys(owner, Predicate.not(exported::contains), Map.of()));
    }

    private void importPerson(IamExport export, Found found, Map<String, ServiceAccount> exported, Grants grants) {
        Person person = found.person();
        Optional<UserInfo> stored = ldap.required().users().find(person);
        Map<String, ServiceAccount> accounts = new TreeMap<>(exported);
        for (String accessKey : exported.keySet()) {
            boolean isNew = stored.flatMap(user -> user.key(accessKey)).isEmpty();
            if (isNew && !mayAdd(accessKey, person, grants)) {
                accounts.remove(accessKey);
            }
        }
        if (accounts.isEmpty()) {
            return;
        }
        String subject = "user " + person.dn();
        Supplier<CompletionStage<?>> store =
                () -> ldap.search(searches -> ldap.required().users().store(person, searches));
        try {
            if (stored.isEmpty()) {
                report.change(subject, "create the user", store);
            } else if (!report.isDryRun()) {
                join(store.get());
            }
        } catch (FlareException e) {
            leaveOut(accounts, "Flare cannot store " + subject + ": " + e.getMessage());
            return;
        }
        Optional<UserInfo> user = ldap.required().users().find(person);
        if (user.isEmpty() && !report.isDryRun()) {
            leaveOut(accounts, "no group of Flare is linked to " + person.dn() + " or to one of the person's groups");
            return;
        }
        boolean keepsName = !UserName.isValid(person.name())
                || user.map(known -> known.name().value().equals(person.name()))
                        .orElseGet(() -> !export.users().containsKey(person.name())
                                && join(users.find(new UserName(person.name()))).isEmpty());
        reportNames(person, keepsName, accounts);
        CanonicalId id = user.map(UserInfo::id).orElseGet(() -> CanonicalId.random(new SecureRandom()));
        importKeys(
                new KeyImport.Owner(id, user.map(UserInfo::keys).orElse(Map.of()), keepsName),
                accounts::containsKey,
                accounts);
    }

    /** Reports the reason if the result is false. */
    private boolean mayAdd(String accessKey, Person person, Grants grants) {
        String subject = KeyImport.subject(accessKey);
        if (grants.gap().isPresent()) {
            report.missing(
                    subject, "left out, because " + grants.gap().get() + " was not imported, and might deny something");
        } else if (grants.policies().isEmpty()) {
            report.difference(
                    subject,
                    "left out, because MinIO has no policy for " + person.dn() + " or for one of the person's groups");
        } else if (person.suspension().isPresent()) {
            report.difference(
                    subject, "left out, because " + person.suspension().get());
        } else {
            return !baseline(accessKey).keepsRemoval(subject);
        }
        return false;
    }

    private void reportNames(Person person, boolean keepsName, Map<String, ServiceAccount> accounts) {
        if (!keepsName) {
            report.difference(
                    "user " + person.dn(),
                    "has another name in Flare, because " + person.name()
                            + " is in use. ${aws:username} changes with it, but ${ldap:username} does not");
        }
        accounts.forEach((accessKey, account) -> account.ldapName()
                .filter(name -> !name.isEmpty() && !name.equals(person.name()))
                .ifPresent(name -> report.difference(
                        KeyImport.subject(accessKey),
                        "ldap:username and aws:username are '" + name
                                + "' in MinIO, but Flare uses the directory's spelling '" + person.name()
                                + "'. Check the policies and object keys that use the name")));
    }

    /** Sees only the keys from this source, because the person may also have keys from other servers. */
    private void importKeys(KeyImport.Owner owner, Predicate<String> isIncluded, Map<String, ServiceAccount> accounts) {
        Map<String, UserKey> own = new TreeMap<>(owner.keys());
        own.values()
                .removeIf(key -> !Marks.isImported(key)
                        || !isIncluded.test(key.accessKey())
                        || !baseline(key.accessKey()).exists());
        new KeyImport(
                        users,
                        rootAccessKey,
                        report,
                        new KeyImport.Owner(owner.id(), own, owner.keepsName()),
                        this::baseline)
                .run(accounts);
    }

    /** The baseline does not depend on the user's id, which is random, so it also outlasts the removal of the user. */
    private Baseline baseline(String accessKey) {
        return report.baseline("ldap " + marks.source() + "/" + accessKey);
    }

    private void leaveOut(Map<String, ServiceAccount> accounts, String reason) {
        accounts.keySet()
                .forEach(accessKey -> report.missing(KeyImport.subject(accessKey), "left out, because " + reason));
    }
}
