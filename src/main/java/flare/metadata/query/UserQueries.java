package flare.metadata.query;

import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.codec.IdentityCodec;
import flare.metadata.codec.UserCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.IdentityRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.GroupRow;
import flare.metadata.wire.OriginRow;
import flare.metadata.wire.PolicyRow;
import flare.metadata.wire.UserKeyRow;
import flare.metadata.wire.UserPolicyRow;
import flare.metadata.wire.UserRow;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyHolders;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.SessionSecret;
import flare.model.user.SharedPolicy;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads users, groups and named policies. */
final class UserQueries {

    static final HandlerTable<UserQueries> HANDLERS = new HandlerTable<UserQueries>()
            .onQuery(Query.FindAccessKey.class, UserQueries::byAccessKey)
            .onQuery(
                    Query.GetAccount.class,
                    (queries, query) -> queries.byId(query.id())
                            .map(user -> queries.account(user, Optional.empty(), query.withPolicies())))
            .onQuery(Query.FindExternalUser.class, UserQueries::byOrigin)
            .onQuery(Query.GetRemovalTime.class, UserQueries::removalTime)
            .onQuery(Query.ListDeclaredGrants.class, UserQueries::declaredGrants)
            .onQuery(Query.GetPolicy.class, (queries, query) -> queries.policy(query.name()))
            .onQuery(Query.ListPolicies.class, UserQueries::policies)
            .onQuery(Query.GetPolicyHolders.class, (queries, query) -> queries.holders(query.name()))
            .onQuery(Query.GetGroup.class, (queries, query) -> queries.group(query.name()))
            .onQuery(Query.ContainsAnyGrant.class, (queries, query) -> queries.containsAny(query.grants()))
            .onQuery(Query.ListGroups.class, (queries, query) -> queries.groups())
            .onQuery(
                    Query.ListMembers.class,
                    (queries, query) ->
                            queries.indexed(IdentityRows.membersOf(query.name().value()), UserName::new))
            .onQuery(Query.GetUser.class, (queries, query) -> queries.byId(query.id()))
            .onQuery(Query.FindUser.class, (queries, query) -> queries.byName(query.name()))
            .onQuery(Query.GetDisplayNames.class, (queries, query) -> queries.names(query.ids()))
            .onQuery(Query.FindUserNames.class, (queries, query) -> queries.known(query.names()))
            .onQuery(Query.ListUsers.class, UserQueries::list);

    private final RowReader rows;

    UserQueries(RowReader rows) {
        this.rows = rows;
    }

    Optional<Query.Account> byAccessKey(Query.FindAccessKey find) {
        return Optional.ofNullable(rows.get(Family.ACCESS_KEY, Keys.name(find.accessKey())))
                .map(row -> account(
                        info(existing(Family.ACCESS_KEY, IdentityRows.ownerOf(row))),
                        IdentityRows.limitOf(row),
                        find.withPolicies()));
    }

    private Query.Account account(UserInfo user, Optional<Document> keyLimit, boolean withPolicies) {
        if (user.attachedPolicies().isEmpty() && user.groups().isEmpty()) {
            return new Query.Account(user, keyLimit, 0, List.of());
        }
        long version = MetaRows.counters(rows).getPolicyVersion();
        return new Query.Account(user, keyLimit, version, withPolicies ? sharedPolicies(user) : List.of());
    }

    /**
     * Returns each policy once, under the first way by which the user has it. A missing row is an error, because the
     * policy might deny the request.
     */
    private List<SharedPolicy> sharedPolicies(UserInfo user) {
        Map<PolicyName, Optional<GroupName>> sources = new LinkedHashMap<>();
        user.attachedPolicies().forEach(name -> sources.put(name, Optional.empty()));
        for (GroupName name : user.groups()) {
            GroupInfo group = group(name).orElseThrow(() -> missing(user, "group " + name));
            group.policies().forEach(policy -> sources.putIfAbsent(policy, Optional.of(name)));
        }
        List<SharedPolicy> policies = new ArrayList<>();
        sources.forEach((name, group) -> {
            Optional<Document> document = name.isBuiltin()
                    ? Optional.empty()
                    : Optional.of(policy(name)
                            .orElseThrow(() -> missing(user, "policy " + name))
                            .document());
            policies.add(new SharedPolicy(name, group, document));
        });
        return List.copyOf(policies);
    }

    private static IllegalStateException missing(UserInfo user, String subject) {
        return new IllegalStateException("User " + user.name() + " refers to " + subject + ", which has no row");
    }

    Optional<UserInfo> byOrigin(Query.FindExternalUser find) {
        return lookUp(Family.IDENTITY, IdentityRows.origin(find.provider(), find.subject()))
                .map(UserQueries::info);
    }

    private long removalTime(Query.GetRemovalTime get) {
        OriginRow removal = rows.read(
                Family.IDENTITY, IdentityRows.removedOrigin(get.provider(), get.subject()), OriginRow.parser());
        return removal == null ? 0 : removal.getWithdrawnMillis();
    }

    Optional<NamedPolicy> policy(PolicyName name) {
        return Optional.ofNullable(rows.get(Family.IDENTITY, IdentityRows.policy(name.value())))
                .map(row -> decodePolicy(name, row));
    }

    private Map<String, String> declaredGrants(Query.ListDeclaredGrants list) {
        CopyQueries.checkLimit(list.limit());
        SortedMap<String, String> found = new TreeMap<>();
        IdentityRows.scan(
                rows,
                IdentityRows.DECLARED,
                list.after(),
                list.limit(),
                (grant, row) -> found.put(grant, new String(row, StandardCharsets.UTF_8)));
        return found;
    }

    List<NamedPolicy> policies(Query.ListPolicies list) {
        CopyQueries.checkLimit(list.limit());
        List<NamedPolicy> found = new ArrayList<>();
        IdentityRows.scan(
                rows,
                IdentityRows.POLICIES,
                list.after(),
                list.limit(),
                (name, row) -> found.add(decodePolicy(new PolicyName(name), row)));
        return found;
    }

    PolicyHolders holders(PolicyName name) {
        return new PolicyHolders(
                indexed(IdentityRows.usersWith(name.value()), UserName::new),
                indexed(IdentityRows.groupsWith(name.value()), GroupName::new));
    }

    Optional<GroupInfo> group(GroupName name) {
        return Optional.ofNullable(rows.get(Family.IDENTITY, IdentityRows.group(name.value())))
                .map(row -> decodeGroup(name, row));
    }

    List<GroupInfo> groups() {
        List<GroupInfo> found = new ArrayList<>();
        IdentityRows.scan(
                rows,
                IdentityRows.GROUPS,
                "",
                GroupInfo.MAX_GROUPS,
                (name, row) -> found.add(decodeGroup(new GroupName(name), row)));
        return found;
    }

    /** Returns all names in an index. The limits on users and groups bound their number. */
    private <T> List<T> indexed(String prefix, Function<String, T> name) {
        return IdentityRows.names(rows, prefix, Integer.MAX_VALUE).stream()
                .map(name)
                .toList();
    }

    private static NamedPolicy decodePolicy(PolicyName name, byte[] value) {
        PolicyRow row = EntryBatch.parse(Family.IDENTITY, value, PolicyRow.parser());
        return new NamedPolicy(
                name,
                new Document(row.getDocument().toByteArray()),
                Instant.ofEpochMilli(row.getCreatedMillis()),
                Instant.ofEpochMilli(row.getUpdatedMillis()));
    }

    private static GroupInfo decodeGroup(GroupName name, byte[] value) {
        GroupRow row = EntryBatch.parse(Family.IDENTITY, value, GroupRow.parser());
        return new GroupInfo(
                name,
                IdentityCodec.decodeAll(row.getPoliciesList(), PolicyName::new),
                Instant.ofEpochMilli(row.getCreatedMillis()),
                Instant.ofEpochMilli(row.getUpdatedMillis()),
                row.hasLdapDn() ? Optional.of(row.getLdapDn()) : Optional.empty());
    }

    Optional<UserInfo> byName(UserName name) {
        return lookUp(Family.USER_NAME, name.value()).map(UserQueries::info);
    }

    Optional<UserInfo> byId(CanonicalId id) {
        return Optional.ofNullable(row(Keys.name(id.value()))).map(UserQueries::info);
    }

    Map<CanonicalId, String> names(Set<CanonicalId> ids) {
        Map<CanonicalId, String> names = new HashMap<>();
        for (CanonicalId id : ids) {
            UserRow user = row(Keys.name(id.value()));
            if (user != null) {
                names.put(id, UserCodec.decode(user.getProfile()).effectiveDisplayName());
            }
        }
        return names;
    }

    Set<UserName> known(Set<UserName> names) {
        Set<UserName> known = new HashSet<>();
        for (UserName name : names) {
            if (rows.get(Family.USER_NAME, Keys.name(name.value())) != null) {
                known.add(name);
            }
        }
        return known;
    }

    Query.UserPage list(Query.ListUsers list) {
        CopyQueries.checkLimit(list.limit());
        List<UserInfo> found = new ArrayList<>();
        byte[] from = list.after().isEmpty() ? Keys.FIRST : Keys.after(Keys.name(list.after()));
        try (RowScan scan = rows.scan(Family.USER_NAME, from, Keys.LAST)) {
            while (scan.next()) {
                if (found.size() == list.limit()) {
                    return new Query.UserPage(
                            found, Optional.of(found.getLast().name().value()));
                }
                found.add(info(existing(Family.USER_NAME, scan.value())));
            }
        }
        return new Query.UserPage(found, Optional.empty());
    }

    private Optional<UserRow> lookUp(Family from, String key) {
        return Optional.ofNullable(rows.get(from, Keys.name(key))).map(id -> existing(from, id));
    }

    private UserRow existing(Family from, byte[] id) {
        UserRow user = row(id);
        if (user == null) {
            throw new IllegalStateException("A row in " + from.id() + " refers to user "
                    + new String(id, StandardCharsets.UTF_8) + ", which has no row");
        }
        return user;
    }

    private @Nullable UserRow row(byte[] id) {
        return rows.read(Family.USER, id, UserRow.parser());
    }

    private static UserInfo info(UserRow row) {
        Map<String, UserKey> keys = new HashMap<>();
        for (UserKeyRow key : row.getKeysList()) {
            keys.put(
                    key.getPair().getAccessKey(),
                    new UserKey(
                            UserCodec.decode(key.getPair()),
                            Instant.ofEpochMilli(key.getCreatedMillis()),
                            !key.getDisabled(),
                            key.getDeclared(),
                            key.hasName() ? Optional.of(key.getName()) : Optional.empty(),
                            key.hasExpiresMillis()
                                    ? Optional.of(Instant.ofEpochMilli(key.getExpiresMillis()))
                                    : Optional.empty(),
                            key.getLimited(),
                            key.getSerial()));
        }
        Map<PolicyName, Document> policies = new HashMap<>();
        for (UserPolicyRow policy : row.getPoliciesList()) {
            policies.put(
                    new PolicyName(policy.getName()),
                    new Document(policy.getDocument().toByteArray()));
        }
        return new UserInfo(
                UserCodec.decode(row.getProfile()),
                !row.getDisabled(),
                Instant.ofEpochMilli(row.getCreatedMillis()),
                row.getRevision(),
                keys,
                policies,
                IdentityCodec.decodeAll(row.getAttachedPoliciesList(), PolicyName::new),
                IdentityCodec.decodeAll(row.getGroupsList(), GroupName::new),
                row.getTrustRulesList().stream().map(IdentityCodec::decode).toList(),
                row.hasOrigin()
                        ? Optional.of(IdentityCodec.decode(row.getOrigin().getIdentity()))
                        : Optional.empty(),
                row.hasOrigin() ? grants(row.getOrigin()) : ProviderGrants.NONE,
                row.getSessionSecret().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new SessionSecret(row.getSessionSecret().toByteArray())),
                row.getSessionGeneration(),
                row.getSessionsEndedMillis());
    }

    private static ProviderGrants grants(OriginRow origin) {
        return new ProviderGrants(
                IdentityCodec.decodeAll(origin.getPoliciesList(), PolicyName::new),
                IdentityCodec.decodeAll(origin.getGroupsList(), GroupName::new));
    }

    private boolean containsAny(ProviderGrants grants) {
        return grants.groups().stream().anyMatch(name -> IdentityRows.hasGroup(rows, name))
                || grants.policies().stream().anyMatch(name -> IdentityRows.hasPolicy(rows, name));
    }
}
