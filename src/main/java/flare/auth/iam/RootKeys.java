package flare.auth.iam;

import flare.metadata.WorkerCursor;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service accounts of root, which are the keys of an ordinary user. As in MinIO, they stop working when root gets
 * another name, because whoever held the old credentials may have created them.
 */
public final class RootKeys {

    public static final UserName USER = new UserName("root-keys");

    /** Also identifies the user that an import has created under another name. */
    public static final String DISPLAY_NAME = "Service accounts of root";

    private static final Logger LOG = LoggerFactory.getLogger(RootKeys.class);
    private static final String RECORD = "root-name";
    private static final int PAGE_SIZE = 1_000;

    private final UserService users;
    private final CursorStore cursors;

    RootKeys(UserService users, CursorStore cursors) {
        this.users = users;
        this.cursors = cursors;
    }

    /**
     * Disables the keys if they were created under another name of root, and records this name. Call it at each start, and
     * before adding such a key. It reads the keys before the record, so it never disables a key of this name.
     */
    public CompletionStage<Void> bindTo(String rootName) {
        List<UserInfo> holders = new ArrayList<>();
        return users.forEach(PAGE_SIZE, user -> {
                    if (isHolder(user)) {
                        holders.add(user);
                    }
                })
                .thenCompose(done -> holders.isEmpty()
                        ? CompletableFuture.allOf()
                        : cursors.read(RECORD).thenCompose(recorded -> rebind(holders, recorded.position(), rootName)));
    }

    private CompletionStage<Void> rebind(List<UserInfo> holders, String recordedName, String rootName) {
        if (recordedName.equals(rootName)) {
            return CompletableFuture.allOf();
        }
        CompletionStage<Void> disabled = CompletableFuture.allOf();
        for (UserInfo user : holders) {
            for (UserKey key : user.keys().values()) {
                if (key.enabled() && !recordedName.isEmpty()) {
                    disabled = disabled.thenCompose(done -> disable(user, key.accessKey()));
                }
            }
        }
        return disabled.thenCompose(done -> cursors.save(RECORD, new WorkerCursor(rootName, Map.of())));
    }

    private CompletionStage<Void> disable(UserInfo user, String accessKey) {
        return users.enableKey(user.id(), accessKey, false)
                .thenRun(() -> LOG.warn(
                        "Disabled the service account {}, because root's name has changed. If you still trust it, run 'flare user key enable {} {}'",
                        accessKey,
                        user.name(),
                        accessKey));
    }

    private static boolean isHolder(UserInfo user) {
        return user.origin().isEmpty()
                && (user.name().equals(USER) || user.profile().displayName().equals(Optional.of(DISPLAY_NAME)));
    }
}
