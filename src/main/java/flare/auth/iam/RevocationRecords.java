package flare.auth.iam;

import flare.auth.iam.UserService.TokenCutoffs;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StartupWrites;
import flare.metadata.WorkerCursor;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the facts about revocations that the rows of users lack. Below {@link FeatureLevel#REVOCATIONS}, those rows have
 * no revocation times. The records are cursors of workers that do not exist, which older versions store and ignore.
 */
final class RevocationRecords {

    enum Kind {
        WITHDRAWAL,
        END_OF_SESSIONS,
        REMOVAL
    }

    /** The first and the last recorded time of the upgrade, or 0 if there was none. */
    private record Upgrade(long firstMillis, long lastMillis) {}

    private static final Logger LOG = LoggerFactory.getLogger(RevocationRecords.class);
    private static final int SAVE_ATTEMPTS = 10;
    private static final Duration SAVE_BACKOFF = Duration.ofMillis(200);
    private static final String UPGRADE = "upgrade";
    private static final String MILLIS = "millis";
    private static final String FIRST_MILLIS = "first-millis";
    private static final String GENERATION = "generation";

    private final Metadata metadata;
    private final Duration commitTimeout;
    private final InstantSource clock;
    private final AtomicBoolean upgradeConfirmed = new AtomicBoolean();
    private volatile long ownUpgradeMillis;

    RevocationRecords(Metadata metadata, Duration commitTimeout, InstantSource clock) {
        this.metadata = metadata;
        this.commitTimeout = commitTimeout;
        this.clock = clock;
    }

    void recordUpgrade(StartupWrites writes) {
        ownUpgradeMillis = clock.millis();
        writes.submit("record the time of the upgrade", this::saveUpgrade);
    }

    CompletionStage<Void> recordUpgradeNow() {
        ownUpgradeMillis = Math.max(ownUpgradeMillis, clock.millis());
        return saveUpgrade();
    }

    void confirmUpgrade(StartupWrites writes) {
        if (ownUpgradeMillis > 0 && upgradeConfirmed.compareAndSet(false, true)) {
            writes.submit("confirm the time of the upgrade", this::saveUpgrade);
        }
    }

    /** Must complete before the revocation is submitted, so that no token is accepted between the two. */
    CompletionStage<Void> record(CanonicalId id, Kind kind) {
        return IdentityStore.converting(metadata.read(new Query.GetCluster())
                .thenCompose(cluster -> cluster.map(ClusterState::featureLevel).orElse(1) < FeatureLevel.REVOCATIONS
                        ? metadata.read(new Query.GetUser(id))
                        : CompletableFuture.completedFuture(Optional.<UserInfo>empty()))
                .thenCompose(found -> found.map(user -> record(user, kind)).orElseGet(RevocationRecords::done)));
    }

    private CompletionStage<Void> record(UserInfo user, Kind kind) {
        if (user.origin().isEmpty() && kind != Kind.END_OF_SESSIONS) {
            return done();
        }
        // The provider's clock may be ahead.
        long millis = Math.max(
                clock.millis(),
                user.origin().map(ExternalIdentity::issuedMillis).orElse(0L));
        WorkerCursor time = new WorkerCursor("", Map.of(MILLIS, millis));
        String account = account(user);
        return switch (kind) {
            case WITHDRAWAL -> save(withdrawnKey(account), time);
            case END_OF_SESSIONS ->
                save(
                        endedKey(account),
                        new WorkerCursor("", Map.of(MILLIS, millis, GENERATION, user.sessionGeneration() + 1)));
            case REMOVAL ->
                save(endedKey(account), time)
                        .thenCompose(saved -> save(nameKey(user.name()), new WorkerCursor(account, Map.of())));
        };
    }

    CompletionStage<TokenCutoffs> findCutoffs(String provider, String subject, Optional<UserInfo> user) {
        String account = user.map(RevocationRecords::account).orElse(account(provider, subject));
        CompletionStage<WorkerCursor> withdrawal = read(withdrawnKey(account));
        CompletionStage<WorkerCursor> end = read(endedKey(account));
        return readUpgrade()
                .thenCompose(upgrade -> end.thenCombine(withdrawal, (ended, withdrawn) -> {
                    long recordedMillis = Math.max(
                            ended.number(MILLIS),
                            user.map(UserInfo::sessionsEndedMillis).orElse(0L));
                    long sessionMillis = Math.max(
                            recordedMillis,
                            user.map(found -> unrecordedCutoff(found, ended, upgrade))
                                    .orElse(upgrade.lastMillis()));
                    return new TokenCutoffs(
                            sessionMillis,
                            Math.max(sessionMillis, Math.max(upgrade.lastMillis(), withdrawn.number(MILLIS))),
                            recordedMillis > 0);
                }));
    }

    CompletionStage<TokenCutoffs> findRemoval(String provider, String subject) {
        return IdentityStore.converting(metadata.read(new Query.GetRemovalTime(provider, subject)))
                .thenCombine(
                        read(endedKey(account(provider, subject))), (row, ended) -> Math.max(row, ended.number(MILLIS)))
                .thenApply(millis -> new TokenCutoffs(millis, millis, millis > 0));
    }

    /** Older versions only counted the ends of sessions, and kept no trace of a removed user. */
    private static long unrecordedCutoff(UserInfo user, WorkerCursor ended, Upgrade upgrade) {
        long createdMillis = user.origin().isPresent() ? user.created().toEpochMilli() : 0;
        boolean hasUnrecordedEnd =
                user.sessionsEndedMillis() == 0 && user.sessionGeneration() > ended.number(GENERATION);
        if (hasUnrecordedEnd || createdMillis > upgrade.lastMillis()) {
            return upgrade.lastMillis();
        }
        // An older node may have removed an earlier user of this person at any time before this one was created.
        return createdMillis > upgrade.firstMillis() ? createdMillis : 0;
    }

    /** Returns true if the login asks for the name of another person's removed user. */
    CompletionStage<Boolean> isNameReserved(ExternalLogin login) {
        String account = account(login.identity().provider(), login.identity().subject());
        return read(nameKey(login.profile().name()))
                .thenApply(holder ->
                        !holder.position().isEmpty() && !holder.position().equals(account));
    }

    CompletionStage<Duration> raiseTokenLifetime(String provider, String subject, Duration observed) {
        String key = "lifetime/" + account(provider, subject);
        return read(key)
                .thenCompose(stored -> stored.number(MILLIS) >= observed.toMillis()
                        ? CompletableFuture.completedFuture(Duration.ofMillis(stored.number(MILLIS)))
                        : save(key, new WorkerCursor("", Map.of(MILLIS, observed.toMillis())))
                                .thenApply(saved -> observed));
    }

    private CompletionStage<Upgrade> readUpgrade() {
        return read(UPGRADE).thenApply(stored -> {
            if (stored.number(MILLIS) < ownUpgradeMillis) {
                // Another process may have overwritten the time with its own, earlier start.
                var unused = saveUpgrade().whenComplete((saved, failure) -> {
                    if (failure != null) {
                        LOG.debug("Cannot record the time of the upgrade. The next login tries again.", failure);
                    }
                });
            }
            return withOwnStart(stored);
        });
    }

    /** Adds this process's start to the stored times, which lack it until the store can write. */
    private Upgrade withOwnStart(WorkerCursor stored) {
        long last = Math.max(stored.number(MILLIS), ownUpgradeMillis);
        return new Upgrade(stored.number(FIRST_MILLIS) == 0 ? last : stored.number(FIRST_MILLIS), last);
    }

    private CompletionStage<Void> saveUpgrade() {
        return read(UPGRADE).thenCompose(stored -> {
            Upgrade upgrade = withOwnStart(stored);
            if (stored.number(MILLIS) == upgrade.lastMillis()) {
                return done();
            }
            WorkerCursor times =
                    new WorkerCursor("", Map.of(FIRST_MILLIS, upgrade.firstMillis(), MILLIS, upgrade.lastMillis()));
            // Makes one attempt, because a retry must read the stored times again.
            return IdentityStore.converting(submit(workerName(UPGRADE), times, 1))
                    .thenAccept(saved -> {});
        });
    }

    private CompletionStage<WorkerCursor> read(String key) {
        return IdentityStore.converting(metadata.read(new Query.GetWorker(workerName(key))))
                .thenApply(Query.WorkerState::cursor);
    }

    private CompletionStage<Void> save(String key, WorkerCursor value) {
        return IdentityStore.converting(submit(workerName(key), value, SAVE_ATTEMPTS))
                .thenAccept(saved -> {});
    }

    /** Retries after a conflict, which means that this process did not know the current term. */
    private CompletionStage<Command.Done> submit(String worker, WorkerCursor value, int attempts) {
        Command.SaveCursor command =
                new Command.SaveCursor(worker, value, metadata.status().term());
        return CommitLimit.submit(metadata, commitTimeout, command).exceptionallyCompose(failure -> {
            if (attempts > 1
                    && FlareException.unwrap(failure) instanceof FlareException known
                    && known.fault() == Fault.CONFLICT) {
                return done().thenComposeAsync(
                                waited -> submit(worker, value, attempts - 1),
                                CompletableFuture.delayedExecutor(SAVE_BACKOFF.toMillis(), TimeUnit.MILLISECONDS));
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** Encodes a hash of the key in letters, because the name of a worker cannot contain digits. */
    private static String workerName(String key) {
        StringBuilder name = new StringBuilder("revocation-");
        UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8))
                .toString()
                .chars()
                .forEach(c -> name.append((char) (Character.isDigit(c) ? c - '0' + 'g' : c)));
        return name.toString();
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

    private static CompletionStage<Void> done() {
        return CompletableFuture.allOf();
    }
}
