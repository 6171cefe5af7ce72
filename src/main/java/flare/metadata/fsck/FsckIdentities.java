package flare.metadata.fsck;

import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.IdentityRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.GroupRow;
import flare.metadata.wire.UserKeyRow;
import flare.metadata.wire.UserRow;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that users and groups refer only to policies and groups that exist, and that their indexes and counters are
 * correct. A missing policy or limit is not repaired by dropping the reference, because it might have denied requests.
 */
final class FsckIdentities {

    private final RowReader rows;
    private final FsckFindings findings;

    FsckIdentities(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
    }

    void check(CountersRow counters) {
        rows.forEach(Family.USER, scan -> {
            UserRow user = EntryBatch.parse(Family.USER, scan.value(), UserRow.parser());
            checkUser(user, scan.key());
        });
        checkAccessKeyRows();
        IdentityRows.scan(rows, IdentityRows.GROUPS, "", Integer.MAX_VALUE, this::checkGroup);
        IdentityRows.scan(rows, IdentityRows.INDEXES, "", Integer.MAX_VALUE, this::checkIndexRow);
        long policies = IdentityRows.names(rows, IdentityRows.POLICIES, Integer.MAX_VALUE)
                .size();
        long groups =
                IdentityRows.names(rows, IdentityRows.GROUPS, Integer.MAX_VALUE).size();
        findings.compare(
                "named policies",
                counters.getPolicies(),
                policies,
                batch -> batch.counters().setPolicies(policies));
        findings.compare(
                "groups",
                counters.getGroups(),
                groups,
                batch -> batch.counters().setGroups(groups));
    }

    private void checkUser(UserRow user, byte[] id) {
        String subject = "user " + user.getProfile().getName();
        checkPolicies(subject, user.getAttachedPoliciesList());
        for (String group : user.getGroupsList()) {
            if (!IdentityRows.hasGroup(rows, new GroupName(group))) {
                findings.problem(subject + ": group " + group + " does not exist");
            }
        }
        checkIndexed(subject, IdentityRows.indexOf(user), id);
        for (UserKeyRow key : user.getKeysList()) {
            String accessKey = key.getPair().getAccessKey();
            byte[] row = rows.get(Family.ACCESS_KEY, Keys.name(accessKey));
            if (row == null
                    || !Arrays.equals(IdentityRows.ownerOf(row), id)
                    || IdentityRows.limitOf(row).isPresent() != key.getLimited()) {
                findings.problem(
                        subject + ": the row of access key " + accessKey + " is missing or wrong",
                        key.getLimited() ? null : batch -> batch.put(Family.ACCESS_KEY, Keys.name(accessKey), id));
            }
        }
    }

    private void checkAccessKeyRows() {
        rows.forEach(Family.ACCESS_KEY, scan -> {
            byte[] key = scan.key();
            byte[] value = scan.value();
            String accessKey = new String(key, StandardCharsets.UTF_8);
            UserRow user = rows.read(Family.USER, IdentityRows.ownerOf(value), UserRow.parser());
            if (user == null
                    || user.getKeysList().stream()
                            .noneMatch(known -> known.getPair().getAccessKey().equals(accessKey))) {
                findings.problem(
                        "access key " + accessKey + " belongs to no user", deletion(Family.ACCESS_KEY, key, value));
            }
        });
    }

    private void checkGroup(String name, byte[] value) {
        GroupRow group = EntryBatch.parse(Family.IDENTITY, value, GroupRow.parser());
        checkPolicies("group " + name, group.getPoliciesList());
        checkIndexed("group " + name, IdentityRows.indexOf(name, group), Keys.FIRST);
    }

    private void checkPolicies(String subject, List<String> policies) {
        for (String policy : policies) {
            if (!IdentityRows.hasPolicy(rows, new PolicyName(policy))) {
                findings.problem(subject + ": policy " + policy + " does not exist");
            }
        }
    }

    private void checkIndexed(String subject, Set<String> keys, byte[] value) {
        for (String key : keys) {
            if (!Arrays.equals(rows.get(Family.IDENTITY, Keys.name(key)), value)) {
                findings.problem(
                        subject + ": the row " + key + " is missing or wrong",
                        batch -> batch.put(Family.IDENTITY, Keys.name(key), value));
            }
        }
    }

    /** Checks that an index row is needed. Its value is a user's id, or empty if the row belongs to a group. */
    private void checkIndexRow(String name, byte[] value) {
        findings.row();
        String key = IdentityRows.INDEXES + name;
        boolean needed;
        if (value.length == 0) {
            String groupName = name.substring(name.lastIndexOf('/') + 1);
            GroupRow group = rows.read(Family.IDENTITY, IdentityRows.group(groupName), GroupRow.parser());
            needed = group != null && IdentityRows.indexOf(groupName, group).contains(key);
        } else {
            UserRow user = rows.read(Family.USER, value, UserRow.parser());
            needed = user != null && IdentityRows.indexOf(user).contains(key);
        }
        if (!needed) {
            findings.problem(
                    "the row " + key + " belongs to no user or group",
                    deletion(Family.IDENTITY, Keys.name(key), value));
        }
    }

    /** Deletes a row, unless an earlier repair has corrected its value. */
    private static Consumer<EntryBatch> deletion(Family family, byte[] key, byte[] value) {
        return batch -> {
            if (Arrays.equals(batch.get(family, key), value)) {
                batch.delete(family, key);
            }
        };
    }
}
