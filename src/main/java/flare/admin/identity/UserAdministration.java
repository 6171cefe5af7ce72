package flare.admin.identity;

import static flare.model.FlareException.validated;

import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.NewUser;
import flare.admin.json.user.Trust;
import flare.admin.json.user.UserList;
import flare.admin.json.user.UserStatus;
import flare.auth.iam.UserService;
import flare.config.Settings;
import flare.config.oidc.OidcSettings;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import flare.model.user.AccessCredentials;
import flare.model.user.AccessKeyText;
import flare.model.user.Change;
import flare.model.user.PolicyName;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Manages users with their policies and trust rules. A secret key is returned only once, when it is created. */
public final class UserAdministration {

    static final int MAX_PAGE = 1_000;

    private final UserService users;
    private final KeyRules keyRules;
    private final String rootId;
    private final List<String> rootNames;
    private final OidcSettings oidc;
    private final InstantSource clock;
    private final RandomKeys random = new RandomKeys();

    UserAdministration(UserService users, KeyRules keyRules, Settings settings, InstantSource clock) {
        this.users = users;
        this.keyRules = keyRules;
        this.rootId = settings.s3().rootId();
        this.rootNames = List.of(
                "root",
                settings.s3().rootDisplayName(),
                settings.s3().rootAccessKey().orElse("root"));
        this.oidc = settings.oidc();
        this.clock = clock;
    }

    public CompletionStage<UserList> list(String after) {
        return users.list(after, MAX_PAGE)
                .thenApply(page -> new UserList(
                        page.users().stream().map(this::status).toList(),
                        page.next().orElse(null)));
    }

    public CompletionStage<UserStatus> show(UserName name) {
        return user(name).thenApply(this::status);
    }

    public CompletionStage<IssuedKey> add(UserName name, NewUser request) {
        if (name.value().equals("root")) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "The name root is reserved for the root account. Choose another name");
        }
        String requestedId = request.id();
        CanonicalId id = requestedId == null ? random.id() : validated(() -> new CanonicalId(requestedId));
        if (id.value().equals(rootId)) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Canonical id " + id + " belongs to the root account. Choose another one");
        }
        Optional<AccessCredentials> key = firstKey(request);
        UserProfile profile = validated(() -> new UserProfile(
                id, name, Optional.ofNullable(request.displayName()), Optional.ofNullable(request.email())));
        return users.createWithDefaults(profile, key)
                .thenApply(done -> new IssuedKey(
                        name.value(),
                        id.value(),
                        key.map(AccessCredentials::accessKey).orElse(null),
                        key.map(AccessCredentials::secret).orElse(null),
                        null,
                        List.of()));
    }

    private Optional<AccessCredentials> firstKey(NewUser request) {
        if (!request.noKey()) {
            return Optional.of(keyRules.credentials(request.accessKey(), request.secretKey()));
        }
        if (request.accessKey() != null || request.secretKey() != null) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Credentials were given for a user without a key. Omit them, or omit noKey");
        }
        return Optional.empty();
    }

    /** Returns the user as it was before the removal. */
    public CompletionStage<UserStatus> remove(UserName name, Optional<SettingCondition> condition) {
        return user(name).thenCompose(user -> users.remove(user.id(), condition).thenApply(done -> status(user)));
    }

    public CompletionStage<UserStatus> enable(UserName name, boolean enabled) {
        return update(name, user -> users.enable(user.id(), enabled));
    }

    /** Ends the user's temporary credentials and console logins. The user's access keys keep working. */
    public CompletionStage<UserStatus> endSessions(UserName name) {
        return update(name, user -> users.endSessions(user.id()));
    }

    /** Attaches a named or built-in policy, unless the user already has it. */
    public CompletionStage<UserStatus> attach(UserName name, PolicyName policy) {
        return update(
                name, user -> users.policies().changeUser(user.id(), Change.adding(List.of(policy)), Change.none()));
    }

    /**
     * Detaches a policy if it is attached, and removes an inline copy of a built-in policy. Fails for an unknown name and
     * for any other inline policy, because the caller would wrongly believe that permissions were revoked.
     */
    public CompletionStage<UserStatus> detach(UserName name, PolicyName policy) {
        return update(name, user -> {
            Document inline = user.policies().get(policy);
            boolean isCopy = inline != null && UserPolicies.isBuiltinCopy(policy, inline.bytes());
            boolean isAttached = user.attachedPolicies().contains(policy);
            if (inline != null && !isCopy && !isAttached) {
                throw new FlareException(
                        Fault.CONFLICT,
                        "Policy '" + policy + "' is an inline policy of user '" + name + "'. Remove it with 'flare user"
                                + " policy remove " + name + " " + policy + "'");
            }
            CompletionStage<Void> detached = isAttached
                    ? users.policies().changeUser(user.id(), Change.removing(List.of(policy)), Change.none())
                    : requirePolicy(policy);
            return isCopy
                    ? detached.thenCompose(done -> users.setPolicy(user.id(), policy, Optional.empty()))
                    : detached;
        });
    }

    public CompletionStage<UserStatus> addTrust(UserName name, Trust trust) {
        TrustRule rule = validated(trust::toRule);
        oidc.trustError(rule).ifPresent(error -> {
            throw new FlareException(Fault.INVALID_ARGUMENT, error);
        });
        List<String> warnings = oidc.trustWarning(rule.provider()).stream().toList();
        return update(name, user -> users.changeTrustRules(user.id(), Change.adding(List.of(rule))))
                .thenApply(user -> user.withWarnings(warnings));
    }

    /** Fails unless the user has exactly this rule, so that a misspelling does not look like a revocation. */
    public CompletionStage<UserStatus> removeTrust(UserName name, Trust trust) {
        TrustRule rule = validated(trust::toRule);
        return update(name, user -> {
            if (!user.trustRules().contains(rule)) {
                throw new FlareException(
                        Fault.NO_SUCH_CONFIGURATION,
                        "User '" + name + "' has no trust rule with this provider and these claims. List the rules with"
                                + " 'flare user trust list " + name + "'");
            }
            return users.changeTrustRules(user.id(), Change.removing(List.of(rule)));
        });
    }

    /** Returns an inline policy exactly as it was stored. */
    public CompletionStage<byte[]> policy(UserName name, PolicyName policy) {
        return user(name)
                .thenApply(user -> Optional.ofNullable(user.policies().get(policy))
                        .map(Document::bytes)
                        .orElseThrow(() -> new FlareException(
                                Fault.NO_SUCH_USER_POLICY, "User '" + name + "' has no policy '" + policy + "'")));
    }

    /** Stores an inline policy. If {@code json} is empty, stores a copy of the built-in policy named {@code policy}. */
    public CompletionStage<UserStatus> setPolicy(
            UserName name, PolicyName policy, byte[] json, Optional<SettingCondition> condition) {
        UserPolicies.Checked checked = UserPolicies.validate(policy, json);
        return update(name, user -> users.setPolicy(user.id(), policy, Optional.of(checked.document()), condition))
                .thenApply(user -> user.withWarnings(checked.warnings()));
    }

    public CompletionStage<UserStatus> removePolicy(
            UserName name, PolicyName policy, Optional<SettingCondition> condition) {
        return update(name, user -> users.setPolicy(user.id(), policy, Optional.empty(), condition));
    }

    CompletionStage<UserStatus> update(UserName name, Function<UserInfo, CompletionStage<Void>> change) {
        return user(name).thenCompose(change).thenCompose(done -> show(name));
    }

    CompletionStage<UserInfo> user(UserName name) {
        return users.find(name).thenApply(found -> found.orElseThrow(() -> noSuchUser(name)));
    }

    FlareException noSuchUser(UserName name) {
        return new FlareException(
                Fault.NO_SUCH_USER,
                isRootName(name)
                        ? "'" + name
                                + "' is the root account, which is defined by the server's settings and is not a user"
                        : "User '" + name + "' does not exist");
    }

    /** Returns true if the name means the root account, unless a user has that name. */
    boolean isRootName(UserName name) {
        return rootNames.contains(name.value());
    }

    CompletionStage<UserService.KeyHolder> keyOf(UserInfo user, String accessKey) {
        return users.findAccessKey(accessKey)
                .thenApply(found -> found.filter(holder -> holder.user().id().equals(user.id()))
                        .orElseThrow(() -> new FlareException(
                                Fault.NO_SUCH_ACCESS_KEY,
                                "User '" + user.name() + "' has no access key " + AccessKeyText.redact(accessKey))));
    }

    CompletionStage<Void> requirePolicy(PolicyName name) {
        return users.policies().findPolicy(name).thenAccept(found -> {
            if (found.isEmpty() && !name.isBuiltin()) {
                throw new FlareException(Fault.NO_SUCH_POLICY, "Policy '" + name + "' does not exist");
            }
        });
    }

    private UserStatus status(UserInfo user) {
        return UserStatus.of(user, clock.instant());
    }
}
