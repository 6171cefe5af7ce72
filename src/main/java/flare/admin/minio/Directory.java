package flare.admin.minio;

import flare.auth.iam.UserService;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Looks up users and groups by the names in a request. */
final class Directory {

    static final int PAGE_SIZE = 1_000;

    private final UserService users;
    private final String rootAccessKey;

    Directory(UserService users, String rootAccessKey) {
        this.users = users;
        this.rootAccessKey = rootAccessKey;
    }

    /** Returns the name of root in this API, where a user's name is also an access key. */
    String rootName() {
        return rootAccessKey;
    }

    UserName userName(String name) {
        if (name.equals(rootAccessKey)) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "'" + name + "' is the root account, which is defined by the server's settings. Name another user");
        }
        return FlareException.validated(() -> new UserName(name));
    }

    static GroupName groupName(String name) {
        return FlareException.validated(() -> new GroupName(name));
    }

    CompletionStage<UserInfo> user(String name) {
        return users.find(userName(name))
                .thenApply(found -> found.orElseThrow(
                        () -> new FlareException(Fault.NO_SUCH_USER, "User '" + name + "' does not exist")));
    }

    /** Returns true if the name means root, a group or a user of Flare, rather than an entry of the LDAP directory. */
    CompletionStage<Boolean> isLocal(String name, boolean isGroup) {
        if (isGroup) {
            return users.policies()
                    .listGroups()
                    .thenApply(all ->
                            all.stream().anyMatch(group -> group.name().value().equals(name)));
        }
        // The user of a person has another name than the person if the login name was taken.
        return name.equals(rootAccessKey) || !UserName.isValid(name)
                ? CompletableFuture.completedFuture(name.equals(rootAccessKey))
                : users.find(new UserName(name))
                        .thenApply(found -> found.filter(
                                        user -> !user.isFromDirectory() || !LdapPeople.isNamed(user, name))
                                .isPresent());
    }

    CompletionStage<GroupInfo> group(String name) {
        return users.policies()
                .findGroup(groupName(name))
                .thenApply(found -> found.orElseThrow(
                        () -> new FlareException(Fault.NO_SUCH_GROUP, "Group '" + name + "' does not exist")));
    }

    /** Converts each user as its page arrives, so that the inline policies of all users are never held at once. */
    <T> CompletionStage<List<T>> mapAllUsers(Function<UserInfo, T> convert) {
        List<T> found = new ArrayList<>();
        return users.forEach(PAGE_SIZE, user -> found.add(convert.apply(user))).thenApply(done -> found);
    }
}
