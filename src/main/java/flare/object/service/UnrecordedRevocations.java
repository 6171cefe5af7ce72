package flare.object.service;

import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.UserInfo;
import flare.object.common.Failures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reports the revocations that a provider's earlier token could undo. Below {@link FeatureLevel#REVOCATIONS}, their time
 * cannot be stored, and nodes with an older version would ignore it.
 */
final class UnrecordedRevocations {

    private final Metadata metadata;

    UnrecordedRevocations(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns the user if the cluster cannot record revocations yet. Call this first, because the level may rise. */
    CompletionStage<Optional<UserInfo>> findAffected(CanonicalId id) {
        return Failures.converting(metadata.read(new Query.GetCluster())
                .thenCompose(cluster -> cluster.map(ClusterState::featureLevel).orElse(1) < FeatureLevel.REVOCATIONS
                        ? metadata.read(new Query.GetUser(id))
                        : CompletableFuture.completedFuture(Optional.empty())));
    }

    /** Makes the change in any case, and then fails with CONFLICT if a token can undo it. */
    CompletionStage<Void> applyAndReport(
            CanonicalId id, Predicate<UserInfo> acceptsTokens, Supplier<CompletionStage<Void>> change) {
        return findAffected(id)
                .thenCompose(found -> change.get()
                        .thenRun(() -> found.filter(UserInfo::enabled)
                                .filter(acceptsTokens)
                                .ifPresent(user -> {
                                    throw new FlareException(
                                            Fault.CONFLICT,
                                            "The change was made, but below feature level " + FeatureLevel.REVOCATIONS
                                                    + " an earlier token of the identity provider can restore the access. Run 'flare user disable "
                                                    + user.name()
                                                    + "', or raise the level and run 'flare user end-sessions "
                                                    + user.name()
                                                    + "'. " + FeatureLevel.HOW_TO_RAISE);
                                })));
    }

    static FlareException notRemoved(UserInfo user) {
        return new FlareException(
                Fault.CONFLICT,
                "User " + user.name() + " was disabled instead of removed, because below feature level "
                        + FeatureLevel.REVOCATIONS + " an earlier token of the identity provider could create it again."
                        + " Remove the user at that level. " + FeatureLevel.HOW_TO_RAISE);
    }
}
