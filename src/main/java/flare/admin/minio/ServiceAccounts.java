package flare.admin.minio;

import flare.admin.identity.IdentityAdministration;
import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.NewKey;
import flare.admin.json.user.NewUser;
import flare.auth.iam.Principal;
import flare.auth.iam.RootKeys;
import flare.auth.iam.UserService;
import flare.auth.iam.UserService.KeyHolder;
import flare.auth.policy.BuiltinPolicy;
import flare.config.MinioBehavior;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Origin;
import flare.model.user.AccessKeyText;
import flare.model.user.DirectoryAccount;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * MinIO's service accounts, which are the access keys of a user other than the one with the user's name. Root has only
 * one key in Flare, so root's service accounts belong to the user {@code root-keys}. A caller who is not an
 * administrator can reach only their own keys.
 */
final class ServiceAccounts {

    static final UserName ROOT_KEYS = RootKeys.USER;

    /** The service accounts of one user. {@code parent} is the user's name in this API. */
    record OfUser(String parent, List<UserKey> keys) {}

    private final UserService users;
    private final IdentityAdministration identity;
    private final Directory directory;
    private final LdapPeople people;
    private final MinioBehavior minio;

    ServiceAccounts(
            UserService users,
            IdentityAdministration identity,
            Directory directory,
            LdapPeople people,
            MinioBehavior minio) {
        this.people = people;
        this.minio = minio;
        this.users = users;
        this.identity = identity;
        this.directory = directory;
    }

    /**
     * Returns the user that gets a new key. Only a request by an administrator reaches the LDAP directory.
     *
     * @param parent the name of a user, the login name or DN of a person, or empty for the caller
     */
    CompletionStage<UserName> findNewOwner(AdminRequest request, Optional<String> parent, boolean forPerson) {
        if (forPerson && parent.isEmpty() && caller(request).isEmpty()) {
            throw new FlareException(
                    Fault.NO_SUCH_USER, "You are not a user of the LDAP directory. Name the person who gets the key");
        }
        return isOtherPerson(request, parent, forPerson)
                .thenCompose(isOther -> isOther
                        ? people.admit(parent.orElseThrow()).thenApply(UserInfo::name)
                        : CompletableFuture.completedFuture(owner(request, parent)));
    }

    private CompletionStage<Boolean> isOtherPerson(AdminRequest request, Optional<String> parent, boolean onlyPeople) {
        if (parent.isEmpty() || !request.administrator()) {
            return CompletableFuture.completedFuture(false);
        }
        return onlyPeople ? CompletableFuture.completedFuture(true) : people.isInDirectory(parent.get(), false);
    }

    /** Returns the caller, if that is a person from the LDAP directory. */
    private Optional<UserInfo> caller(AdminRequest request) {
        return request.caller() instanceof Principal.User user && people.isConfigured()
                ? Optional.of(user.info()).filter(UserInfo::isFromDirectory)
                : Optional.empty();
    }

    CompletionStage<IssuedKey> add(AdminRequest request, UserName owner, NewKey key) {
        if (owner.value().equals(key.accessKey())) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "The access key of a service account must differ from its user's name");
        }
        if (!request.administrator()) {
            Origin origin = request.head().origin();
            return minio.has(MinioBehavior.Rule.FREE_KEY_NAMES)
                    ? identity.ownKeys().addWithAnyName(request.caller(), origin, key)
                    : identity.ownKeys().add(request.caller(), origin, key);
        }
        CompletionStage<?> ready = owner.equals(ROOT_KEYS)
                ? createRootKeys().thenCompose(created -> users.rootKeys().bindTo(directory.rootName()))
                : CompletableFuture.completedFuture(null);
        return ready.thenCompose(done -> identity.keys().add(owner, key));
    }

    /** Leaves the user unchanged once it has keys or policies, because an operator may have restricted it. */
    private CompletionStage<?> createRootKeys() {
        return identity.users()
                .add(ROOT_KEYS, new NewUser(null, RootKeys.DISPLAY_NAME, null, null, null, true))
                .handle((created, failure) -> failure)
                .thenCompose(failure -> failure == null || isAlreadyCreated(failure)
                        ? directory.user(ROOT_KEYS.value())
                        : CompletableFuture.<UserInfo>failedFuture(failure))
                .thenCompose(user -> user.keys().isEmpty() && !user.hasPermissions()
                        ? identity.users().attach(ROOT_KEYS, new PolicyName(BuiltinPolicy.READWRITE.label()))
                        : CompletableFuture.completedFuture(null));
    }

    private static boolean isAlreadyCreated(Throwable failure) {
        return FlareException.hasFault(failure, Fault.USER_ALREADY_EXISTS);
    }

    /** Fails in the same way for a missing key as for one that the caller may not see. */
    CompletionStage<KeyHolder> find(AdminRequest request, String accessKey) {
        return users.findAccessKey(accessKey)
                .thenApply(found -> found.filter(holder -> isServiceAccount(holder.user(), holder.key()))
                        .filter(holder -> mayManage(request, holder.user().name()))
                        .orElseThrow(() -> new FlareException(
                                Fault.NO_SUCH_ACCESS_KEY,
                                "Service account " + AccessKeyText.redact(accessKey) + " does not exist")));
    }

    CompletionStage<?> replace(KeyHolder holder, NewKey key) {
        return identity.keys().replace(holder.user().name(), key);
    }

    CompletionStage<?> enable(KeyHolder holder, boolean enabled) {
        return users.enableKey(holder.user().id(), holder.key().accessKey(), enabled);
    }

    CompletionStage<?> remove(KeyHolder holder) {
        return users.removeKey(holder.user().id(), holder.key().accessKey());
    }

    /** Returns an empty list if the user does not exist. */
    CompletionStage<List<OfUser>> of(AdminRequest request, Optional<String> parent, boolean onlyPeople) {
        return isOtherPerson(request, parent, onlyPeople).thenCompose(isOther -> {
            if (isOther) {
                return people.findUsers(parent.orElseThrow())
                        .thenApply(found -> found.stream().map(this::of).toList());
            }
            UserName owner = owner(request, parent);
            List<OfUser> missing = owner.equals(ROOT_KEYS) && !onlyPeople
                    ? List.of(new OfUser(directory.rootName(), List.of()))
                    : List.of();
            return users.find(owner)
                    .thenApply(found -> of(found, onlyPeople).map(List::of).orElse(missing));
        });
    }

    private Optional<OfUser> of(Optional<UserInfo> found, boolean onlyPeople) {
        return found.filter(user -> !onlyPeople || user.isFromDirectory()).map(this::of);
    }

    CompletionStage<List<OfUser>> ofAllUsers(AdminRequest request, boolean onlyPeople) {
        if (!request.administrator()) {
            // mc lists the caller's own keys instead if it gets exactly this message.
            throw new FlareException(Fault.ACCESS_DENIED, "Access Denied.");
        }
        return directory
                .mapAllUsers(user -> of(Optional.of(user), onlyPeople))
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    private OfUser of(UserInfo user) {
        return new OfUser(
                parentOf(user),
                user.keys().values().stream()
                        .filter(key -> isServiceAccount(user, key))
                        .toList());
    }

    String parentOf(UserInfo user) {
        return user.name().equals(ROOT_KEYS)
                ? directory.rootName()
                : user.directoryAccount()
                        .map(DirectoryAccount::dn)
                        .orElse(user.name().value());
    }

    private UserName owner(AdminRequest request, Optional<String> parent) {
        UserName owner = parent.filter(name -> request.administrator()
                        || caller(request)
                                .filter(user -> LdapPeople.isNamed(user, name))
                                .isEmpty())
                .map(name -> name.equals(directory.rootName()) ? ROOT_KEYS : directory.userName(name))
                .or(request::callerName)
                .orElse(ROOT_KEYS);
        if (!mayManage(request, owner)) {
            throw new FlareException(
                    Fault.ACCESS_DENIED,
                    "Access denied: managing the keys of other users requires the flare:Administer permission");
        }
        return owner;
    }

    private static boolean mayManage(AdminRequest request, UserName owner) {
        return request.administrator() || request.callerName().equals(Optional.of(owner));
    }

    private static boolean isServiceAccount(UserInfo user, UserKey key) {
        return user.isFromDirectory() || !key.accessKey().equals(user.name().value());
    }
}
