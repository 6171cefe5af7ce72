package flare.auth.iam;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StartupWrites;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Manages users and their access keys and policies. Reads are linearizable, so a key stops working as soon as its
 * removal has been acknowledged. Errors are reported as stages that fail with {@link flare.model.FlareException}. Any
 * change to a user that does not exist fails with NO_SUCH_USER.
 */
public final class UserService {

    private final IdentityStore store;
    private final UpgradeTime upgradeTime;
    private final RevocationRecords revocations;
    private final RootSessions rootSessions;
    private final AccountReader accounts;

    public UserService(Metadata metadata, Duration commitTimeout) {
        this(metadata, commitTimeout, InstantSource.system());
    }

    public UserService(Metadata metadata, Duration commitTimeout, InstantSource clock) {
        this.store = new IdentityStore(metadata, commitTimeout);
        this.upgradeTime = new UpgradeTime(store, clock);
        this.revocations = new RevocationRecords(store, upgradeTime);
        this.rootSessions = new RootSessions(new CursorStore(store));
        this.accounts = new AccountReader(store);
    }

    /** Records that a version that stored no revocation times may have run until now. */
    public void recordUpgrade(StartupWrites writes) {
        upgradeTime.record(writes);
    }

    /** Returns the owner of an access key, even if the key is disabled. */
    public CompletionStage<Optional<KeyHolder>> findAccessKey(String accessKey) {
        return accounts.findAccessKey(accessKey);
    }

    /** Returns a user as an unrestricted principal, even if the user is disabled. */
    public CompletionStage<Optional<Principal.User>> findPrincipal(CanonicalId id) {
        return accounts.findPrincipal(id);
    }

    /** Returns the user that was created for an account at an identity provider. */
    public CompletionStage<Optional<UserInfo>> findByOrigin(String provider, String subject) {
        return store.read(new Query.FindExternalUser(provider, subject));
    }

    public CompletionStage<Optional<UserInfo>> find(CanonicalId id) {
        return store.read(new Query.GetUser(id));
    }

    public CompletionStage<Optional<UserInfo>> find(UserName name) {
        return store.read(new Query.FindUser(name));
    }

    /** Returns the display names of these users. Users that do not exist are omitted. */
    public CompletionStage<Map<CanonicalId, String>> names(Set<CanonicalId> ids) {
        return ids.isEmpty() ? CompletableFuture.completedFuture(Map.of()) : store.read(new Query.GetDisplayNames(ids));
    }

    public CompletionStage<Set<UserName>> existing(Set<UserName> names) {
        return names.isEmpty()
                ? CompletableFuture.completedFuture(Set.of())
                : store.read(new Query.FindUserNames(names));
    }

    /** Lists users by name, starting after {@code after}, which may be empty. The limit must be at least 1. */
    public CompletionStage<Query.UserPage> list(String after, int limit) {
        return store.read(new Query.ListUsers(after, limit));
    }

    /** Visits the users page by page, so that the inline policies of all users are never held at once. */
    public CompletionStage<Void> forEach(int pageSize, Consumer<UserInfo> visitor) {
        return forEachAfter("", pageSize, visitor);
    }

    private CompletionStage<Void> forEachAfter(String after, int pageSize, Consumer<UserInfo> visitor) {
        return list(after, pageSize).thenCompose(page -> {
            page.users().forEach(visitor);
            return page.next()
                    .map(next -> forEachAfter(next, pageSize, visitor))
                    .orElseGet(CompletableFuture::allOf);
        });
    }

    /** Fails with USER_ALREADY_EXISTS (same id or name), ACCESS_KEY_ALREADY_EXISTS or LIMIT_EXCEEDED. */
    public CompletionStage<Void> create(UserProfile profile, Optional<AccessCredentials> key) {
        return submitCreation(profile, new Command.CreateUser(profile, key));
    }

    /** Removes a user with all keys and policies. The user's buckets and objects remain and keep their owner id. */
    public CompletionStage<Void> remove(CanonicalId user, Optional<SettingCondition> condition) {
        return find(user)
                .thenCompose(
                        found -> found.map(new BucketPrincipals(store)::bindTo).orElseGet(CompletableFuture::allOf))
                .thenCompose(bound -> revoke(user, new Command.RemoveUser(user), condition));
    }

    /** Enables or disables a user. All keys of a disabled user are rejected, and its sessions never work again. */
    public CompletionStage<Void> enable(CanonicalId user, boolean enabled) {
        return new Suspensions(store, this).setUser(user, enabled);
    }

    /** Adds an access key. Fails with ACCESS_KEY_ALREADY_EXISTS or LIMIT_EXCEEDED. */
    public CompletionStage<Void> addKey(CanonicalId user, AccessCredentials key) {
        return store.submit(new Command.AddUserKey(user, key));
    }

    /**
     * Adds an access key or replaces its secret, and marks the key as declared. Fails with LIMIT_EXCEEDED, or with
     * ACCESS_KEY_ALREADY_EXISTS if another user has the key.
     */
    public CompletionStage<Void> declareKey(CanonicalId user, AccessCredentials key) {
        return store.submit(new Command.DeclareUserKey(user, key));
    }

    /** Removes an access key. Fails with NO_SUCH_ACCESS_KEY. */
    public CompletionStage<Void> removeKey(CanonicalId user, String accessKey) {
        return store.submit(new Command.RemoveUserKey(user, accessKey));
    }

    /** Enables or disables an access key. Fails with NO_SUCH_ACCESS_KEY. */
    public CompletionStage<Void> enableKey(CanonicalId user, String accessKey, boolean enabled) {
        return new Suspensions(store, this).setKey(user, accessKey, enabled);
    }

    /**
     * Sets or removes a policy. Fails with LIMIT_EXCEEDED, or with NO_SUCH_USER_POLICY if the policy to remove does not
     * exist.
     */
    public CompletionStage<Void> setPolicy(CanonicalId user, PolicyName name, Optional<byte[]> document) {
        return setPolicy(user, name, document, Optional.empty());
    }

    public CompletionStage<Void> setPolicy(
            CanonicalId user, PolicyName name, Optional<byte[]> document, Optional<SettingCondition> condition) {
        return store.submit(
                Command.Conditional.of(condition, new Command.SetUserPolicy(user, name, document.map(Document::new))));
    }

    /** Works like {@link #create}, and also attaches {@link PolicyName#OWN_KEYS}. */
    public CompletionStage<Void> createWithDefaults(UserProfile profile, Optional<AccessCredentials> key) {
        return submitCreation(profile, new IdentityCommand.CreateUserWithDefaults(profile, key));
    }

    private CompletionStage<Void> submitCreation(UserProfile profile, Command<Command.Done> creation) {
        return new BucketPrincipals(store).release(profile.name()).thenCompose(done -> store.submit(creation));
    }

    /**
     * Creates or updates the user of an account at an identity provider, and returns the user. The login's policies and
     * groups replace those of the previous login, and those that an administrator attached remain. The result may be a
     * user who is disabled or has no permissions. Fails with LIMIT_EXCEEDED. For a new user, it also fails with
     * USER_ALREADY_EXISTS, or with ACCESS_DENIED if none of the policies and groups exist.
     */
    public CompletionStage<UserInfo> logInExternal(ExternalLogin login) {
        return findByOrigin(login.identity().provider(), login.identity().subject())
                .thenCompose(user ->
                        user.isPresent() ? CompletableFuture.completedFuture(false) : revocations.isNameReserved(login))
                .thenCompose(isReserved -> {
                    if (isReserved) {
                        throw new FlareException(
                                Fault.USER_ALREADY_EXISTS,
                                "The name " + login.profile().name() + " belonged to another user");
                    }
                    return submitLogin(login);
                });
    }

    /**
     * Creates or updates the user of a person from an LDAP directory. Fails with USER_ALREADY_EXISTS, LIMIT_EXCEEDED, or
     * PRECONDITION_FAILED if the user has another revision.
     *
     * @param revision 0 for a new user
     */
    public CompletionStage<Void> storeDirectoryUser(
            UserProfile profile, ExternalIdentity identity, Set<GroupName> groups, long revision) {
        ExternalLogin login = new ExternalLogin(profile, identity, Set.of(), groups, ExternalLogin.Source.BROWSER);
        IdentityCommand command = new IdentityCommand.StoreDirectoryUser(
                new IdentityCommand.LogInExternal(login, newSessionSecret()), revision);
        return revision == 0 ? submitCreation(profile, command) : store.submit(command);
    }

    private CompletionStage<UserInfo> submitLogin(ExternalLogin login) {
        return store.submit(new IdentityCommand.LogInExternal(login, newSessionSecret()))
                .thenCompose(done -> findByOrigin(
                        login.identity().provider(), login.identity().subject()))
                .thenApply(
                        found -> found.orElseThrow(() -> removed(login.profile().name())));
    }

    /**
     * Stores an access key with its options. Fails with ACCESS_KEY_ALREADY_EXISTS, LIMIT_EXCEEDED, or INVALID_ARGUMENT
     * if the user comes from an identity provider and the key does not expire.
     */
    public CompletionStage<Void> putKey(CanonicalId user, AccessCredentials key, KeyOptions options, KeyMode mode) {
        return store.submit(new IdentityCommand.PutKey(user, key, options, mode));
    }

    /** Adds and removes trust rules. Fails with LIMIT_EXCEEDED. */
    public CompletionStage<Void> changeTrustRules(CanonicalId user, Change<TrustRule> rules) {
        return store.submit(new IdentityCommand.ChangeTrustRules(user, rules));
    }

    /** Returns the user with a session secret. If the user has none, stores a random one first. */
    public CompletionStage<UserInfo> ensureSessionSecret(UserInfo user) {
        return user.sessionSecret().isPresent()
                ? CompletableFuture.completedFuture(user)
                : store.submit(new IdentityCommand.SetSessionSecret(user.id(), newSessionSecret(), false))
                        .thenCompose(done -> find(user.id()))
                        .thenApply(found -> found.filter(
                                        again -> again.sessionSecret().isPresent())
                                .orElseThrow(() -> removed(user.name())));
    }

    /** Ends all temporary credentials and console logins of a user. Access keys keep working. */
    public CompletionStage<Void> endSessions(CanonicalId user) {
        return revoke(user, new IdentityCommand.SetSessionSecret(user, newSessionSecret(), true));
    }

    /** Records and submits a revocation, so that no login with an earlier token can undo it. */
    CompletionStage<Void> revoke(CanonicalId id, Command<Command.Done> command) {
        return revoke(id, command, Optional.empty());
    }

    private CompletionStage<Void> revoke(
            CanonicalId id, Command<Command.Done> command, Optional<SettingCondition> condition) {
        return revocations
                .record(id, command)
                .thenCompose(recorded -> store.submit(Command.Conditional.of(condition, command)));
    }

    /** Returns the cutoffs that result from the removal of the subject's user. They are 0 if it never had one. */
    public CompletionStage<TokenCutoffs> findRemovalCutoffs(String provider, String subject) {
        return revocations.findRemoval(provider, subject);
    }

    /** Returns the cutoffs for a token that acts as {@code user}, which is empty before the subject's first login. */
    public CompletionStage<TokenCutoffs> findTokenCutoffs(String provider, String subject, Optional<UserInfo> user) {
        return revocations.findCutoffs(provider, subject, user);
    }

    /** Updates and returns the maximum lifetime seen among the subject's tokens that have no issue time. */
    public CompletionStage<Duration> raiseTokenLifetime(String provider, String subject, Duration observed) {
        return revocations.raiseTokenLifetime(provider, subject, observed);
    }

    public ImportRecords importRecords() {
        return new ImportRecords(new CursorStore(store));
    }

    public RootSessions rootSessions() {
        return rootSessions;
    }

    public RootKeys rootKeys() {
        return new RootKeys(this, new CursorStore(store));
    }

    public PolicyService policies() {
        return new PolicyService(store, this, Optional.empty());
    }

    private static SessionSecret newSessionSecret() {
        return SessionSecret.random(new SecureRandom());
    }

    private static FlareException removed(UserName name) {
        return new FlareException(Fault.NO_SUCH_USER, "User '" + name + "' has been removed");
    }

    /**
     * The issue times up to which a provider's tokens are restricted. A time of 0 restricts no token.
     *
     * @param sessionMillis a token that was issued at or before this time gets no session
     * @param grantMillis a token that was issued at or before this time adds no group or policy
     * @param isRevoked true if a revocation was recorded, and false if the cutoffs only stem from an upgrade
     */
    public record TokenCutoffs(long sessionMillis, long grantMillis, boolean isRevoked) {}

    /** An access key, and its owner as restricted by that key. */
    public record KeyHolder(UserKey key, Principal.User principal) {

        public UserInfo user() {
            return principal.info();
        }

        public Optional<Document> limit() {
            return principal.restrictions().keyLimit();
        }
    }
}
