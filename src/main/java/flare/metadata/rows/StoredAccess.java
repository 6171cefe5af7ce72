package flare.metadata.rows;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies a bucket's access settings to the stored owner and ACL of an object, for the layers below the policy engine. The
 * classes {@code Acl}, {@code Ownership} and {@code PublicAccessBlock} define the stored forms.
 *
 * @param ownership the bucket's ownership controls, or an empty string
 * @param publicAccessBlock the bucket's public access block, or an empty string
 */
public record StoredAccess(String ownership, String publicAccessBlock) {
    private static final String PRIVATE = "private";
    private static final Set<String> PUBLIC_ACLS = Set.of("public-read", "public-read-write", "authenticated-read");

    /** Returns the ACL without the grants that the bucket would reject in an upload. */
    public String restrict(String acl) {
        if (disablesAcls()) {
            return PRIVATE;
        }
        if (!List.of(publicAccessBlock.split(" ", -1)).contains("BlockPublicAcls")) {
            return acl;
        }
        return PUBLIC_ACLS.contains(acl)
                ? PRIVATE
                : Arrays.stream(acl.split(" ", -1))
                        .filter(grant -> !grant.matches(".[*+]"))
                        .collect(Collectors.joining(" "));
    }

    /** Returns true if an upload with this ACL would belong to the bucket's owner. */
    public boolean assignsToBucketOwner(Optional<String> acl) {
        return disablesAcls()
                || (ownership.equals("BucketOwnerPreferred") && acl.equals(Optional.of("bucket-owner-full-control")));
    }

    private boolean disablesAcls() {
        return ownership.equals("BucketOwnerEnforced");
    }
}
