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
import java.util.function.Function;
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
        if (login.source() == ExternalLogin.Source.BROWSER) {
            // The provider has just confirmed these grants, even if its clock shows a time before their withdrawal.
            return write.get()
                    .thenCompose(user -> revocations.confirmGrants(user).thenApply(done -> user));
        }
        if (!login.source().mayBeOutdated()) {
            return write.get();
        }
        return revocations
                .areNeeded()
                .thenCompose(
                        needed -> needed ? write.get().thenCompose(user -> repeatRemoval(login, user)) : write.get())
                .thenCompose(user -> repeatWithdrawals(login.identity().issuedMillis(), user));
    }

    /**
     * Submits an administrator's change, and records the grants that it withdraws. If the change also adds grants, that
     * record must follow the commit: after a failure, a login would otherwise remove a Deny without adding its replacement.
     */
    CompletionStage<Void> changeUser(IdentityCommand.ChangeUser change) {
        CanonicalId id = change.user();
        ProviderGrants removed =
                new ProviderGrants(change.policies().remove(), change.groups().remove());
        if (removed.equals(ProviderGrants.NONE)) {
            return store.submit(change);
        }
        boolean onlyRemoves =
                change.policies().add().isEmpty() && change.groups().add().isEmpty();
        Function<UserInfo, CompletionStage<?>> recordGrants = user -> revocations.recordWithdrawnGrants(user, removed);
        return revocations.areNeeded().thenCompose(needed -> {
            if (needed && onlyRemoves) {
                return ifExternal(id, recordGrants).thenCompose(recorded -> store.submit(change));
            }
            CompletionStage<Void> committed = revocations
                    .record(id, RevocationRecords.Kind.WITHDRAWAL)
                    .thenCompose(recorded -> store.submit(change));
            if (!needed) {
                return committed;
            }
            return committed
                    .thenCompose(done -> ifExternal(id, recordGrants))
                    // A login that committed in between has not seen the record.
                    .thenCompose(recorded -> ifExternal(
                            id,
                            user -> revocations
                                    .findLastLogin(user)
                                    .thenCompose(last -> repeatWithdrawals(last, user))));
        });
    }

    /** Runs the step if the user exists and belongs to an identity provider. */
    private CompletionStage<Void> ifExternal(CanonicalId id, Function<UserInfo, CompletionStage<?>> step) {
        return store.read(new Query.GetUser(id))
                .thenCompose(found -> found.filter(user -> user.origin().isPresent())
                        .map(user -> step.apply(user).thenRun(() -> {}))
                        .orElseGet(CompletableFuture::allOf));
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

    /**
     * Removes restored grants. Every token login calls this, at any feature level, because an earlier login may have
     * committed after its timeout.
     *
     * @param issuedMillis the issue time of the newest known token, or 0
     */
    CompletionStage<UserInfo> repeatWithdrawals(long issuedMillis, UserInfo user) {
        return revocations.findWithdrawnGrants(issuedMillis, user).thenCompose(restored -> {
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
