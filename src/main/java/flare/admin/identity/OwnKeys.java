package flare.admin.identity;

import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.KeyDetails;
import flare.admin.json.user.KeyList;
import flare.admin.json.user.NewKey;
import flare.admin.json.user.UserStatus;
import flare.auth.iam.Principal;
import flare.auth.policy.ParsedPolicies;
import flare.auth.policy.PolicyEvaluator;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Origin;
import flare.model.user.AccessKeyText;
import flare.model.user.KeyMode;
import flare.model.user.UserInfo;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets users manage their own access keys. Every method throws ACCESS_DENIED unless the caller has the permission
 * {@code flare:ManageOwnKeys} and a credential without a limit or an expiry. No credential can therefore create one with
 * more permissions or a longer life (invariant A3).
 */
public final class OwnKeys {

    private final AccessKeyAdministration keys;
    private final InstantSource clock;
    private final ParsedPolicies policies = new ParsedPolicies();

    OwnKeys(AccessKeyAdministration keys, InstantSource clock) {
        this.keys = keys;
        this.clock = clock;
    }

    public boolean isAllowed(Principal caller, Origin origin) {
        return caller instanceof Principal.User
                && policies.allows(caller, PolicyEvaluator.MANAGE_OWN_KEYS, origin, clock.instant());
    }

    public CompletionStage<KeyList> list(Principal caller, Origin origin) {
        UserStatus user = UserStatus.of(authorize(caller, origin), clock.instant());
        return CompletableFuture.completedStage(new KeyList(user.keys()));
    }

    public CompletionStage<KeyDetails> show(Principal caller, Origin origin, String accessKey) {
        return keys.show(authorize(caller, origin), accessKey);
    }

    public CompletionStage<IssuedKey> add(Principal caller, Origin origin, NewKey request) {
        UserInfo user = authorize(caller, origin);
        String accessKey = request.accessKey();
        if (accessKey != null && !mayChoose(user, accessKey)) {
            // The error is the same for a used and an unused access key, so it does not reveal which ones exist.
            throw new FlareException(
                    Fault.ACCESS_KEY_ALREADY_EXISTS,
                    "Access key " + AccessKeyText.redact(accessKey)
                            + " is reserved for root and administrators to assign. Let the credentials"
                            + " be generated, or choose an access key that starts with '" + user.name() + "-'");
        }
        return keys.put(user, request, KeyMode.ADD);
    }

    /** Works like {@link #add}, but accepts every unused access key, as MinIO does. */
    public CompletionStage<IssuedKey> addWithAnyName(Principal caller, Origin origin, NewKey request) {
        return keys.put(authorize(caller, origin), request, KeyMode.ADD);
    }

    /** Returns the remaining keys. */
    public CompletionStage<KeyList> remove(Principal caller, Origin origin, String accessKey) {
        return keys.remove(authorize(caller, origin), accessKey).thenApply(user -> new KeyList(user.keys()));
    }

    /** Access keys are unique across users, so a free choice would let a user take or detect the keys of others. */
    private static boolean mayChoose(UserInfo user, String accessKey) {
        // MinIO's client generates random access keys itself, and sends them to the server.
        return accessKey.startsWith(user.name() + "-") || AccessKeyText.looksGenerated(accessKey);
    }

    private UserInfo authorize(Principal caller, Origin origin) {
        if (!(caller instanceof Principal.User user)) {
            throw denied("only users have their own access keys. Create a user, and add a key to that user");
        }
        if (isAllowed(caller, origin)) {
            return user.info();
        }
        throw denied(
                caller.mayManageKeys()
                        ? "this requires the flare:ManageOwnKeys permission, which the 'own-keys' policy grants"
                        : "temporary credentials and keys with a limit or an expiry cannot manage access keys");
    }

    private static FlareException denied(String reason) {
        return new FlareException(Fault.ACCESS_DENIED, "Access denied: " + reason);
    }
}
