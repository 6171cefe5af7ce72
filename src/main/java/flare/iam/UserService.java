package flare.iam;

import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Manages users and their access keys and policies. Reads are linearizable, so a key stops working as soon as its
 * removal has been acknowledged. Errors are reported as stages that fail with {@link flare.model.FlareException}. Any
 * change to a user that does not exist fails with NO_SUCH_USER.
 */
public interface UserService {

    /** Returns the owner of an access key, even if the key is disabled. */
    CompletionStage<Optional<KeyHolder>> findAccessKey(String accessKey);

    CompletionStage<Optional<UserInfo>> find(CanonicalId id);

    CompletionStage<Optional<UserInfo>> find(UserName name);

    /** Returns the display names of these users. Users that do not exist are omitted. */
    CompletionStage<Map<CanonicalId, String>> names(Set<CanonicalId> ids);

    CompletionStage<Set<UserName>> existing(Set<UserName> names);

    /** Lists users by name, starting after {@code after}, which may be empty. The limit must be at least 1. */
    CompletionStage<UserPage> list(String after, int limit);

    /** Fails with USER_ALREADY_EXISTS (same id or name), ACCESS_KEY_ALREADY_EXISTS or LIMIT_EXCEEDED. */
    CompletionStage<Void> create(UserProfile profile, Optional<AccessCredentials> key);

    /** Removes a user with all keys and policies. The user's buckets and objects remain and keep their owner id. */
    CompletionStage<Void> remove(CanonicalId user);

    /** Enables or disables a user. All keys of a disabled user are rejected. */
    CompletionStage<Void> enable(CanonicalId user, boolean enabled);

    /** Adds an access key. Fails with ACCESS_KEY_ALREADY_EXISTS or LIMIT_EXCEEDED. */
    CompletionStage<Void> addKey(CanonicalId user, AccessCredentials key);

    /**
     * Adds an access key or replaces its secret, and marks the key as declared. Fails with LIMIT_EXCEEDED, or with
     * ACCESS_KEY_ALREADY_EXISTS if another user has the key.
     */
    CompletionStage<Void> declareKey(CanonicalId user, AccessCredentials key);

    /** Removes an access key. Fails with NO_SUCH_ACCESS_KEY. */
    CompletionStage<Void> removeKey(CanonicalId user, String accessKey);

    /** Enables or disables an access key. Fails with NO_SUCH_ACCESS_KEY. */
    CompletionStage<Void> enableKey(CanonicalId user, String accessKey, boolean enabled);

    /**
     * Sets or removes a policy. Fails with LIMIT_EXCEEDED, or with NO_SUCH_USER_POLICY if the policy to remove does not
     * exist.
     */
    CompletionStage<Void> setPolicy(CanonicalId user, PolicyName name, Optional<byte[]> document);

    record KeyHolder(UserInfo user, UserKey key) {}

    /** One page of users. {@code next} is the {@code after} value for the next page, or empty on the last page. */
    record UserPage(List<UserInfo> users, Optional<String> next) {}
}
