package flare.auth.policy;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.rows.StoredAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares {@link StoredAccess} with the classes that define the stored forms. */
class StoredAccessTest {

    @Test
    void blockRemovesExactlyThePublicGrants() {
        var access = new StoredAccess(
                Ownership.OBJECT_WRITER.label(),
                PublicAccessBlock.of(Set.copyOf(PublicAccessBlock.NAMES)).text());
        for (Acl acl : allAcls()) {
            assertThat(Acl.parse(access.restrict(acl.text())).orElseThrow().grants("writer", "owner"))
                    .isEqualTo(acl.grants("writer", "owner").stream()
                            .filter(grant -> !grant.grantee().isPublic())
                            .toList());
        }
    }

    @Test
    void ownershipHasTheSameEffectAsInAnUpload() {
        for (Ownership ownership : Ownership.values()) {
            var access = new StoredAccess(ownership.label(), "");
            for (Acl acl : allAcls()) {
                assertThat(access.assignsToBucketOwner(Optional.of(acl.text())))
                        .isEqualTo(ownership.assignsToBucketOwner(acl));
                assertThat(access.restrict(acl.text())).isEqualTo((ownership.hasAcls() ? acl : Acl.DEFAULT).text());
            }
        }
    }

    private static List<Acl> allAcls() {
        List<Acl> acls = new ArrayList<>();
        for (CannedAcl canned : CannedAcl.values()) {
            acls.add(new Acl.Canned(canned));
        }
        for (Permission permission : Permission.values()) {
            for (Grantee group : Grantee.Group.values()) {
                Grant open = new Grant(group, permission);
                acls.add(new Acl.Granted(List.of(open)));
                acls.add(new Acl.Granted(List.of(
                        open,
                        new Grant(new Grantee.User(""), permission),
                        new Grant(new Grantee.User("bob"), permission))));
            }
        }
        return acls;
    }
}
