package flare.metadata.rows;

import flare.metadata.wire.AccessKeyRow;
import flare.metadata.wire.ExternalIdentityValue;
import flare.metadata.wire.GroupRow;
import flare.metadata.wire.UserRow;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The layout of the rows in {@link Family#IDENTITY} and {@link Family#ACCESS_KEY}. Names never contain a slash.
 *
 * <pre>
 * policy/POLICY                     PolicyRow
 * group/GROUP                       GroupRow
 * index/member/GROUP/USER           the user's id
 * index/user/POLICY/USER            the user's id
 * index/group/POLICY/GROUP          empty
 * index/origin/PROVIDER/SUBJECT     the user's id
 * declared/GRANT                    the name of the declaration that has given the grant
 * removed/name/USER                 the key of the user's row below, or empty for a local user
 * removed/origin/PROVIDER/SUBJECT   OriginRow with only the time of the removal
 * </pre>
 */
public final class IdentityRows {

    public static final String POLICIES = "policy/";
    public static final String GROUPS = "group/";
    public static final String DECLARED = "declared/";
    public static final String INDEXES = "index/";

    private IdentityRows() {}

    public static byte[] policy(String name) {
        return Keys.name(POLICIES + name);
    }

    public static byte[] group(String name) {
        return Keys.name(GROUPS + name);
    }

    /** Returns the prefix of the index rows that list a group's members. */
    public static String membersOf(String group) {
        return INDEXES + "member/" + group + "/";
    }

    /** Returns the prefix of the index rows that list the users that a policy is attached to. */
    public static String usersWith(String policy) {
        return INDEXES + "user/" + policy + "/";
    }

    /** Returns the prefix of the index rows that list the groups that a policy is attached to. */
    public static String groupsWith(String policy) {
        return INDEXES + "group/" + policy + "/";
    }

    public static String origin(String provider, String subject) {
        return INDEXES + "origin/" + provider + "/" + subject;
    }

    public static byte[] removedName(String user) {
        return Keys.name("removed/name/" + user);
    }

    public static byte[] removedOrigin(String provider, String subject) {
        return Keys.name("removed/origin/" + provider + "/" + subject);
    }

    /** Returns the keys of all index rows that a user must have. */
    public static Set<String> indexOf(UserRow user) {
        Set<String> keys = new TreeSet<>();
        String name = user.getProfile().getName();
        user.getGroupsList().forEach(group -> keys.add(membersOf(group) + name));
        user.getAttachedPoliciesList().forEach(policy -> keys.add(usersWith(policy) + name));
        if (user.hasOrigin()) {
            ExternalIdentityValue identity = user.getOrigin().getIdentity();
            keys.add(origin(identity.getProvider(), identity.getSubject()));
        }
        return keys;
    }

    /** Returns the keys of all index rows that a group must have. */
    public static Set<String> indexOf(String name, GroupRow group) {
        Set<String> keys = new TreeSet<>();
        group.getPoliciesList().forEach(policy -> keys.add(groupsWith(policy) + name));
        return keys;
    }

    /** Replaces the index rows {@code before} with the index rows {@code after}. */
    public static void reindex(EntryBatch batch, Set<String> before, Set<String> after, byte[] value) {
        Change<String> change = Change.between(before, after);
        change.remove().forEach(key -> batch.delete(Family.IDENTITY, Keys.name(key)));
        change.add().forEach(key -> batch.put(Family.IDENTITY, Keys.name(key), value));
    }

    /** Returns true for a built-in or stored policy. */
    public static boolean hasPolicy(RowReader rows, PolicyName name) {
        return name.isBuiltin() || rows.get(Family.IDENTITY, policy(name.value())) != null;
    }

    public static boolean hasGroup(RowReader rows, GroupName name) {
        return rows.get(Family.IDENTITY, group(name.value())) != null;
    }

    /** Visits up to {@code limit} rows below a prefix whose names follow {@code after}, which may be empty. */
    public static void scan(
            RowReader rows, String prefix, String after, int limit, BiConsumer<String, byte[]> visitor) {
        try (RowScan scan =
                rows.scan(Family.IDENTITY, Keys.after(Keys.name(prefix + after)), Keys.prefixEnd(Keys.name(prefix)))) {
            for (int count = 0; count < limit && scan.next(); count++) {
                visitor.accept(new String(scan.key(), StandardCharsets.UTF_8).substring(prefix.length()), scan.value());
            }
        }
    }

    /** Returns the first {@code limit} names below a prefix. */
    public static List<String> names(RowReader rows, String prefix, int limit) {
        List<String> names = new ArrayList<>();
        scan(rows, prefix, "", limit, (name, value) -> names.add(name));
        return names;
    }

    /** Returns an access key's row: the owner's id, followed by an AccessKeyRow, which is empty without a limit. */
    public static byte[] accessKeyRow(String owner, Optional<Document> limit) {
        AccessKeyRow.Builder row = AccessKeyRow.newBuilder();
        limit.ifPresent(document -> row.setLimit(ByteString.copyFrom(document.bytes())));
        return ByteString.copyFromUtf8(owner).concat(row.build().toByteString()).toByteArray();
    }

    public static byte[] ownerOf(byte[] accessKeyRow) {
        return Arrays.copyOf(accessKeyRow, CanonicalId.LENGTH);
    }

    public static Optional<Document> limitOf(byte[] accessKeyRow) {
        if (accessKeyRow.length <= CanonicalId.LENGTH) {
            return Optional.empty();
        }
        byte[] row = Arrays.copyOfRange(accessKeyRow, CanonicalId.LENGTH, accessKeyRow.length);
        return Optional.of(new Document(EntryBatch.parse(Family.ACCESS_KEY, row, AccessKeyRow.parser())
                .getLimit()
                .toByteArray()));
    }
}
