package flare.admin.minio;

import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.admin.identity.UserAdministration;
import flare.admin.json.user.NewUser;
import flare.auth.iam.UserService;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.AccessCredentials;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The calls of {@code mc admin user}. A MinIO user is a Flare user with an access key that equals the user's name. */
final class UserCalls {

    private static final String NAME = "accessKey";

    private final UserService users;
    private final UserAdministration administration;
    private final Directory directory;

    UserCalls(UserService users, UserAdministration administration, Directory directory) {
        this.users = users;
        this.administration = administration;
        this.directory = directory;
    }

    /** Creates the user, or sets the secret key of an existing one. A disabled user stays disabled, because setup scripts repeat this call. */
    CompletionStage<HttpResponse> add(AdminRequest request) {
        UserName name = directory.userName(request.requireParameter(NAME));
        return request.decryptFields()
                .thenCompose(fields -> {
                    String secret = fields.requireText("secretKey");
                    boolean enabled =
                            fields.text("status").map(UserCalls::isEnabled).orElse(true);
                    if (!enabled) {
                        requireOtherUser(request, name, "disable");
                    }
                    return setSecret(name, secret)
                            .thenCompose(
                                    done -> enabled ? administration.show(name) : administration.enable(name, false));
                })
                .thenApply(done -> AdminResponses.OK);
    }

    private CompletionStage<?> setSecret(UserName name, String secret) {
        AccessCredentials credentials = FlareException.validated(() -> new AccessCredentials(name.value(), secret));
        return users.find(name)
                .thenCompose(found -> found.isPresent()
                        ? replaceSecret(found.get(), credentials)
                        : administration
                                .add(name, new NewUser(null, null, null, name.value(), secret, false))
                                .thenAccept(issued -> {}));
    }

    /** Keeps the name, expiry and limit of the key. */
    private CompletionStage<Void> replaceSecret(UserInfo user, AccessCredentials credentials) {
        if (user.isFromDirectory()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "User '" + user.name()
                            + "' is a person from the LDAP directory. Choose another name, or give that person a key with `mc idp ldap accesskey create`");
        }
        return users.findAccessKey(credentials.accessKey()).thenCompose(found -> {
            if (found.filter(holder -> holder.user().id().equals(user.id())
                            && holder.key().credentials().equals(credentials))
                    .isPresent()) {
                return CompletableFuture.completedFuture(null);
            }
            KeyOptions options = found.map(holder ->
                            new KeyOptions(holder.key().name(), holder.key().expires(), holder.limit()))
                    .orElse(KeyOptions.NONE);
            return users.putKey(user.id(), credentials, options, KeyMode.REPLACE);
        });
    }

    CompletionStage<HttpResponse> remove(AdminRequest request) {
        UserName name = directory.userName(request.requireParameter(NAME));
        requireOtherUser(request, name, "remove");
        return administration.remove(name, Optional.empty()).thenApply(done -> AdminResponses.OK);
    }

    CompletionStage<HttpResponse> setStatus(AdminRequest request) {
        UserName name = directory.userName(request.requireParameter(NAME));
        requireOtherUser(request, name, "change the status of");
        return administration
                .enable(name, isEnabled(request.requireParameter("status")))
                .thenApply(done -> AdminResponses.OK);
    }

    CompletionStage<HttpResponse> info(AdminRequest request) {
        return directory.user(request.requireParameter(NAME)).thenApply(user -> AdminResponses.json(describe(user)));
    }

    CompletionStage<HttpResponse> list(AdminRequest request) {
        return directory
                .mapAllUsers(user -> Map.entry(user.name().value(), describe(user)))
                .thenCompose(all -> {
                    ObjectNode byName = AdminResponses.object();
                    all.forEach(user -> byName.set(user.getKey(), user.getValue()));
                    return request.respondEncrypted(byName);
                });
    }

    private static ObjectNode describe(UserInfo user) {
        return AdminResponses.object()
                .put("policyName", String.join(",", MinioPolicies.minioNames(user)))
                .put("status", user.isActive() ? "enabled" : "disabled")
                .put("updatedAt", user.created().toString())
                .set("memberOf", AdminResponses.strings(user.groups()));
    }

    /** Parses the status of a user, a group or a service account. */
    static boolean isEnabled(String status) {
        return switch (status) {
            case "enabled", "on" -> true;
            case "disabled", "off" -> false;
            default -> throw new FlareException(Fault.INVALID_ARGUMENT, "The status must be enabled or disabled");
        };
    }

    private static void requireOtherUser(AdminRequest request, UserName name, String action) {
        if (request.callerName().filter(name::equals).isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "You cannot " + action + " your own user '" + name + "'. Use another administrator's credentials");
        }
    }
}
