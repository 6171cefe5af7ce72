package flare.metadata.state;

import flare.metadata.Query;
import flare.metadata.codec.UserCodec;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.UserKeyRow;
import flare.metadata.wire.UserPolicyRow;
import flare.metadata.wire.UserRow;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

final class UserQueries {

    static final HandlerTable<UserQueries> HANDLERS = new HandlerTable<UserQueries>()
            .onQuery(Query.FindAccessKey.class, (queries, query) -> queries.byAccessKey(query.accessKey()))
            .onQuery(Query.GetUser.class, (queries, query) -> queries.byId(query.id()))
            .onQuery(Query.FindUser.class, (queries, query) -> queries.byName(query.name()))
            .onQuery(Query.GetDisplayNames.class, (queries, query) -> queries.names(query.ids()))
            .onQuery(Query.FindUserNames.class, (queries, query) -> queries.known(query.names()))
            .onQuery(Query.ListUsers.class, UserQueries::list);

    private final RowReader rows;

    UserQueries(RowReader rows) {
        this.rows = rows;
    }

    Optional<UserInfo> byAccessKey(String accessKey) {
        return lookUp(Family.ACCESS_KEY, accessKey).map(UserQueries::info);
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
                            found,
                            Optional.of(found.get(found.size() - 1).name().value()));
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
                            key.getDeclared()));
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
                policies);
    }
}
