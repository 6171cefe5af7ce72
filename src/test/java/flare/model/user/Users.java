package flare.model.user;

import flare.model.BucketInfo.Document;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

public final class Users {

    private Users() {}

    /** Creates a user that has only keys and inline policies. */
    public static UserInfo withInlinePolicies(
            UserProfile profile,
            boolean enabled,
            Instant created,
            long revision,
            Map<String, UserKey> keys,
            Map<PolicyName, Document> policies) {
        return new UserInfo(
                profile,
                enabled,
                created,
                revision,
                keys,
                policies,
                Set.of(),
                Set.of(),
                List.of(),
                Optional.empty(),
                ProviderGrants.NONE,
                Optional.empty(),
                0,
                0);
    }
}
