package flare.admin.declare;

import static flare.admin.declare.Cluster.await;

import flare.auth.iam.UserService;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The recorded grants, and the current state of their holders. A holder that does not exist has no entry.
 *
 * @param recorded the name of the declaration that has given each grant
 * @param policies the named policies that are declared, or that apply to one of the users or groups
 */
record Grants(
        Map<Grant, String> recorded,
        Map<BucketName, BucketInfo> buckets,
        Map<GroupName, GroupInfo> groups,
        Map<UserName, UserInfo> users,
        Map<PolicyName, Document> policies) {

    private static final int PAGE_SIZE = 1_000;

    /** Reads the records, and the holders of the declared grants and of those that these declarations have given. */
    static Grants read(Metadata metadata, UserService service, Map<String, Set<Grant>> declared) {
        Grants grants =
                new Grants(readRecords(metadata), new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>());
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
                case PUBLIC, STATEMENT, UNBLOCKED ->
                    grants.buckets.computeIfAbsent(
                            new BucketName(grant.holder()),
                            name -> await(metadata.read(new Query.GetBucket(name)))
                                    .orElse(null));
                case NAMED_STATEMENT -> policies.add(new PolicyName(grant.holder()));
                case GROUP_POLICY, LDAP_LINK -> grants.readGroup(service, new GroupName(grant.holder()));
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
        for (UserInfo user : grants.users.values()) {
            user.groups().forEach(group -> grants.readGroup(service, group));
            policies.addAll(user.attachedPolicies());
        }
        grants.groups.values().forEach(group -> policies.addAll(group.assignedPolicies()));
        policies.forEach(name -> await(service.policies().findPolicy(name))
                .ifPresent(policy -> grants.policies.put(name, policy.document())));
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
        buckets.forEach((name, bucket) -> {
            if (PolicyText.hasPublicRead(bucketPolicy(name))) {
                found.add(Grant.of(Grant.Kind.PUBLIC, name));
            }
            if (bucket.document(BucketInfo.DocumentKind.PUBLIC_ACCESS_BLOCK).isEmpty()) {
                found.add(Grant.of(Grant.Kind.UNBLOCKED, name));
            }
            found.addAll(Grant.of(Grant.Kind.STATEMENT, name).withClauses(bucketPolicy(name)));
        });
        policies.forEach((name, policy) ->
                found.addAll(Grant.of(Grant.Kind.NAMED_STATEMENT, name).withClauses(Optional.of(policy.bytes()))));
        groups.forEach((name, group) ->
                group.assignedPolicies().forEach(policy -> found.add(Grant.of(Grant.Kind.GROUP_POLICY, name, policy))));
        groups.forEach((name, group) ->
                GroupPlanner.linksOf(group).forEach(dn -> found.add(Grant.of(Grant.Kind.LDAP_LINK, name, dn))));
        users.forEach((name, user) -> {
            found.add(Grant.of(user.enabled() ? Grant.Kind.ENABLED : Grant.Kind.DISABLED_USER, name));
            user.policies().forEach((policy, json) -> {
                found.add(Grant.of(Grant.Kind.INLINE_POLICY, name, policy));
                found.addAll(
                        Grant.of(Grant.Kind.INLINE_STATEMENT, name, policy).withClauses(Optional.of(json.bytes())));
            });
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

    Optional<byte[]> bucketPolicy(BucketName name) {
        return Optional.ofNullable(buckets.get(name))
                .flatMap(bucket -> bucket.document(BucketInfo.DocumentKind.POLICY));
    }

    /** Returns true if withdrawing the grant would lift a Deny. */
    boolean hasDeny(Grant grant) {
        return policiesOf(grant).stream()
                .flatMap(Optional::stream)
                .map(Document::bytes)
                .anyMatch(PolicyText::hasDeny);
    }

    /** Returns true if the grant consists of policies that allow nothing. */
    boolean onlyDenies(Grant grant) {
        return hasDeny(grant)
                && policiesOf(grant).stream()
                        .allMatch(policy -> policy.isPresent()
                                && PolicyText.clauses(policy.map(Document::bytes)).stream()
                                        .noneMatch(PolicyText::allows));
    }

    /** Returns the policies that a grant applies. A built-in policy has no stored document, and no Deny. */
    private List<Optional<Document>> policiesOf(Grant grant) {
        Stream<Document> documents = switch (grant.kind()) {
            case GROUP_POLICY, ATTACHED_POLICY ->
                Stream.of(new PolicyName(grant.detail())).map(policies::get);
            case MEMBERSHIP, LDAP_LINK ->
                Stream.ofNullable(groups.get(
                                new GroupName(grant.kind() == Grant.Kind.LDAP_LINK ? grant.holder() : grant.detail())))
                        .flatMap(group -> group.assignedPolicies().stream())
                        .map(policies::get);
            case INLINE_POLICY ->
                Stream.ofNullable(users.get(new UserName(grant.holder())))
                        .map(user -> user.policies().get(new PolicyName(grant.detail())));
            default -> Stream.empty();
        };
        return documents.map(Optional::ofNullable).toList();
    }
}
