package flare.admin.userimport;

import static flare.util.Futures.join;

import flare.admin.userimport.IamExport.ServiceAccount;
import flare.auth.iam.UserService;
import flare.auth.iam.UserService.KeyHolder;
import flare.auth.policy.minio.PolicyTranslator;
import flare.auth.policy.minio.Translation;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Imports the access keys of one user, and disables the imported keys that MinIO no longer has. */
final class KeyImport {

    /** The options of a key that must not work yet, because it is about to be disabled. */
    private static final KeyOptions EXPIRED =
            new KeyOptions(Optional.of(Marks.keyName("")), Optional.of(Instant.EPOCH), Optional.empty());

    /**
     * The user in Flare.
     *
     * @param keys the keys before the import
     * @param keepsName false if the user has another name than in MinIO
     */
    record Owner(CanonicalId id, Map<String, UserKey> keys, boolean keepsName) {}

    /** @param rewriting an ending for the report of a changed limit */
    private record Wanted(AccessCredentials credentials, KeyOptions options, boolean enabled, String rewriting) {}

    private final UserService users;
    private final Optional<String> rootAccessKey;
    private final Report report;
    private final Owner owner;
    private final Function<String, Baseline> baselines;
    private int keyCount;

    KeyImport(UserService users, Optional<String> rootAccessKey, Report report, Owner owner) {
        this(
                users,
                rootAccessKey,
                report,
                owner,
                accessKey -> report.baseline(owner.id().value() + "/" + accessKey));
    }

    KeyImport(
            UserService users,
            Optional<String> rootAccessKey,
            Report report,
            Owner owner,
            Function<String, Baseline> baselines) {
        this.baselines = baselines;
        this.users = users;
        this.rootAccessKey = rootAccessKey;
        this.report = report;
        this.owner = owner;
        this.keyCount = owner.keys().size();
    }

    /** @param accounts by access key, including the user's own key */
    void run(Map<String, ServiceAccount> accounts) {
        Set<String> imported = new HashSet<>();
        accounts.forEach((accessKey, account) -> {
            if (translate(accessKey, account).map(this::store).orElse(false)) {
                imported.add(accessKey);
            }
        });
        for (UserKey key : owner.keys().values()) {
            if (key.enabled() && Marks.isImported(key) && !imported.contains(key.accessKey())) {
                report.disable(
                        subject(key.accessKey()),
                        "disable the key, because it is no longer in the export or cannot be updated",
                        () -> users.enableKey(owner.id(), key.accessKey(), false));
            }
        }
    }

    static String subject(String accessKey) {
        return "key " + accessKey;
    }

    private Optional<Wanted> translate(String accessKey, ServiceAccount account) {
        try {
            AccessCredentials credentials = account.secret().withAccessKey(accessKey);
            Optional<Translation> limit =
                    account.policy().map(policy -> PolicyTranslator.translate(policy, owner.keepsName()));
            KeyOptions options = new KeyOptions(
                    Optional.of(Marks.keyName(account.name())), account.expires(), limit.map(KeyImport::document));
            limit.ifPresent(translation -> report.addNotes(translation, subject(accessKey)));
            String rewriting = limit.map(Translation::describeRewriting).orElse("");
            return Optional.of(new Wanted(credentials, options, account.enabled(), rewriting));
        } catch (IllegalArgumentException e) {
            report.missing(subject(accessKey), "left out, because Flare does not accept it: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static Document document(Translation limit) {
        return new Document(PolicyTranslator.document(limit.statements(), Optional.empty()));
    }

    private boolean store(Wanted wanted) {
        String accessKey = wanted.credentials().accessKey();
        Optional<KeyHolder> holder = join(users.findAccessKey(accessKey));
        Optional<String> obstacle = findObstacle(accessKey, holder);
        if (obstacle.isPresent()) {
            report.missing(subject(accessKey), "left out, because " + obstacle.get());
            return false;
        }
        Baseline baseline = baselines.apply(accessKey);
        if (holder.isPresent()) {
            return update(holder.get(), wanted, baseline);
        }
        if (baseline.keepsRemoval(subject(accessKey))) {
            return false;
        }
        keyCount++;
        String action = "add the key" + (wanted.enabled() ? "" : " as disabled")
                + (wanted.options().limit().isPresent() ? " with a limit" : "") + wanted.rewriting();
        boolean isAdded = report.change(subject(accessKey), action, () -> add(wanted));
        if (isAdded) {
            baseline.save(KeyMerge.facts(wanted.credentials(), wanted.options()));
        }
        return isAdded;
    }

    private Optional<String> findObstacle(String accessKey, Optional<KeyHolder> holder) {
        if (rootAccessKey.filter(accessKey::equals).isPresent()) {
            return Optional.of("it is Flare's root access key. Choose other root credentials for Flare");
        }
        if (holder.isEmpty()) {
            return Optional.of("its user has reached the limit of " + UserInfo.MAX_KEYS + " keys. Remove unused ones")
                    .filter(limit -> keyCount >= UserInfo.MAX_KEYS);
        }
        UserInfo user = holder.get().user();
        return user.id().equals(owner.id()) && Marks.isImported(holder.get().key())
                ? Optional.empty()
                : Optional.of("Flare's user " + user.name() + " already has this access key. To import it, first run"
                        + " 'flare user key remove " + user.name() + " " + accessKey + "'");
    }

    /** A key that is disabled in MinIO never works in Flare, even if the import stops between two steps. */
    private CompletionStage<Void> add(Wanted wanted) {
        AccessCredentials credentials = wanted.credentials();
        if (wanted.enabled()) {
            return users.putKey(owner.id(), credentials, wanted.options(), KeyMode.ADD);
        }
        return users.putKey(owner.id(), credentials, EXPIRED, KeyMode.ADD)
                .thenCompose(done -> users.enableKey(owner.id(), credentials.accessKey(), false))
                .thenCompose(done -> users.importRecords().markDisabled(subject(credentials.accessKey())))
                .thenCompose(done -> users.putKey(owner.id(), credentials, wanted.options(), KeyMode.REPLACE));
    }

    private boolean update(KeyHolder holder, Wanted wanted, Baseline baseline) {
        UserKey key = holder.key();
        String subject = subject(key.accessKey());
        if (key.enabled() && !wanted.enabled()) {
            report.disable(subject, "disable the key", () -> users.enableKey(owner.id(), key.accessKey(), false));
        }
        boolean isUnfinished = key.expires().equals(EXPIRED.expires());
        KeyMerge merge = new KeyMerge(holder, baseline, report.overwrites() || isUnfinished);
        AccessCredentials credentials = merge.credentials(wanted.credentials());
        KeyOptions options = merge.options(wanted.options());
        merge.reportKept(subject, report);
        String action = "update " + String.join(", ", merge.updated())
                + (options.limit().equals(holder.limit()) ? "" : wanted.rewriting());
        boolean updated = merge.updated().isEmpty()
                || report.change(
                        subject, action, () -> users.putKey(owner.id(), credentials, options, KeyMode.REPLACE));
        if (updated && !merge.hasConflicts()) {
            baseline.save(KeyMerge.facts(wanted.credentials(), wanted.options()));
        }
        if (updated && !key.enabled() && wanted.enabled()) {
            report.enable(subject, "enable the key", () -> users.enableKey(owner.id(), key.accessKey(), true));
        }
        return updated;
    }
}
