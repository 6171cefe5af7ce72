package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.auth.policy.BucketAccess;
import flare.auth.policy.Policy;
import flare.metadata.FeatureLevel;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Quota;
import flare.model.change.Subscription;
import flare.model.encryption.BucketEncryption;
import flare.model.encryption.KmsKey;
import flare.model.prefix.PrefixRule;
import flare.model.target.Target;
import flare.model.target.TargetName;
import flare.model.text.Plurals;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;

/** Computes the changes to one declared bucket. */
final class BucketPlanner {

    /**
     * The settings that use the change log. They are set after the policy, so that a missing target
     * cannot delay a stricter policy.
     */
    private static final List<BucketSetting> EVENT_SETTINGS =
            List.of(BucketSetting.CHANGES, BucketSetting.REPLICATION, BucketSetting.NOTIFICATIONS);

    /** The retentions that a declaration cannot weaken, with their names for warnings. */
    private static final Map<BucketSetting, String> RETENTIONS = new EnumMap<>(
            Map.of(BucketSetting.OBJECT_LOCK, "default retention", BucketSetting.CHANGES, "change feed retention"));

    private final Declaration.Bucket wanted;
    private final BucketName name;
    private final List<Declaration.User> declaredUsers;
    private final Snapshot snapshot;
    private final RuleCheck ruleCheck;
    private final Optional<Snapshot.Bucket> existing;
    private final List<Plan.Change> changes = new ArrayList<>();

    BucketPlanner(
            Declaration.Bucket wanted,
            List<Declaration.User> declaredUsers,
            Snapshot snapshot,
            Map<TargetName, Target> targets) {
        this.wanted = wanted;
        this.name = wanted.name();
        this.declaredUsers = declaredUsers;
        this.snapshot = snapshot;
        this.existing = Optional.ofNullable(snapshot.buckets().get(name));
        this.ruleCheck = new RuleCheck(
                name, existing.map(bucket -> bucket.info().owner()).orElse(""), targets);
    }

    /**
     * Returns the changes in the order in which they must be applied. Versioning comes before object lock, which needs
     * it. The policy comes after both, so that a bucket becomes public only after it is set up.
     */
    List<Plan.Change> plan() {
        if (existing.isEmpty()) {
            add("create", cluster -> cluster.createBucket(name));
        }
        // History starts before a lifecycle rule can delete anything. A conflict comes last, so that it holds back
        // nothing.
        Optional<Plan.Change> history = wanted.history()
                .flatMap(declared -> declared.plan(name, existing.flatMap(Snapshot.Bucket::history), snapshot));
        history.filter(change -> change.conflict().isEmpty()).ifPresent(changes::add);
        // Versioning cannot be suspended until the replication rules are removed.
        wanted.settings().forEach((setting, document) -> {
            if (EVENT_SETTINGS.contains(setting) && document.isEmpty()) {
                remove(setting);
            }
        });
        // A public access block may be all that disables the old policy, so it is removed after that policy.
        boolean unblocksLast =
                namesPolicy() && !isPublic(wantedPolicy()) && wanted.removes(BucketSetting.PUBLIC_ACCESS_BLOCK);
        wanted.settings().forEach((setting, document) -> {
            if (!EVENT_SETTINGS.contains(setting)
                    && setting != BucketSetting.POLICY
                    && !(unblocksLast && setting == BucketSetting.PUBLIC_ACCESS_BLOCK)) {
                document.ifPresentOrElse(text -> set(setting, text), () -> remove(setting));
            }
        });
        wanted.quota().ifPresent(this::planQuota);
        if (namesPolicy()) {
            planPolicy();
        }
        if (unblocksLast) {
            remove(BucketSetting.PUBLIC_ACCESS_BLOCK);
        }
        EVENT_SETTINGS.forEach(setting -> wanted.document(setting).ifPresent(text -> set(setting, text)));
        List<PrefixRule> prefixes = existing.map(Snapshot.Bucket::prefixes).orElse(List.of());
        wanted.prefixes()
                .flatMap(declared -> declared.plan(name, prefixes, snapshot.featureLevel()))
                .ifPresent(changes::add);
        history.filter(change -> change.conflict().isPresent()).ifPresent(changes::add);
        return changes;
    }

    /** Returns a warning for each protection that stays stronger than its declaration. */
    List<String> protectionWarnings() {
        List<String> warnings = new ArrayList<>(wanted.history()
                .map(declared -> declared.warnings(name, existing.flatMap(Snapshot.Bucket::history), snapshot))
                .orElse(List.of()));
        RETENTIONS.forEach((setting, label) -> wanted.document(setting)
                .filter(document -> weakensRetention(setting, document))
                .ifPresent(document -> warnings.add("Bucket " + name + " keeps its " + label + " "
                        + setting.summarize(stored(setting).orElseThrow())
                        + ", because a declaration cannot weaken it. Run 'flare bucket set " + name + " "
                        + setting.cliName() + " " + setting.summarize(document) + " --weaken'")));
        return warnings;
    }

    private boolean weakensRetention(BucketSetting setting, String document) {
        return RETENTIONS.containsKey(setting)
                && stored(setting)
                        .filter(old -> new StoredSetting(setting, old).isWeakenedBy(document))
                        .isPresent();
    }

    /** Warns if a bucket is public although its declaration suggests that it is private. */
    Optional<String> warning() {
        if (!namesPolicy() && PolicyText.hasPublicRead(storedPolicy())) {
            return Optional.of("Bucket " + name + " is still public because of an earlier declaration. To make it "
                    + "private, declare it as " + name + ":private, or with public = false");
        }
        boolean wantsPrivate = wanted.publicRead().equals(Optional.of(false));
        if (wantsPrivate && isPublic(wantedPolicy())) {
            return Optional.of("Bucket " + name + " is still public because of another statement in its policy. To "
                    + "see the policy, run 'flare bucket show " + name + " policy'");
        }
        return Optional.empty();
    }

    private void set(BucketSetting setting, String document) {
        if (isSatisfied(setting, document)) {
            return;
        }
        String previous = stored(setting)
                .map(old -> " (was " + setting.summarize(old) + ")")
                .orElse("");
        changes.add(new Plan.Change(
                subject(name),
                "set " + setting.cliName() + " to " + setting.summarize(document) + previous
                        + describeDiscardedEvents(setting),
                cluster -> store(cluster, setting, document),
                findConflict(setting, document),
                setting == BucketSetting.PUBLIC_ACCESS_BLOCK && existing.isPresent()));
    }

    /** Returns a clause about the backlogs of the targets that lose their last notification rule, or an empty string. */
    private String describeDiscardedEvents(BucketSetting setting) {
        if (setting != BucketSetting.NOTIFICATIONS || snapshot.featureLevel() >= FeatureLevel.EARLIER_RULES) {
            return "";
        }
        StringJoiner clause = new StringJoiner(" and ", ", discarding up to ", "").setEmptyValue("");
        for (Subscription saved : existing.map(Snapshot.Bucket::subscriptions).orElse(List.of())) {
            TargetName target = saved.id().target();
            boolean isKept = wanted.document(setting)
                    .filter(rules -> ruleCheck.notifies(rules, target))
                    .isPresent();
            if (!isKept && saved.backlog().changes() > 0) {
                clause.add(Plurals.count(saved.backlog().changes(), "undelivered event") + " for target " + target);
            }
        }
        return clause.toString();
    }

    private void store(Cluster cluster, BucketSetting setting, String document) {
        if (setting.usesTargets()) {
            ruleCheck.requireUpdatedTargets(setting, document, cluster.listTargets());
        }
        cluster.setDocument(name, setting, Optional.of(merge(setting, document).getBytes(UTF_8)));
    }

    private String merge(BucketSetting setting, String document) {
        return stored(setting)
                .map(old -> new StoredSetting(setting, old).merge(document))
                .orElse(document);
    }

    private Optional<String> findConflict(BucketSetting setting, String document) {
        if (setting.usesTargets()) {
            return ruleCheck.findConflict(setting, document);

        } else if (setting != BucketSetting.VERSIONING) {
            return Optional.empty();
        } else if (existing.flatMap(bucket -> bucket.info().lock()).isPresent()) {
            return Optional.of("The bucket has object lock, which needs versioning");
        }
        return stored(BucketSetting.REPLICATION)
                .filter(rules -> !wanted.settings().containsKey(BucketSetting.REPLICATION))
                .map(rules -> "The bucket has replication rules, which need versioning. Declare replication = none");
    }

    private boolean isSatisfied(BucketSetting setting, String document) {
        // A bucket that never had versioning need not be suspended.
        boolean isUnversioned = existing.map(bucket -> bucket.info().versioning() == BucketInfo.Versioning.UNVERSIONED)
                .orElse(true);
        if (setting == BucketSetting.VERSIONING && isUnversioned) {
            return setting.summarize(document).equals("off");
        }
        // Replication rules are compared by their meaning, because storing them again can scan the whole bucket.
        if (setting == BucketSetting.REPLICATION) {
            return stored(setting)
                    .map(RuleDocuments::parseReplication)
                    .equals(Optional.of(RuleDocuments.parseReplication(document)));
        }
        // A stored configuration can have further fields, such as BucketKeyEnabled, so compare only the keys.
        if (setting == BucketSetting.ENCRYPTION) {
            return stored(setting)
                    .filter(current -> keyName(merge(setting, document)).equals(keyName(current)))
                    .isPresent();
        }
        // Rules that name no minimum size keep the stored one.
        if (setting == BucketSetting.LIFECYCLE) {
            return stored(setting)
                    .filter(current ->
                            document.equals(current) || document.equals(BucketSetting.withoutMinimumSize(current)))
                    .isPresent();
        }
        return weakensRetention(setting, document)
                || stored(setting).filter(merge(setting, document)::equals).isPresent();
    }

    private static Optional<String> keyName(String encryption) {
        return BucketEncryption.kmsKey(encryption.getBytes(UTF_8)).map(KmsKey::name);
    }

    private void remove(BucketSetting setting) {
        if (setting == BucketSetting.OBJECT_LOCK) {
            removeDefaultRetention();
            return;
        }
        boolean isDefaultOfNewBucket =
                existing.isEmpty() && (setting == BucketSetting.ENCRYPTION || setting == BucketSetting.OWNERSHIP);
        if (isDefaultOfNewBucket || stored(setting).isPresent()) {
            add(
                    "set " + setting.cliName() + " to none" + describeDiscardedEvents(setting),
                    cluster -> cluster.setDocument(name, setting, Optional.empty()));
        }
    }

    /** Leaves object lock on without a default retention. */
    private void removeDefaultRetention() {
        BucketSetting lock = BucketSetting.OBJECT_LOCK;
        if (stored(lock).map(StoredSetting::hasRetention).orElse(true)) {
            add(
                    "set object-lock to " + StoredSetting.NO_DEFAULT,
                    cluster -> cluster.setDocument(
                            name, lock, Optional.of(lock.document("on").getBytes(UTF_8))));
        }
    }

    private void planQuota(DeclaredQuota declared) {
        Quota stored = existing.map(Snapshot.Bucket::quota).orElse(Quota.NONE);
        Quota quota = declared.applyTo(stored);
        if (quota.equals(stored)) {
            return;
        }
        add("set quota to " + DeclaredQuota.describe(quota), cluster -> cluster.setQuota(name, quota));
    }

    private void planPolicy() {
        Optional<byte[]> stored = storedPolicy();
        Optional<byte[]> policy = wantedPolicy();
        boolean same = (stored.isPresent() && policy.isPresent())
                ? PolicyText.same(stored.get(), policy.get())
                : stored.isEmpty() && policy.isEmpty();
        if (!same) {
            changes.add(new Plan.Change(
                            subject(name),
                            describePolicyChange(policy),
                            cluster -> cluster.setDocument(name, BucketSetting.POLICY, policy),
                            policy.flatMap(this::policyConflict),
                            isPublic(stored) && !isPublic(policy))
                    .orNarrow(
                            "the policy",
                            stored,
                            policy,
                            (cluster, left) -> cluster.setDocument(name, BucketSetting.POLICY, left)));
        }
    }

    private boolean isPublic(Optional<byte[]> policy) {
        return policy.filter(json -> Policy.ofBucket(json, name).isPublic()).isPresent();
    }

    private String describePolicyChange(Optional<byte[]> policy) {
        boolean isPublic = wanted.publicRead().orElse(false);
        if (!wanted.settings().containsKey(BucketSetting.POLICY)) {
            return isPublic ? "allow anonymous downloads" : "stop allowing anonymous downloads";
        }
        return policy.isEmpty()
                ? "remove the policy"
                : (storedPolicy().isPresent() ? "replace" : "set") + " the policy"
                        + (isPublic ? ", with anonymous downloads" : "");
    }

    private Optional<String> policyConflict(byte[] json) {
        Policy policy = Policy.ofBucket(json, name);
        if (policy.isPublic() && blocksPublicPolicies()) {
            return Optional.of("The bucket has a public access block. Declare public-access-block = none");
        }
        Set<String> stored = storedPolicy()
                .map(old -> Policy.ofBucket(old, name).userNames())
                .orElse(Set.of());
        return policy.userNames().stream()
                .filter(user -> !stored.contains(user))
                .map(UserName::new)
                .filter(user -> !snapshot.users().containsKey(user)
                        && declaredUsers.stream()
                                .noneMatch(declared -> declared.name().equals(user)))
                .findFirst()
                .map(user -> "The policy names user " + user + ", who does not exist. Declare the user");
    }

    private boolean blocksPublicPolicies() {
        if (wanted.settings().containsKey(BucketSetting.PUBLIC_ACCESS_BLOCK)) {
            return wanted.document(BucketSetting.PUBLIC_ACCESS_BLOCK).isPresent();
        }
        return existing.map(bucket -> BucketAccess.of(bucket.info(), EnumSet.of(DocumentKind.PUBLIC_ACCESS_BLOCK)))
                .filter(access -> access.blockOrNone().blockPublicPolicy())
                .isPresent();
    }

    private boolean namesPolicy() {
        return wanted.settings().containsKey(BucketSetting.POLICY)
                || wanted.publicRead().isPresent();
    }

    private Optional<byte[]> wantedPolicy() {
        Optional<byte[]> base = wanted.settings().containsKey(BucketSetting.POLICY)
                ? wanted.document(BucketSetting.POLICY).map(json -> json.getBytes(UTF_8))
                : storedPolicy();
        return wanted.publicRead()
                .map(isPublic -> PolicyText.withPublicRead(base, name, isPublic))
                .orElse(base);
    }

    private Optional<byte[]> storedPolicy() {
        return existing.flatMap(bucket -> bucket.info().document(DocumentKind.POLICY));
    }

    private Optional<String> stored(BucketSetting setting) {
        return existing.map(bucket -> bucket.documents().get(setting));
    }

    private void add(String action, Consumer<Cluster> step) {
        changes.add(new Plan.Change(subject(name), action, step, Optional.empty()));
    }

    static String subject(BucketName name) {
        return "bucket " + name;
    }
}
