package flare.auth.iam;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.model.CanonicalId;
import flare.model.user.UserKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Disables and enables users and access keys. Enabling never revives a session or console login. They are ended just
 * before the enabling, which also covers what an earlier version has disabled.
 */
record Suspensions(IdentityStore store, UserService users) {

    CompletionStage<Void> setUser(CanonicalId id, boolean enabled) {
        Command.EnableUser command = new Command.EnableUser(id, enabled);
        return users.find(id).thenCompose(found -> {
            if (found.isEmpty()) {
                return store.submit(command);
            }
            if (!enabled) {
                return disable("user " + found.get().name(), command);
            }
            return found.get().enabled() ? CompletableFuture.allOf() : enable(id, true, command);
        });
    }

    /** Below {@link FeatureLevel#RENEWED_KEYS}, the sessions of one key cannot be ended, so all of the user's are. */
    CompletionStage<Void> setKey(CanonicalId id, String accessKey, boolean enabled) {
        Command.EnableUserKey command = new Command.EnableUserKey(id, accessKey, enabled);
        if (!enabled) {
            return disable("key " + accessKey, command);
        }
        return users.find(id).thenCompose(found -> {
            Optional<UserKey> key = found.flatMap(user -> user.key(accessKey));
            if (key.isEmpty()) {
                return store.submit(command);
            }
            return key.get().enabled()
                    ? CompletableFuture.allOf()
                    : store.featureLevel().thenCompose(level -> enable(id, level < FeatureLevel.RENEWED_KEYS, command));
        });
    }

    private CompletionStage<Void> disable(String subject, Command<Command.Done> command) {
        return users.importRecords().clearDisabled(subject).thenCompose(cleared -> store.submit(command));
    }

    private CompletionStage<Void> enable(CanonicalId id, boolean endsSessions, Command<Command.Done> command) {
        return (endsSessions ? users.endSessions(id) : CompletableFuture.allOf())
                .thenCompose(ended -> store.submit(command));
    }
}
