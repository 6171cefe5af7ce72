package flare.auth.iam;

import flare.auth.iam.UserService.TokenCutoffs;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.IdentityCommand;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.CanonicalId;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.SessionSecret;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stores the facts about revocations that the rows of users lack. Most records were written below
 * {@link FeatureLevel#REVOCATIONS}, when those rows had no revocation times. They are still read, because revoked tokens
 * would otherwise become valid, and they cannot be converted, because their keys are hashes.
 */
final class RevocationRecords {

    private static final String MILLIS = "millis";
    private static final String GENERATION = "generation";
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);

    private final IdentityStore store;
    private final CursorStore cursors;
    private final ReducingLogins reducingLogins;
    private final UpgradeTime upgradeTime;

    RevocationRecords(IdentityStore store, UpgradeTime upgradeTime) {
        this.store = store;
        this.cursors = new CursorStore(store);
        this.reducingLogins = new ReducingLogins(cursors);
        this.upgradeTime = upgradeTime;
    }

    /**
     * Below {@link FeatureLevel#SKEWED_REVOCATIONS}, records a cutoff that covers a provider's clock that is ahead, which the
     * cutoff in the user's row does not. Must complete before the revocation is submitted, so that no token is accepted between the two.
     */
    CompletionStage<Void> record(CanonicalId id, Command<?> revocation) {
        return store.featureLevel()
                .thenCompose(level -> level < FeatureLevel.SKEWED_REVOCATIONS
                        ? store.read(new Query.GetUser(id))
                                .thenCompose(found -> found.map(user -> record(user, revocation))
                                        .orElseGet(CompletableFuture::allOf))
                        : CompletableFuture.allOf());
    }

    private CompletionStage<Void> record(UserInfo user, Command<?> revocation) {
        boolean endsSessions = revocation instanceof IdentityCommand.SetSessionSecret;
        if (user.origin().isEmpty() && !endsSessions) {
            // A local user has no grants from tokens, and may be created again with the same id.
            return CompletableFuture.allOf();
        }
        String key = endsSessions || revocation instanceof Command.RemoveUser
                ? endedKey(account(user))
                : withdrawnKey(account(user));
        // The first write advances the log time, which may be old in an idle cluster.
        return raiseCutoff(key, user).thenCompose(saved -> raiseCutoff(key, user));
    }

    /**
     * Keeps a stored cutoff that is later than the new one, but at most by {@link #MAX_CLOCK_SKEW}. This tolerates ordinary
     * clock skew, and lets a repeated revocation correct a cutoff that is far in the future.
     */
    private CompletionStage<Void> raiseCutoff(String key, UserInfo user) {
        return store.read(new Query.GetTime())
                .thenCombine(cursors.read(key), (logTime, stored) -> {
                    Instant latestIssue = logTime.plusSeconds(ExternalIdentity.MAX_CLOCK_SKEW_SECONDS);
                    long millis = Math.max(latestIssue.toEpochMilli(), issuedInRow(user));
                    return Math.max(millis, Math.min(stored.number(MILLIS), millis + MAX_CLOCK_SKEW.toMillis()));
                })
                .thenCompose(cutoff -> cursors.save(key, new WorkerCursor("", Map.of(MILLIS, cutoff))));
    }

    private static String fingerprint(SessionSecret secret) {
        return UUID.nameUUIDFromBytes(secret.bytes()).toString();
    }

    CompletionStage<TokenCutoffs> findCutoffs(String provider, String subject, Optional<UserInfo> user) {
        String account = user.map(RevocationRecords::account).orElse(account(provider, subject));
        CompletionStage<Long> withdrawal = cursors.read(withdrawnKey(account))
                .thenCombine(
                        user.filter(found -> found.origin().isPresent())
                                .map(reducingLogins::findCutoff)
                                .orElse(CompletableFuture.completedFuture(0L)),
                        (byAdmin, byLogin) -> Math.max(byAdmin.number(MILLIS), byLogin));
        CompletionStage<WorkerCursor> end = cursors.read(endedKey(account));
        return upgradeTime
                .read()
                .thenCompose(upgrade -> end.thenCombine(withdrawal, (ended, withdrawnMillis) -> {
                    long recordedMillis = Math.max(
                            ended.number(MILLIS),
                            user.map(UserInfo::sessionsEndedMillis).orElse(0L));
                    long sessionMillis = Math.max(
                            recordedMillis,
                            user.map(found -> unrecordedCutoff(found, ended, upgrade))
                                    .orElse(upgrade.lastMillis()));
                    return new TokenCutoffs(
                            sessionMillis,
                            Math.max(sessionMillis, Math.max(upgrade.lastMillis(), withdrawnMillis)),
                            recordedMillis > 0);
                }));
    }

    CompletionStage<TokenCutoffs> findRemoval(String provider, String subject) {
        return store.read(new Query.GetRemovalTime(provider, subject))
                .thenCombine(
                        cursors.read(endedKey(account(provider, subject))),
                        (row, ended) -> Math.max(row, ended.number(MILLIS)))
                .thenApply(millis -> new TokenCutoffs(millis, millis, millis > 0));
    }

    /** Older versions only counted the ends of sessions, and kept no trace of a removed user. */
    private static long unrecordedCutoff(UserInfo user, WorkerCursor ended, UpgradeTime.Span upgrade) {
        long createdMillis = user.origin().isPresent() ? user.created().toEpochMilli() : 0;
        if (hasUnrecordedEnd(user, ended) || createdMillis > upgrade.lastMillis()) {
            return upgrade.lastMillis();
        }
        // An older node may have removed an earlier user of this person at any time before this one was created.
        return createdMillis > upgrade.firstMillis() ? createdMillis : 0;
    }

    private static boolean hasUnrecordedEnd(UserInfo user, WorkerCursor ended) {
        // Ignore the recorded generation if its request failed, or if it belongs to a removed user of the same account.
        boolean isApplied = ended.number(MILLIS) >= user.created().toEpochMilli()
                && user.sessionSecret().map(RevocationRecords::fingerprint).equals(Optional.of(ended.position()));
        long recordedGeneration = isApplied ? ended.number(GENERATION) : 0;
        return user.sessionsEndedMillis() == 0 && user.sessionGeneration() > recordedGeneration;
    }

    /** Returns true if the login asks for the name of another person's removed user. */
    CompletionStage<Boolean> isNameReserved(ExternalLogin login) {
        String account = account(login.identity().provider(), login.identity().subject());
        return cursors.read(nameKey(login.profile().name()))
                .thenApply(holder ->
                        !holder.position().isEmpty() && !holder.position().equals(account));
    }

    CompletionStage<Duration> raiseTokenLifetime(String provider, String subject, Duration observed) {
        String key = "lifetime/" + account(provider, subject);
        return cursors.read(key)
                .thenCompose(stored -> stored.number(MILLIS) >= observed.toMillis()
                        ? CompletableFuture.completedFuture(Duration.ofMillis(stored.number(MILLIS)))
                        : cursors.save(key, new WorkerCursor("", Map.of(MILLIS, observed.toMillis())))
                                .thenApply(saved -> observed));
    }

    private static long issuedInRow(UserInfo user) {
        return user.origin().map(ExternalIdentity::issuedMillis).orElse(0L);
    }

    private static String account(UserInfo user) {
        return user.origin()
                .map(origin -> account(origin.provider(), origin.subject()))
                .orElse(user.id().value());
    }

    private static String account(String provider, String subject) {
        return provider + "/" + subject;
    }

    private static String withdrawnKey(String account) {
        return "withdrawn/" + account;
    }

    private static String endedKey(String account) {
        return "ended/" + account;
    }

    private static String nameKey(UserName name) {
        return "name/" + name.value();
    }
}
