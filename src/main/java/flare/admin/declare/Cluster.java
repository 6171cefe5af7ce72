package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.admin.identity.LdapAdministration;
import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.auth.policy.Policy;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.HistoryQuery;
import flare.metadata.IdentityCommand;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Quota;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.encryption.NamedKey;
import flare.model.history.BucketHistory;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import flare.model.target.Target;
import flare.model.text.Durations;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.object.EncryptionKeys;
import flare.s3.LocalClient;
import flare.s3.S3Exception;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads and changes buckets, users, groups, policies, targets and keys. Buckets are changed through the S3 endpoint,
 * so that its rules apply. Every method blocks, and throws {@link FlareException} if it fails. A change that another
 * API node has just made counts as done.
 */
public final class Cluster {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PAGE_SIZE = 1_000;

    private final Metadata metadata;
    private final UserService users;
    private final LdapAdministration ldap;
    private final LocalClient s3;
    private final EncryptionKeys keys;
    private final boolean canPurgeHistory;

    public Cluster(
            Metadata metadata,
            UserService users,
            Optional<LdapDirectory> directory,
            LocalClient s3,
            EncryptionKeys keys,
            boolean canPurgeHistory) {
        this.ldap = new LdapAdministration(directory, users.policies());
        this.metadata = metadata;
        this.users = users;
        this.s3 = s3;
        this.keys = keys;
        this.canPurgeHistory = canPurgeHistory;
    }

    Snapshot read(Declaration declaration) {
        Map<String, UserName> keyHolders = new HashMap<>();
        Map<String, Document> keyLimits = new HashMap<>();
        Set<UserName> names = new HashSet<>();
        for (Declaration.User user : declaration.users()) {
            names.add(user.name());
            for (Declaration.Key key : user.keys().orElse(List.of())) {
                await(users.findAccessKey(key.accessKey())).ifPresent(holder -> {
                    keyHolders.put(key.accessKey(), holder.user().name());
                    holder.limit().ifPresent(limit -> keyLimits.put(key.accessKey(), limit));
                });
            }
        }
        Map<BucketName, Snapshot.Bucket> buckets = readBuckets(declaration.buckets());
        for (Declaration.Bucket bucket : declaration.buckets()) {
            Optional<byte[]> stored = Optional.ofNullable(buckets.get(bucket.name()))
                    .filter(found -> bucket.publicRead().isPresent())
                    .flatMap(found -> found.info().document(DocumentKind.POLICY));
            bucket.document(BucketSetting.POLICY)
                    .map(json -> json.getBytes(UTF_8))
                    .or(() -> stored)
                    .ifPresent(json -> Policy.ofBucket(json, bucket.name())
                            .userNames()
                            .forEach(name -> names.add(new UserName(name))));
        }
        Map<UserName, UserInfo> found = new HashMap<>();
        names.forEach(name -> await(users.find(name)).ifPresent(user -> found.put(name, user)));
        Map<GroupName, GroupInfo> groups = readGroups(declaration, found.values());
        return new Snapshot(
                featureLevel(),
                canPurgeHistory,
                declaration.buckets().stream()
                                .anyMatch(bucket -> bucket.history().isPresent())
                        ? await(metadata.read(new HistoryQuery.GetDefaultHistory()))
                        : Duration.ZERO,
                buckets,
                found,
                keyHolders,
                keyLimits,
                readPolicies(declaration, found.values(), groups.values()),
                groups,
                listTargets(),
                await(metadata.read(new Query.GetMasterKeys())));
    }

    Grants readGrants(Declaration declaration) {
        return Grants.read(metadata, users, declaration.grants());
    }

    void recordGrants(String declaration, Change<String> grants) {
        List<String> changed = new ArrayList<>(grants.add());
        changed.addAll(grants.remove());
        for (int from = 0; from < changed.size(); from += IdentityCommand.RecordGrants.MAX_GRANTS) {
            Set<String> add = new HashSet<>();
            Set<String> remove = new HashSet<>();
            changed.stream()
                    .skip(from)
                    .limit(IdentityCommand.RecordGrants.MAX_GRANTS)
                    .forEach(key -> (grants.add().contains(key) ? add : remove).add(key));
            await(CommitLimit.submitAdmin(
                    metadata, new IdentityCommand.RecordGrants(declaration, new Change<>(add, remove))));
        }
    }

    private Map<PolicyName, Document> readPolicies(
            Declaration declaration, Collection<UserInfo> members, Collection<GroupInfo> groups) {
        Set<PolicyName> names = new HashSet<>(declaration.namedPolicies().keySet());
        members.forEach(user -> names.addAll(user.attachedPolicies()));
        groups.forEach(group -> names.addAll(group.assignedPolicies()));
        declaration.groups().forEach(group -> group.policies().ifPresent(names::addAll));
        declaration.users().forEach(user -> user.attachedPolicies().ifPresent(names::addAll));
        Map<PolicyName, Document> found = new HashMap<>();
        names.forEach(name ->
                await(users.policies().findPolicy(name)).ifPresent(policy -> found.put(name, policy.document())));
        return found;
    }

    private Map<GroupName, GroupInfo> readGroups(Declaration declaration, Collection<UserInfo> members) {
        Set<GroupName> names = new HashSet<>();
        members.forEach(user -> names.addAll(user.groups()));
        declaration.groups().forEach(group -> names.add(group.name()));
        declaration.users().forEach(user -> user.groups().ifPresent(names::addAll));
        Map<GroupName, GroupInfo> found = new HashMap<>();
        names.forEach(name -> await(users.policies().findGroup(name)).ifPresent(group -> found.put(name, group)));
        return found;
    }

    int featureLevel() {
        return await(metadata.read(new Query.GetCluster()))
                .map(ClusterState::featureLevel)
                .orElse(1);
    }

    private Map<BucketName, Snapshot.Bucket> readBuckets(List<Declaration.Bucket> declared) {
        Map<BucketName, Quota> quotas =
                declared.stream().anyMatch(bucket -> bucket.quota().isPresent()) ? readQuotas() : Map.of();
        Map<BucketName, Snapshot.Bucket> buckets = new HashMap<>();
        for (Declaration.Bucket bucket : declared) {
            BucketName name = bucket.name();
            await(metadata.read(new Query.GetBucket(name)))
                    .ifPresent(info -> buckets.put(
                            name,
                            new Snapshot.Bucket(
                                    info,
                                    readDocuments(bucket),
                                    quotas.getOrDefault(name, Quota.NONE),
                                    readSubscriptions(bucket, info.id()),
                                    bucket.history().flatMap(named -> readHistory(info.id())),
                                    bucket.prefixes()
                                            .map(named -> readPrefixes(name))
                                            .orElse(List.of()))));
        }
        return buckets;
    }

    private List<Subscription> readSubscriptions(Declaration.Bucket bucket, BucketId id) {
        if (!bucket.settings().containsKey(BucketSetting.NOTIFICATIONS)) {
            return List.of();
        }
        return await(metadata.read(new ChangeQuery.GetSubscriptions(id))).stream()
                .filter(saved -> saved.id().purpose() == Purpose.NOTIFICATION)
                .toList();
    }

    private List<PrefixRule> readPrefixes(BucketName bucket) {
        return await(metadata.read(new Query.ListPrefixUsage(List.of(bucket), 0))).stream()
                .map(PrefixUsage::rule)
                .toList();
    }

    private Map<BucketName, Quota> readQuotas() {
        Map<BucketName, Quota> quotas = new HashMap<>();
        Optional<String> after = Optional.of("");
        while (after.isPresent()) {
            Query.BucketSpacePage page = await(metadata.read(new Query.ListBucketSpace(after.get(), PAGE_SIZE)));
            page.buckets().stream()
                    .filter(bucket -> !bucket.quota().isNone())
                    .forEach(bucket -> quotas.put(bucket.name(), bucket.quota()));
            after = page.next();
        }
        return quotas;
    }

    private Map<BucketSetting, String> readDocuments(Declaration.Bucket bucket) {
        Map<BucketSetting, String> documents = new EnumMap<>(BucketSetting.class);
        Set<BucketSetting> settings = new HashSet<>(bucket.settings().keySet());
        if (settings.contains(BucketSetting.VERSIONING)) {
            settings.add(BucketSetting.REPLICATION);
        }
        for (BucketSetting setting : settings) {
            try {
                await(s3.findConfig(bucket.name(), setting.subresource()))
                        .ifPresent(document -> documents.put(setting, document));
            } catch (FlareException e) {
                // An incomplete fork has no rules. Its own changes fail, but must not hold back the others.
                if (e.fault() != Fault.BUCKET_NOT_READY) {
                    throw e;
                }
            }
        }
        return documents;
    }

    void createBucket(BucketName name) {
        awaitUnless(s3.createBucket(name), Fault.BUCKET_ALREADY_OWNED, Fault.BUCKET_ALREADY_EXISTS);
    }

    /** @param document empty to remove the setting */
    void setDocument(BucketName bucket, BucketSetting setting, Optional<byte[]> document) {
        if (document.isPresent()) {
            awaitUnless(s3.putConfig(bucket, setting.subresource(), document.get()));
        } else {
            awaitUnless(s3.deleteConfig(bucket, setting.subresource()));
        }
    }

    void setQuota(BucketName bucket, Quota quota) {
        await(CommitLimit.submitAdmin(metadata, new Command.SetQuota(idOfBucket(bucket), quota)));
    }

    void setPrefixes(BucketName bucket, List<PrefixRule> rules) {
        await(CommitLimit.submitAdmin(metadata, new Command.SetPrefixes(idOfBucket(bucket), rules)));
    }

    void extendHistory(BucketName bucket, DeclaredHistory history) {
        BucketId id = idOfBucket(bucket);
        await(CommitLimit.submitAdmin(metadata, history.toCommand(id, readHistory(id))));
    }

    private Optional<BucketHistory> readHistory(BucketId bucket) {
        return await(metadata.read(new HistoryQuery.GetHistory(bucket)));
    }

    private BucketId idOfBucket(BucketName bucket) {
        return await(metadata.read(new Query.FindBucket(bucket)))
                .orElseThrow(() -> new FlareException(Fault.NO_SUCH_BUCKET, "Bucket " + bucket + " does not exist"));
    }

    List<Target> listTargets() {
        return await(metadata.read(new ChangeQuery.ListTargets()));
    }

    void setTarget(Target target) {
        await(CommitLimit.submitAdmin(metadata, new ChangeCommand.SetTarget(target, true).forLevel(featureLevel())));
    }

    void addKeyVersion(String name, long version) {
        try {
            awaitUnless(keys.addNamedVersion(name, version), Fault.KMS_KEY_EXISTS);
        } catch (FlareException e) {
            // A missing file key is not temporary, and must not hold back the other changes.
            throw keys.known().missing().isEmpty()
                    ? e
                    : new FlareException(Fault.CONFLICT, String.valueOf(e.getMessage()), e);
        }
    }

    void changeKey(String name, NamedKey.Action action) {
        await(keys.changeNamed(name, action));
    }

    void createUser(UserName name) {
        UserProfile profile =
                new UserProfile(CanonicalId.random(new SecureRandom()), name, Optional.empty(), Optional.empty());
        awaitUnless(users.create(profile, Optional.empty()), Fault.USER_ALREADY_EXISTS);
    }

    void enableUser(UserName name, boolean enabled) {
        await(users.enable(id(name), enabled));
    }

    void enableKey(UserName name, String accessKey, boolean enabled) {
        await(users.enableKey(id(name), accessKey, enabled));
    }

    void declareKey(UserName name, AccessCredentials key) {
        await(users.declareKey(id(name), key));
    }

    void declareKey(UserName name, AccessCredentials key, KeyOptions options) {
        await(users.putKey(id(name), key, options, KeyMode.DECLARE));
    }

    void changeUser(UserName name, Change<PolicyName> policies, Change<GroupName> groups) {
        await(users.policies().changeUser(id(name), policies, groups));
    }

    void changeTrustRules(UserName name, Change<TrustRule> rules) {
        await(users.changeTrustRules(id(name), rules));
    }

    void putPolicy(PolicyName name, byte[] json) {
        await(users.policies().putPolicy(name, json));
    }

    /** An outage of the directory fails only this change, so that the rest of the declaration is applied. */
    void link(GroupName name, Optional<String> dn) {
        try {
            await(dn.map(wanted -> ldap.link(name, wanted, true)).orElseGet(() -> ldap.unlink(name)));
        } catch (FlareException e) {
            throw new FlareException(Fault.CONFLICT, String.valueOf(e.getMessage()), e);
        }
    }

    void putGroup(GroupName name, Change<PolicyName> policies) {
        await(users.policies().putGroup(name, policies));
    }

    void removeKey(UserName name, String accessKey) {
        awaitUnless(users.removeKey(id(name), accessKey), Fault.NO_SUCH_ACCESS_KEY);
    }

    /** @param json empty to remove the policy */
    void setPolicy(UserName name, PolicyName policy, Optional<byte[]> json) {
        awaitUnless(users.setPolicy(id(name), policy, json), Fault.NO_SUCH_USER_POLICY);
    }

    private CanonicalId id(UserName name) {
        return await(users.find(name))
                .orElseThrow(() -> new FlareException(Fault.NO_SUCH_USER, "User " + name + " does not exist"))
                .id();
    }

    /** @param alreadyDone the faults that mean that the change is not needed any more */
    private static void awaitUnless(CompletionStage<?> change, Fault... alreadyDone) {
        try {
            await(change);
        } catch (FlareException e) {
            if (!List.of(alreadyDone).contains(e.fault())) {
                throw e;
            }
        }
    }

    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = FlareException.unwrap(e);
            if (cause instanceof S3Exception error) {
                throw new FlareException(error.fault(), String.valueOf(error.getMessage()), e);
            }
            throw cause instanceof FlareException known
                    ? known
                    : new FlareException(Fault.INTERNAL, cause.toString(), e);
        } catch (TimeoutException e) {
            throw new FlareException(
                    Fault.UNAVAILABLE, "The metadata did not respond within " + Durations.format(TIMEOUT), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FlareException(Fault.UNAVAILABLE, "Interrupted while waiting for the metadata", e);
        }
    }
}
