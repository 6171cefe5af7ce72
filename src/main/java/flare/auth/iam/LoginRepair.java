package flare.auth.iam;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.IdentityCommand;
import flare.metadata.Query;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.ProviderGrants;
import flare.model.user.UserInfo;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Repeats an administrator's revocation that a login with an earlier token has undone. Below {@link FeatureLevel#REVOCATIONS}, the state
 * machine applies every login. A revocation is recorded before it is submitted, and a login reads the records after its
 * own write, so a login that commits after a revocation always finds it.
 */
record LoginRepair(IdentityStore store, RevocationRecords revocations) {

    /**
     * Submits a login, repeats any revocation that it has undone, and returns the resulting user. Fails with
     * PRECONDITION_FAILED if the user was removed after the token was issued.
     *
     * @param write submits the login, and then reads the user
     */
    CompletionStage<UserInfo> around(ExternalLogin login, Supplier<CompletionStage<UserInfo>> write) {
        if (!login.source().mayBeOutdated()) {
            return write.get();
        }
        return revocations
                .areNeeded()
                .thenCompose(needed -> needed
                        ? write.get()
                                .thenCompose(user -> repeatRemoval(login, user))
                                .thenCompose(user -> repeatWithdrawals(login, user))
                        : write.get());
    }

    private CompletionStage<UserInfo> repeatRemoval(ExternalLogin login, UserInfo user) {
        if (!user.id().equals(login.profile().id())) {
            return CompletableFuture.completedFuture(user);
        }
        ExternalIdentity stored = user.origin().orElseThrow();
        return revocations.findRemoval(stored.provider(), stored.subject()).thenCompose(removal -> {
            if (!removal.isRevoked() || stored.issuedMillis() > removal.sessionMillis()) {
                return CompletableFuture.completedFuture(user);
            }
            return submitAndRead(new Command.RemoveUser(user.id()), user.id());
        });
    }

    /** Removes restored grants. Skipped logins also call this, because an earlier attempt may have committed after its timeout. */
    CompletionStage<UserInfo> repeatWithdrawals(ExternalLogin login, UserInfo user) {
        return revocations.findWithdrawnGrants(login, user).thenCompose(restored -> {
            if (restored.equals(ProviderGrants.NONE)) {
                return CompletableFuture.completedFuture(user);
            }
            return submitAndRead(
                    new IdentityCommand.ChangeUser(
                            user.id(), Change.removing(restored.policies()), Change.removing(restored.groups())),
                    user.id());
        });
    }

    private CompletionStage<UserInfo> submitAndRead(Command<Command.Done> command, CanonicalId id) {
        return store.submit(command)
                .exceptionallyCompose(failure -> FlareException.unwrap(failure) instanceof FlareException known
                                && known.fault() == Fault.NO_SUCH_USER
                        ? CompletableFuture.allOf()
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(done -> store.read(new Query.GetUser(id)))
                .thenApply(found -> found.orElseThrow(
                        () -> new FlareException(Fault.PRECONDITION_FAILED, "The user was removed during the login")));
    }
}
