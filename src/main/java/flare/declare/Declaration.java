package flare.declare;

import flare.model.BucketName;
import flare.model.Quota;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The validated buckets and users of a declaration. An empty {@link Optional} in a component of a bucket or a user means
 * that the declaration leaves that part unchanged.
 *
 * @param warnings messages about parts of the declaration that have no effect
 */
record Declaration(List<Bucket> buckets, List<User> users, List<String> warnings) {

    static final Declaration EMPTY = new Declaration(List.of(), List.of(), List.of());

    /** @param settings the normalized S3 document of each named setting, or empty to remove the setting */
    record Bucket(
            BucketName name,
            Map<BucketSetting, Optional<String>> settings,
            Optional<Boolean> publicRead,
            Optional<Quota> quota) {

        /** Returns the setting's document, or empty if the declaration removes the setting or does not name it. */
        Optional<String> document(BucketSetting setting) {
            return settings.getOrDefault(setting, Optional.empty());
        }
    }

    /** @param policies the JSON of each of the user's policies */
    record User(
            UserName name,
            Optional<Map<PolicyName, String>> policies,
            Optional<List<AccessCredentials>> keys,
            Optional<Boolean> enabled) {}
}
