package flare.admin.minio;

import flare.admin.identity.LdapAdministration;
import flare.admin.minio.AttachmentCalls.Entity;
import flare.admin.minio.AttachmentCalls.Holder;
import flare.auth.iam.PolicyService;
import flare.auth.ldap.Person;
import flare.auth.ldap.Searches;
import flare.config.ldap.LdapKey;
import flare.config.ldap.LdapSyntax;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.Change;
import flare.model.user.DirectoryAccount;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.util.Stages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * MinIO's mappings from a DN to policies. Those policies are attached to the groups that are linked to the DN, or to the user
 * of the person with the DN.
 */
record LdapMappings(LdapPeople people, PolicyService policies, Directory directory) {

    /** The mapped DNs, and the DNs of the people and groups that a request names. */
    record Listing(List<Entity> users, List<Entity> groups, List<String> namedUsers, List<String> namedGroups) {}

    /** Returns the mapping of an entry that the directory has. */
    CompletionStage<Holder> find(String name, boolean isGroup) {
        return people.ldap()
                .search(searches -> isGroup
                        ? Optional.of(name)
                                .filter(LdapSyntax::isDn)
                                .flatMap(searches::findGroupDn)
                                .orElseThrow(() -> new FlareException(
                                        Fault.NO_SUCH_GROUP,
                                        "The directory has no group with the DN '" + name + "' below "
                                                + LdapKey.GROUP_BASE))
                        : searches.findByNameOrDn(name)
                                .map(Person::dn)
                                .orElseThrow(() -> LdapPeople.noSuchPerson(name)))
                .thenCompose(this::of);
    }

    /** Also finds the mapping of an entry that was removed. With a DN, it works during an outage too. */
    CompletionStage<Holder> findToDetach(String name, boolean isGroup) {
        people.ldap().required();
        if (LdapSyntax.isDn(name)) {
            return of(name).thenCompose(holder ->
                    holder.attached().isEmpty() ? find(name, isGroup) : CompletableFuture.completedFuture(holder));
        }
        return isGroup
                ? find(name, true)
                : people.find(name)
                        .thenCombine(
                                people.findUsers(name),
                                (person, users) -> person.map(Person::dn)
                                        .or(() -> users.stream().findFirst().map(LdapMappings::dnOf))
                                        .orElseThrow(
                                                () -> new FlareException(
                                                        Fault.NO_SUCH_USER,
                                                        "The directory has no user '" + name
                                                                + "', so nothing was detached. Give the DN that `mc idp ldap policy entities` shows")))
                        .thenCompose(this::of);
    }

    CompletionStage<Holder> of(String dn) {
        return policies.listGroups()
                .thenCompose(all -> people.findUsers(dn).thenApply(users -> {
                    List<GroupInfo> linked = all.stream()
                            .filter(group -> group.ldapDn()
                                    .map(LdapSyntax::normalizedDn)
                                    .equals(Optional.of(LdapSyntax.normalizedDn(dn))))
                            .toList();
                    Set<PolicyName> attached = new TreeSet<>();
                    Set<PolicyName> inline = new TreeSet<>();
                    linked.forEach(group -> attached.addAll(mapped(group)));
                    users.forEach(user -> attached.addAll(user.attachedPolicies()));
                    users.forEach(user -> inline.addAll(user.policies().keySet()));
                    return new Holder(
                            users.isEmpty() ? dn : users.getFirst().name().value(),
                            attached,
                            inline,
                            change -> findShared().thenCompose(shared -> change(dn, linked, users, shared, change)));
                }));
    }

    /** Returns the groups with a member whom an administrator has added. A mapping must not change that member's access. */
    private CompletionStage<Set<GroupName>> findShared() {
        return directory
                .mapAllUsers(user -> Change.removing(
                                user.isFromDirectory() ? user.providerGrants().groups() : Set.<GroupName>of())
                        .applyTo(user.groups()))
                .thenApply(all -> all.stream().flatMap(Set::stream).collect(Collectors.toSet()));
    }

    private CompletionStage<Void> change(
            String dn, List<GroupInfo> linked, List<UserInfo> users, Set<GroupName> shared, Change<PolicyName> change) {
        Change<PolicyName> removal = Change.removing(change.remove());
        List<GroupInfo> affected = linked.stream()
                .filter(group -> !Collections.disjoint(group.policies(), change.remove()))
                .toList();
        for (GroupInfo group : affected) {
            if (shared.contains(group.name())) {
                throw new FlareException(
                        Fault.CONFLICT,
                        "Nothing was detached, because the policy comes from the group " + group.name()
                                + ", which also has members that an administrator added. Run `flare group detach "
                                + group.name() + " POLICY`");
            }
        }
        Set<PolicyName> added = new TreeSet<>(change.add());
        linked.forEach(group -> added.removeAll(group.policies()));
        Optional<GroupName> reused = linked.stream()
                .map(GroupInfo::name)
                .filter(name -> !shared.contains(name))
                .min(Comparator.comparing(name -> !name.equals(LdapAdministration.groupNameFor(dn))));
        return (added.isEmpty() ? CompletableFuture.allOf() : attach(dn, reused, added))
                .thenCompose(done -> Stages.inSequence(affected, group -> policies.changeGroup(group.name(), removal)))
                .thenCompose(done -> Stages.inSequence(
                        users.stream()
                                .filter(user -> !Collections.disjoint(user.attachedPolicies(), change.remove()))
                                .toList(),
                        user -> policies.changeUser(user.id(), removal, Change.none())))
                .thenCompose(done -> affected.stream()
                        .map(GroupInfo::name)
                        .filter(LdapAdministration.groupNameFor(dn)::equals)
                        .findAny()
                        .map(this::removeIfEmpty)
                        .orElseGet(CompletableFuture::allOf));
    }

    /** The link comes last, so that a misspelled policy leaves no group whose members could log in. */
    private CompletionStage<Void> attach(String dn, Optional<GroupName> reused, Set<PolicyName> added) {
        GroupName name = reused.orElseGet(() -> LdapAdministration.groupNameFor(dn));
        return policies.findGroup(name).thenCompose(found -> {
            if (reused.isEmpty()
                    && found.filter(group -> group.ldapDn().isPresent() || !added.containsAll(group.policies()))
                            .isPresent()) {
                throw new FlareException(
                        Fault.CONFLICT,
                        "Nothing was attached, because the group " + name
                                + " for this DN was changed in Flare. Use `flare group`, or remove that group");
            }
            return policies.putGroup(name, Change.adding(added))
                    .thenCompose(done -> reused.isPresent()
                            ? CompletableFuture.allOf()
                            : people.ldap().link(name, dn));
        });
    }

    /** As in MinIO, a person without a policy can then no longer log in. */
    private CompletionStage<Void> removeIfEmpty(GroupName name) {
        return policies.findGroup(name)
                .thenCompose(found ->
                        found.filter(group -> group.policies().isEmpty()).isEmpty()
                                ? CompletableFuture.allOf()
                                : people.ldap().unlink(name).thenCompose(done -> policies.removeGroup(name)));
    }

    CompletionStage<Listing> list(List<String> users, List<String> groups) {
        people.ldap().required();
        return directory
                .mapAllUsers(user -> Optional.of(user)
                        .filter(UserInfo::isFromDirectory)
                        .map(any -> new Entity(dnOf(user), MinioPolicies.minioNames(user), List.of())))
                .thenCombine(
                        policies.listGroups(),
                        (direct, all) -> Stream.concat(
                                        all.stream()
                                                .flatMap(group -> group.ldapDn().stream()
                                                        .map(dn -> new Entity(
                                                                dn,
                                                                MinioPolicies.minioNames(mapped(group)),
                                                                List.of()))),
                                        direct.stream().flatMap(Optional::stream))
                                .filter(entity -> !entity.policies().isEmpty())
                                .toList())
                .thenCompose(mapped -> people.ldap().search(searches -> list(searches, mapped, users, groups)));
    }

    private static Listing list(Searches searches, List<Entity> mapped, List<String> users, List<String> groups) {
        Map<String, Entity> byDn = new TreeMap<>();
        UnaryOperator<String> spell = text -> Optional.of(text)
                .filter(LdapSyntax::isDn)
                .flatMap(dn -> Optional.ofNullable(byDn.get(LdapSyntax.normalizedDn(dn))))
                .map(Entity::name)
                .orElse(text);
        Consumer<Entity> add = entity -> byDn.merge(LdapSyntax.normalizedDn(entity.name()), entity, Entity::merge);
        mapped.forEach(add);
        List<String> namedUsers = new ArrayList<>();
        for (String user : users) {
            Optional<DirectoryAccount> account = searches.findByNameOrDn(user).map(searches::readAccount);
            account.ifPresent(found -> add.accept(new Entity(
                    found.dn(), List.of(), found.groups().stream().map(spell).toList())));
            namedUsers.add(spell.apply(account.map(DirectoryAccount::dn).orElse(user)));
        }
        Map<Boolean, List<Entity>> byKind =
                byDn.values().stream().collect(Collectors.partitioningBy(entity -> searches.isPerson(entity.name())));
        return new Listing(
                byKind.getOrDefault(true, List.of()),
                byKind.getOrDefault(false, List.of()),
                namedUsers,
                groups.stream().map(spell).toList());
    }

    /** Omits the mark of an import, which must survive every change. */
    private static List<PolicyName> mapped(GroupInfo group) {
        return group.policies().stream()
                .filter(policy -> !policy.value().startsWith(ImportedNames.MARK_PREFIX))
                .toList();
    }

    static String dnOf(UserInfo user) {
        return user.directoryAccount().orElseThrow().dn();
    }
}
