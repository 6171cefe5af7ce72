package flare.metadata.state;

import flare.metadata.ChangeQuery;
import flare.metadata.Extent;
import flare.metadata.Query;
import flare.metadata.StoredContent;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.ObjectKey;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.change.ChangeLog;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders the results of all queries as text, so that two states can be compared. */
final class StateDump {

    private static final int ALL = 10_000;

    private StateDump() {}

    static Map<String, String> of(ReplicatedState state, Iterable<BlobId> blobs, Iterable<Long> sessions) {
        Map<String, String> dump = new TreeMap<>();
        List<Query<?>> queries = new ArrayList<>(List.of(
                new Query.GetCluster(),
                new Query.ListNodes(),
                new Query.ListSessions(),
                new Query.GetCounts(),
                new Query.GetSpace(),
                new Query.GetMasterKeys(),
                new Query.ListBucketSpace("bucket0", 1),
                new Query.ListBucketSpace("", ALL),
                new Query.ListDeadBlobs(ALL),
                new Query.FindDeadBlobs(true, ALL),
                new Query.FindDeadBlobs(false, ALL),
                new Query.ListPending(ALL),
                new Query.GetWorker(WorkerCursor.RECODE_BACKUP),
                new Query.ScanSlices(Query.SlicePosition.START, ALL),
                new Query.ScanSlices(Query.SlicePosition.START, 3),
                new Query.ScanChunks(Optional.empty(), ALL)));
        List<ChunkId> chunks = new ArrayList<>();
        for (BlobId blob : blobs) {
            queries.add(new Query.ListChunks(blob, 1, 1));
            queries.add(new Query.ListChunks(blob, 2, 3));
            queries.add(new Query.ScanChunks(Optional.of(new ChunkId(blob, 1)), 3));
            queries.add(new Query.GetStripe(new ChunkId(blob, 4)));
            chunks.add(new ChunkId(blob, 0));
            chunks.add(new ChunkId(blob, 2));
        }
        queries.add(new Query.FindUnderReplicated(chunks));
        for (int node = 1; node <= 5; node++) {
            queries.add(new Query.ListFreed(new NodeId(node), Optional.empty(), ALL));
            queries.add(new Query.ExplainCopies(new NodeId(node), chunks));
        }
        for (int bucket = 1; bucket <= 4; bucket++) {
            queries.add(new Query.GetLifecycle(new BucketId(bucket)));
            queries.add(new Query.ListLifecycleBuckets(Optional.of(new BucketId(bucket)), bucket));
            queries.add(new Query.FindBucket(new BucketName("bucket" + (bucket - 1))));
            queries.add(new Query.ListPrefixUsage(List.of(new BucketName("bucket" + (bucket - 1))), ALL));
            queries.add(new Query.FindWriteTarget(new BucketName("bucket" + (bucket - 1))));
            queries.add(new Query.GetBucket(new BucketName("bucket" + (bucket - 1))));
            queries.add(new Query.ListBuckets(Set.of(bucket % 2 == 0 ? "" : "someone"), "", "bucket0", bucket));
            for (int key = 0; key < 6; key++) {
                BucketId id = new BucketId(bucket);
                queries.add(new Query.StatObject(id, RandomIds.key(key)));
                dump.put("keys of k" + key + " in " + id, keys(state, id, RandomIds.key(key)));
                queries.add(new Query.OpenObject(
                        id, RandomIds.key(key), Optional.empty(), Optional.of(1 + key % 3), last(sessions)));
            }
        }
        queries.add(new Query.GetWorker(WorkerCursor.RETURN_WATCH));
        for (String worker : RandomCluster.WORKERS) {
            queries.add(new Query.GetWorker(worker));
        }
        users(state, dump, queries);
        changes(state, queries);
        queries.forEach(query -> dump.put(query.toString(), result(state, query)));
        repairs(state, dump);
        state.query(new Query.ScanSlices(Query.SlicePosition.START, 2))
                .next()
                .ifPresent(next -> dump.put("second page of slices", result(state, new Query.ScanSlices(next, 2))));
        dump.put("stripe totals", text(state.query(new Query.GetStripeCounts())));
        for (int bucket = 1; bucket <= 4; bucket++) {
            byte[] none = {};
            Query.ListObjects list = new Query.ListObjects(new BucketId(bucket), none, none, none, ALL);
            dump.put("objects of " + bucket, result(state, list));
            versions(state, new BucketId(bucket), dump);
            uploads(state, new BucketId(bucket), dump);
        }
        return dump;
    }

    private static void changes(ReplicatedState state, List<Query<?>> queries) {
        OpenItem.Id item = new OpenItem.Id(ObjectKey.of("k1"), VersionId.NULL);
        queries.add(new ChangeQuery.ListTargets());
        queries.add(new ChangeQuery.CountDiscarded());
        for (ChangeLog log : state.query(new ChangeQuery.ListChangeLogs(Optional.empty(), ALL))
                .logs()) {
            BucketId bucket = log.bucket();
            queries.add(new ChangeQuery.ListChangeLogs(Optional.of(bucket), 1));
            queries.add(new ChangeQuery.ListChanges(bucket, 0, ALL));
            queries.add(new ChangeQuery.ListChanges(bucket, log.first() + 1, 2));
            queries.add(new ChangeQuery.GetRules(bucket, Purpose.NOTIFICATION));
            queries.add(new ChangeQuery.GetRules(bucket, Purpose.REPLICATION));
            queries.add(new ChangeQuery.GetSubscriptions(bucket));
            queries.add(new ChangeQuery.GetReplicationState(bucket, item));
            for (Subscription subscription : state.query(new ChangeQuery.GetSubscriptions(bucket))) {
                queries.add(new ChangeQuery.ListSubscriptions(Optional.of(subscription.id()), 1));
                queries.add(new ChangeQuery.ListOpenItems(subscription.id(), Optional.empty(), ALL));
                queries.add(new ChangeQuery.ListOpenItems(subscription.id(), Optional.of(item), 1));
            }
        }
    }

    /** Dumps the repair queue in small pages. The order of chunks with the same number of copies is unspecified. */
    private static void repairs(ReplicatedState state, Map<String, String> dump) {
        Optional<Query.RepairItem> after = Optional.empty();
        do {
            List<Query.RepairItem> page = state.query(new Query.ListRepairs(after, 3));
            page.forEach(item -> dump.put("repair " + item, ""));
            after = page.stream().reduce((one, next) -> next);
        } while (after.isPresent());
    }

    /** Dumps the users including their secret keys, which {@code toString} omits. */
    private static void users(ReplicatedState state, Map<String, String> dump, List<Query<?>> queries) {
        for (int user = 0; user < RandomUsers.USERS; user++) {
            queries.add(new Query.GetUser(RandomUsers.id(user)));
            queries.add(new Query.FindUser(RandomUsers.name(user)));
            queries.add(new Query.FindUserNames(Set.of(RandomUsers.name(user))));
            queries.add(new Query.ListUsers(RandomUsers.name(user).value(), 1));
            dump.put(
                    "name of " + user,
                    state.query(new Query.GetDisplayNames(Set.of(RandomUsers.id(user))))
                            .toString());
        }
        for (int key = 0; key < RandomUsers.KEYS; key++) {
            String accessKey = RandomUsers.accessKey(key);
            queries.add(new Query.FindAccessKey(accessKey, true));
            dump.put(
                    "secret of " + accessKey,
                    state.query(new Query.FindAccessKey(accessKey, false))
                            .map(Query.Account::user)
                            .map(user -> String.valueOf(user.keys().get(accessKey))
                                    + user.keys().values().stream()
                                            .map(one -> one.credentials().secret())
                                            .toList())
                            .orElse("none"));
        }
        queries.add(new Query.ListUsers("", 2));
        identities(state, dump, queries);
    }

    private static void identities(ReplicatedState state, Map<String, String> dump, List<Query<?>> queries) {
        for (int user = 0; user < RandomUsers.USERS; user++) {
            queries.add(new Query.GetAccount(RandomUsers.id(user), true));
            queries.add(new Query.FindExternalUser(RandomIdentities.PROVIDER, RandomIdentities.subject(user)));
            dump.put(
                    "session secret of " + user,
                    state.query(new Query.GetUser(RandomUsers.id(user)))
                            .flatMap(UserInfo::sessionSecret)
                            .map(secret -> Arrays.toString(secret.bytes()))
                            .orElse("none"));
        }
        for (PolicyName policy : RandomIdentities.POLICIES) {
            queries.add(new Query.GetPolicy(policy));
            queries.add(new Query.GetPolicyHolders(policy));
            queries.add(new Query.ListPolicies(policy.value(), 1));
        }
        for (GroupName group : RandomIdentities.GROUPS) {
            queries.add(new Query.GetGroup(group));
            queries.add(new Query.ListMembers(group));
        }
        queries.add(new Query.ListPolicies("", 2));
        queries.add(new Query.ListGroups());
        queries.add(new Query.ListDeclaredGrants("", 2));
        queries.add(new Query.ListDeclaredGrants("a", 2));
    }

    /** Dumps all open uploads and their parts in small pages. */
    private static void uploads(ReplicatedState state, BucketId bucket, Map<String, String> dump) {
        byte[] none = {};
        dump.put("old uploads", result(state, new Query.ListOldUploads(Optional.empty(), Duration.ofMillis(300), ALL)));
        Query.@Nullable UploadsMarker after = Query.UploadsMarker.START;
        for (int page = 0; after != null; page++) {
            Query.ListUploads list = new Query.ListUploads(bucket, none, none, after, 1 + page % 3);
            after = null;
            try {
                Query.UploadPage found = state.query(list);
                dump.put(
                        "uploads of " + bucket + ", page " + page,
                        found.uploads().toString());
                found.uploads().forEach(info -> {
                    UploadRef ref = new UploadRef(bucket, info.key(), info.id());
                    dump.put("upload " + ref, result(state, new Query.StatUpload(ref)));
                    dump.put("parts of " + ref, result(state, new Query.ListParts(ref, 1, 2)));
                });
                after = found.next().orElse(null);
            } catch (FlareException rejected) {
                dump.put("uploads of " + bucket, rejected.fault().toString());
            }
        }
    }

    /** Dumps all versions in small pages, and also looks up each one by its id. */
    private static void versions(ReplicatedState state, BucketId bucket, Map<String, String> dump) {
        byte[] none = {};
        Query.@Nullable VersionsMarker after = Query.VersionsMarker.START;
        for (int page = 0; after != null; page++) {
            Query.ListVersions list = new Query.ListVersions(bucket, none, none, after, 1 + page % 3);
            dump.put("versions of " + bucket + ", page " + page, result(state, list));
            after = null;
            try {
                Query.VersionPage found = state.query(list);
                found.versions().forEach(info -> {
                    Query<?> stat = new Query.StatObject(bucket, info.key(), Optional.of(info.versionId()));
                    dump.put(stat.toString(), result(state, stat));
                });
                after = found.next().orElse(null);
            } catch (FlareException rejected) {
                dump.put("versions of " + bucket, rejected.fault().toString());
            }
        }
    }

    private static long last(Iterable<Long> sessions) {
        long last = 1;
        for (long session : sessions) {
            last = session;
        }
        return last;
    }

    private static String result(ReplicatedState state, Query<?> query) {
        try {
            return text(state.query(query));
        } catch (FlareException rejected) {
            return rejected.fault() + " " + rejected.deleteMarker();
        }
    }

    /** Returns the bytes of the wrapped keys, which {@code toString} omits. */
    private static String keys(ReplicatedState state, BucketId bucket, ObjectKey key) {
        try {
            Query.ContentKeys keys = state.query(new Query.ListContentKeys(bucket, key, Optional.empty()));
            return keys.version()
                    + Stream.concat(
                                    state.query(new Query.StatObject(bucket, key)).extras().encryption().stream(),
                                    keys.keys().stream())
                            .map(one -> one + HexFormat.of().formatHex(one.wrapped()))
                            .toList()
                            .toString();
        } catch (FlareException rejected) {
            return rejected.fault().toString();
        }
    }

    /** Sorts the maps, whose order is unspecified. */
    private static String text(Query.StripeCounts counts) {
        return counts.bytesByScheme().entrySet().stream()
                        .map(Object::toString)
                        .sorted()
                        .toList() + " " + counts.parityBytes() + " " + counts.missingShards() + " "
                + new TreeMap<>(counts.stripesByTolerance());
    }

    private static String text(Extent extent) {
        if (extent instanceof Extent.EncryptedSlice encrypted) {
            return text(encrypted.stored()) + encrypted.key() + encrypted.salt() + encrypted.size() + " "
                    + encrypted.offset() + " " + encrypted.length();
        }
        return extent instanceof Extent.InlineBytes run ? Arrays.toString(run.bytes()) : extent.toString();
    }

    private static String text(Object result) {
        return switch (result) {
            case Query.OpenedObject opened
            when opened.content() instanceof StoredContent.Inline inline ->
                opened.info() + Arrays.toString(inline.bytes());
            case Query.OpenedObject opened
            when opened.content() instanceof StoredContent.Extents content -> {
                List<String> extents = new ArrayList<>();
                content.extents().forEach(extent -> extents.add(text(extent)));
                yield opened.info() + " " + extents + content.firstChunks() + opened.part();
            }
            case Query.VersionPage page ->
                page.versions()
                        + texts(page.commonPrefixes())
                        + page.next().map(mark -> Arrays.toString(mark.key()) + mark.version());
            case Query.ObjectPage page ->
                page.objects() + texts(page.commonPrefixes()) + page.next().map(Arrays::toString);
            default -> String.valueOf(result);
        };
    }

    private static String texts(List<byte[]> prefixes) {
        return prefixes.stream()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                .toList()
                .toString();
    }
}
