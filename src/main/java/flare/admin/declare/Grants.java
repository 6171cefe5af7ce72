package flare.admin.declare;

import static flare.admin.declare.Cluster.await;

import flare.auth.iam.UserService;
import flare.auth.policy.Policy;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The recorded grants, and the current state of their holders. A holder that does not exist has no entry.
 *
 * @param recorded the name of the declaration that has given each grant
 * @param denying the named policies that have a Deny
 */
record Grants(
        Map<Grant, String> recorded,
        Map<BucketName, Optional<byte[]>> bucketPolicies,
        Map<GroupName, GroupInfo> groups,
        Map<UserName, UserInfo> users,
        Set<PolicyName> denying) {

    private static final int PAGE_SIZE = 1_000;

    /** Reads the records, and the holders of the declared grants and of those that these declarations have given. */
    static Grants read(Metadata metadata, UserService service, Map<String, Set<Grant>> declared) {
        Grants grants =
                new Grants(readRecords(metadata), new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashSet<>());
        Set<Grant> wanted = new HashSet<>();
        declared.values().forEach(wanted::addAll);
        grants.recorded.forEach((grant, owner) -> {
            if (grant.isMark() || declared.containsKey(owner)) {
                wanted.add(grant);
            }
        });
        Set<PolicyName> policies = new HashSet<>();
        for (Grant grant : wanted) {
            switch (grant.kind()) {
                case PUBLIC, STATEMENT ->
                    await(metadata.read(new Query.GetBucket(new BucketName(grant.holder()))))
                            .ifPresent(info -> grants.bucketPolicies.put(
                                    info.name(), info.document(BucketInfo.DocumentKind.POLICY)));
                case GROUP_POLICY -> grants.readGroup(service, new GroupName(grant.holder()));
                default ->
                    grants.users.computeIfAbsent(
                            new UserName(grant.holder()),
                            name -> await(service.find(name)).orElse(null));
            }
            if (grant.kind() == Grant.Kind.MEMBERSHIP) {
                grants.readGroup(service, new GroupName(grant.detail()));
            } else if (grant.kind() == Grant.Kind.ATTACHED_POLICY) {
                policies.add(new PolicyName(grant.detail()));
            }
        }
        grants.groups.values().forEach(group -> policies.addAll(group.assignedPolicies()));
        policies.forEach(name -> await(service.policies().findPolicy(name))
                .filter(policy -> hasDeny(policy.document()))
                .ifPresent(policy -> grants.denying.add(name)));
        return grants;
    }

    private static Map<Grant, String> readRecords(Metadata metadata) {
        Map<Grant, String> recorded = new HashMap<>();
        Map<String, String> page;
        String after = "";
        do {
            page = await(metadata.read(new Query.ListDeclaredGrants(after, PAGE_SIZE)));
            page.forEach((key, owner) -> recorded.put(Grant.parse(key), owner));
            after = page.isEmpty() ? after : Collections.max(page.keySet());
        } while (page.size() == PAGE_SIZE);
        return recorded;
    }

    private void readGroup(UserService service, GroupName group) {
        groups.computeIfAbsent(
                group, name -> await(service.policies().findGroup(name)).orElse(null));
    }

    /** Returns the grants and marks that match the holders' state, regardless of who has given them. */
    Set<Grant> inEffect() {
        Set<Grant> found = new HashSet<>();
        bucketPolicies.forEach((bucket, policy) -> {
            if (PolicyText.hasPublicRead(policy)) {
                found.add(Grant.of(Grant.Kind.PUBLIC, bucket));
            }
            PolicyText.allows(policy).forEach(statement -> found.add(Grant.ofStatement(bucket, statement)));
        });
        groups.forEach((name, group) ->
                group.assignedPolicies().forEach(policy -> found.add(Grant.of(Grant.Kind.GROUP_POLICY, name, policy))));
        users.forEach((name, user) -> {
            found.add(Grant.of(user.enabled() ? Grant.Kind.ENABLED : Grant.Kind.DISABLED_USER, name));
            user.policies().keySet().forEach(policy -> found.add(Grant.of(Grant.Kind.INLINE_POLICY, name, policy)));
            user.attachedPolicies().forEach(policy -> found.add(Grant.of(Grant.Kind.ATTACHED_POLICY, name, policy)));
            user.groups().forEach(group -> found.add(Grant.of(Grant.Kind.MEMBERSHIP, name, group)));
            user.trustRules().forEach(rule -> found.add(Grant.ofTrust(name, rule)));
            user.keys()
                    .values()
                    .forEach(key -> found.add(
                            key.enabled()
                                    ? Grant.ofKey(name, key.credentials())
                                    : Grant.of(Grant.Kind.DISABLED_KEY, name, key.accessKey())));
        });
        return found;
    }

    /** Returns true if withdrawing the grant, which must be in effect, would lift a Deny. */
    boolean hasDeny(Grant grant) {
        return switch (grant.kind()) {
            case GROUP_POLICY, ATTACHED_POLICY -> denying.contains(new PolicyName(grant.detail()));
            case MEMBERSHIP ->
                Stream.ofNullable(groups.get(new GroupName(grant.detail())))
                        .anyMatch(group -> !Collections.disjoint(group.assignedPolicies(), denying));
            case INLINE_POLICY ->
                Stream.ofNullable(users.get(new UserName(grant.holder())))
                        .flatMap(user -> Stream.ofNullable(user.policies().get(new PolicyName(grant.detail()))))
                        .anyMatch(Grants::hasDeny);
            default -> false;
        };
    }

    private static boolean hasDeny(Document policy) {
        return Policy.ofUser(policy.bytes()).hasDeny();
    }
}
