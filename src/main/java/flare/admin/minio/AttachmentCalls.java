package flare.admin.minio;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.auth.iam.PolicyService;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.util.Stages;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The calls of {@code mc admin policy} that attach policies to users and groups, and that list those attachments. */
final class AttachmentCalls {

    private final PolicyService policies;
    private final CannedPolicies canned;
    private final Directory directory;
    private final LdapMappings ldap;
    private final InstantSource clock;

    AttachmentCalls(
            PolicyService policies,
            CannedPolicies canned,
            Directory directory,
            LdapMappings ldap,
            InstantSource clock) {
        this.ldap = ldap;
        this.policies = policies;
        this.canned = canned;
        this.directory = directory;
        this.clock = clock;
    }

    /** A user or a group, with its policies and the function that changes the attached ones. */
    record Holder(
            String name,
            Set<PolicyName> attached,
            Set<PolicyName> inline,
            Function<Change<PolicyName>, CompletionStage<Void>> store) {

        /** Rejects detaching an inline policy, because the caller would wrongly believe that it was revoked. */
        CompletionStage<Void> apply(Change<PolicyName> change) {
            for (PolicyName policy : change.remove()) {
                if (inline.contains(policy)) {
                    throw new FlareException(
                            Fault.CONFLICT,
                            "Policy '" + policy + "' is an inline policy of user '" + name + "', which mc cannot"
                                    + " detach. Remove it with `flare user policy remove " + name + " " + policy + "`");
                }
            }
            return store.apply(change);
        }
    }

    /** A user or a group with the MinIO names of its policies. A group is a member of no groups. */
    record Entity(String name, List<String> policies, List<String> groups) {

        Entity merge(Entity other) {
            return new Entity(
                    name,
                    Stream.concat(policies.stream(), other.policies.stream())
                            .distinct()
                            .sorted()
                            .toList(),
                    Stream.concat(groups.stream(), other.groups.stream()).toList());
        }
    }

    private interface Lookup {
        CompletionStage<Holder> find(String name, boolean isGroup);
    }

    CompletionStage<HttpResponse> attach(AdminRequest request) {
        return attach(request, this::holder);
    }

    CompletionStage<HttpResponse> attachToDn(AdminRequest request) {
        return attach(request, ldap::find);
    }

    private CompletionStage<HttpResponse> attach(AdminRequest request, Lookup lookup) {
        return change(
                request,
                lookup,
                "policiesAttached",
                (holder, names) -> Stages.inSequence(names, canned::resolve).thenApply(Change::adding));
    }

    CompletionStage<HttpResponse> detach(AdminRequest request) {
        return change(request, this::holderWithMapping, "policiesDetached", this::detachment);
    }

    CompletionStage<HttpResponse> detachFromDn(AdminRequest request) {
        return change(request, ldap::findToDetach, "policiesDetached", this::detachment);
    }

    /** Unlike in MinIO, repeating a change succeeds, because only newer versions of mc ignore MinIO's error. */
    private CompletionStage<HttpResponse> change(
            AdminRequest request,
            Lookup lookup,
            String resultField,
            BiFunction<Holder, List<String>, CompletionStage<Change<PolicyName>>> toChange) {
        return request.decryptFields().thenCompose(fields -> {
            List<String> names = split(fields.texts("policies"));
            Optional<String> user = fields.text("user");
            Optional<String> group = fields.text("group");
            if (names.isEmpty() || user.isPresent() == group.isPresent()) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, "Name at least one policy, and either a user or a group");
            }

            return lookup.find(user.or(() -> group).orElseThrow(), group.isPresent())
                    .thenCompose(holder -> toChange.apply(holder, names)
                            .thenCompose(change -> holder.apply(change).thenApply(done -> changed(holder, change))))
                    .thenCompose(changed -> request.respondEncrypted(AdminResponses.object()
                            .put("updatedAt", clock.instant().toString())
                            .set(resultField, AdminResponses.strings(changed))));
        });
    }

    /** Covers every policy that a name can stand for, so that a revocation misses none. */
    private CompletionStage<Change<PolicyName>> detachment(Holder holder, List<String> names) {
        return Stages.inSequence(names, name -> requireKnown(holder, name))
                .thenCompose(known -> new ImportedNames(policies).policies(holder.attached(), names))
                .thenApply(renamed -> {
                    Set<PolicyName> removed = new TreeSet<>(renamed);
                    for (String name : names) {
                        PolicyName stored = MinioPolicies.storedName(name);
                        removed.add(stored);
                        if (CannedPolicies.isAlsoBuiltIn(name)
                                || !holder.attached().contains(stored)) {
                            removed.add(MinioPolicies.flareName(name));
                        }
                    }
                    return Change.removing(removed);
                });
    }

    /** Unlike in MinIO, an unknown name is rejected, because a misspelling would look like a revocation. */
    private CompletionStage<Boolean> requireKnown(Holder holder, String name) {
        PolicyName policy = MinioPolicies.flareName(name);
        return policies.findPolicy(policy).thenApply(found -> {
            if (found.isEmpty()
                    && !policy.isBuiltin()
                    && !holder.inline().contains(policy)
                    && CannedPolicies.names().noneMatch(name::equals)) {
                throw new FlareException(
                        Fault.NO_SUCH_POLICY,
                        "Policy '" + name
                                + "' does not exist, so nothing was detached. Correct the name, or leave it out");
            }
            return true;
        });
    }

    private static List<String> changed(Holder before, Change<PolicyName> change) {
        return Stream.concat(
                        change.add().stream().filter(name -> !before.attached().contains(name)),
                        change.remove().stream().filter(before.attached()::contains))
                .map(MinioPolicies::minioName)
                .toList();
    }

    /** Replaces all policies, as the older {@code mc admin policy set} does. */
    CompletionStage<HttpResponse> set(AdminRequest request) {
        List<String> names = split(request.parameters("policyName"));
        boolean isGroup = request.parameter("isGroup").filter("true"::equals).isPresent();
        String name = request.requireParameter("userOrGroup");
        return ldap.people()
                .isInDirectory(name, isGroup)
                .thenCompose(isInDirectory -> !isInDirectory
                        ? holderWithMapping(name, isGroup)
                        : names.isEmpty() ? ldap.findToDetach(name, isGroup) : ldap.find(name, isGroup))
                .thenCompose(holder -> Stages.inSequence(names, canned::resolve)
                        .thenApply(Set::copyOf)
                        .thenCompose(wanted -> {
                            Set<PolicyName> unwanted = new TreeSet<>(holder.attached());
                            unwanted.addAll(holder.inline());
                            unwanted.removeAll(MinioPolicies.HIDDEN);
                            unwanted.removeAll(wanted);
                            return holder.apply(new Change<>(wanted, unwanted));
                        }))
                .thenApply(done -> AdminResponses.OK);
    }

    /** Includes the mapping of a person's DN, so that a revocation does not miss it. */
    private CompletionStage<Holder> holderWithMapping(String name, boolean isGroup) {
        return isGroup || !ldap.people().isConfigured()
                ? holder(name, isGroup)
                : directory
                        .user(name)
                        .thenCompose(user ->
                                user.isFromDirectory() ? ldap.of(LdapMappings.dnOf(user)) : holder(name, false));
    }

    private CompletionStage<Holder> holder(String name, boolean isGroup) {
        return isGroup
                ? directory
                        .group(name)
                        .thenApply(group -> new Holder(
                                name, group.policies(), Set.of(), change -> policies.changeGroup(group.name(), change)))
                : directory
                        .user(name)
                        .thenApply(user -> new Holder(
                                name,
                                user.attachedPolicies(),
                                user.policies().keySet(),
                                change -> policies.changeUser(user.id(), change, Change.none())));
    }

    /** Lists the policies of the named users and groups, and the holders of the named policies or else of all. */
    CompletionStage<HttpResponse> entities(AdminRequest request) {
        CompletionStage<List<Entity>> allUsers = directory.mapAllUsers(user -> new Entity(
                user.name().value(),
                MinioPolicies.minioNames(user),
                user.groups().stream().map(GroupName::value).toList()));
        CompletionStage<List<Entity>> allGroups = policies.listGroups()
                .thenApply(all -> all.stream()
                        .map(group ->
                                new Entity(group.name().value(), MinioPolicies.minioNames(group.policies()), List.of()))
                        .toList());
        return allUsers.thenCombine(
                        allGroups,
                        (users, groups) -> entities(
                                request, users, groups, request.parameters("user"), request.parameters("group")))
                .thenCompose(request::respondEncrypted);
    }

    CompletionStage<HttpResponse> ldapEntities(AdminRequest request) {
        return ldap.list(request.parameters("user"), request.parameters("group"))
                .thenApply(found ->
                        entities(request, found.users(), found.groups(), found.namedUsers(), found.namedGroups()))
                .thenCompose(request::respondEncrypted);
    }

    private ObjectNode entities(
            AdminRequest request,
            List<Entity> users,
            List<Entity> groups,
            List<String> namedUsers,
            List<String> namedGroups) {
        ObjectNode result =
                AdminResponses.object().put("timestamp", clock.instant().toString());
        ArrayNode userMappings = result.putArray("userMappings");
        for (Entity user : named(users, namedUsers)) {
            ObjectNode mapping = mapping("user", user);
            named(groups, user.groups())
                    .forEach(group -> mapping.withArray("memberOfMappings").add(mapping("group", group)));
            userMappings.add(mapping);
        }
        ArrayNode groupMappings = result.putArray("groupMappings");
        named(groups, namedGroups).forEach(group -> groupMappings.add(mapping("group", group)));

        Set<String> attached = Stream.concat(users.stream(), groups.stream())
                .flatMap(entity -> entity.policies().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        if (Stream.of("user", "group", "policy")
                .anyMatch(name -> request.parameter(name).isPresent())) {
            attached.retainAll(request.parameters("policy"));
        }
        ArrayNode policyMappings = result.putArray("policyMappings");
        for (String policy : attached) {
            ObjectNode mapping = policyMappings.addObject().put("policy", policy);
            mapping.set("users", holdersOf(policy, users));
            mapping.set("groups", holdersOf(policy, groups));
        }
        return result;
    }

    private static List<Entity> named(List<Entity> all, List<String> names) {
        return all.stream().filter(entity -> names.contains(entity.name())).toList();
    }

    private static ObjectNode mapping(String kind, Entity entity) {
        return AdminResponses.object()
                .put(kind, entity.name())
                .set("policies", AdminResponses.strings(entity.policies()));
    }

    private static ArrayNode holdersOf(String policy, List<Entity> all) {
        return AdminResponses.strings(all.stream()
                .filter(entity -> entity.policies().contains(policy))
                .map(Entity::name)
                .toList());
    }

    private static List<String> split(List<String> commaSeparated) {
        return commaSeparated.stream()
                .flatMap(names -> Stream.of(names.split(",")))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
