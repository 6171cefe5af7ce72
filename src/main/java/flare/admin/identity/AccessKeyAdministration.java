package flare.admin.identity;

import static flare.model.FlareException.validated;
import static java.nio.charset.StandardCharsets.UTF_8;

import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.KeyDetails;
import flare.admin.json.user.NewKey;
import flare.admin.json.user.UserStatus;
import flare.auth.iam.UserService;
import flare.model.BucketInfo.Document;
import flare.model.user.AccessCredentials;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Manages the access keys of any user. The caller must be an administrator; see {@link OwnKeys} for other callers. A
 * secret key is returned only once, when it is created.
 */
public final class AccessKeyAdministration {

    private final UserService service;
    private final UserAdministration users;
    private final KeyRules rules;
    private final InstantSource clock;

    AccessKeyAdministration(UserService service, UserAdministration users, KeyRules rules, InstantSource clock) {
        this.service = service;
        this.users = users;
        this.rules = rules;
        this.clock = clock;
    }

    public CompletionStage<IssuedKey> add(UserName name, NewKey request) {
        return users.user(name).thenCompose(user -> put(user, request, KeyMode.ADD));
    }

    /** Adds a key, or replaces the secret key, the name, the expiry and the limit of one of the user's keys. */
    public CompletionStage<IssuedKey> replace(UserName name, NewKey request) {
        return users.user(name).thenCompose(user -> put(user, request, KeyMode.REPLACE));
    }

    CompletionStage<IssuedKey> put(UserInfo user, NewKey request, KeyMode mode) {
        AccessCredentials credentials = rules.credentials(request.accessKey(), request.secretKey());
        Optional<Instant> expiry = rules.expiry(user, request.expires(), clock.instant());
        Optional<UserPolicies.Checked> limit =
                Optional.ofNullable(request.limit()).map(UserPolicies::validateLimit);
        KeyOptions options = validated(() -> new KeyOptions(
                Optional.ofNullable(request.name()), expiry, limit.map(checked -> new Document(checked.document()))));
        return service.putKey(user.id(), credentials, options, mode)
                .thenApply(done -> new IssuedKey(
                        user.name().value(),
                        user.id().value(),
                        credentials.accessKey(),
                        credentials.secret(),
                        expiry.map(Instant::toString).orElse(null),
                        limit.map(UserPolicies.Checked::warnings).orElse(List.of())));
    }

    public CompletionStage<UserStatus> remove(UserName name, String accessKey) {
        return users.user(name).thenCompose(user -> remove(user, accessKey));
    }

    CompletionStage<UserStatus> remove(UserInfo user, String accessKey) {
        return service.removeKey(user.id(), accessKey).thenCompose(done -> users.show(user.name()));
    }

    public CompletionStage<UserStatus> enable(UserName name, String accessKey, boolean enabled) {
        return users.update(name, user -> service.enableKey(user.id(), accessKey, enabled));
    }

    public CompletionStage<KeyDetails> show(UserName name, String accessKey) {
        return users.user(name).thenCompose(user -> show(user, accessKey));
    }

    /** Fails in the same way for another user's key as for a missing key. */
    CompletionStage<KeyDetails> show(UserInfo user, String accessKey) {
        return users.keyOf(user, accessKey).thenApply(this::details);
    }

    private KeyDetails details(UserService.KeyHolder holder) {
        return new KeyDetails(
                holder.user().name().value(),
                UserStatus.Key.of(holder.key(), clock.instant()),
                holder.limit().map(limit -> new String(limit.bytes(), UTF_8)).orElse(null));
    }
}
