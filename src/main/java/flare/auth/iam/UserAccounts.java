package flare.auth.iam;

import flare.auth.iam.UserService.KeyHolder;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Looks up root's credentials in the settings and users' credentials in the metadata. Root can therefore authenticate
 * even if the metadata is unavailable.
 */
public final class UserAccounts implements Accounts {

    private final RootAccount root;
    private final UserService users;
    private final InstantSource clock;
    private final SessionAccounts sessions;

    public UserAccounts(RootAccount root, UserService users, InstantSource clock) {
        this.root = root;
        this.users = users;
        this.clock = clock;
        this.sessions = new SessionAccounts(users, clock);
    }

    @Override
    public CompletionStage<Optional<Account>> find(AccessKeyId accessKey) {
        return accessKey.equals(root.accessKey())
                ? root.find(accessKey)
                : users.findAccessKey(accessKey.text()).thenApply(found -> found.map(this::account));
    }

    @Override
    public CompletionStage<Account> findTemporary(AccessKeyId accessKey, String sessionToken) {
        return sessions.find(accessKey, sessionToken, this);
    }

    private Account account(KeyHolder holder) {
        return new Account(
                holder.principal(), SecretKey.of(holder.key().credentials().secret()), disabledReason(holder));
    }

    private Optional<String> disabledReason(KeyHolder holder) {
        if (!holder.user().isActive()) {
            return holder.user().disabledReason();
        }
        if (holder.key().isExpiredAt(clock.instant())) {
            return Optional.of("Access key " + holder.key().accessKey() + " expired at "
                    + holder.key().expires().orElseThrow());
        }
        return holder.key().enabled()
                ? Optional.empty()
                : Optional.of("Access key " + holder.key().accessKey() + " is disabled");
    }
}
