package flare.object.service;

import static flare.model.replica.ReplicationStatus.COMPLETED;
import static flare.model.replica.ReplicationStatus.FAILED;
import static flare.model.replica.ReplicationStatus.PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.encryption.WrappedKey;
import flare.model.replica.ReplicationStatus;
import flare.model.target.BucketPair;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.rules.Destination;
import flare.object.rules.ReplicationRule;
import flare.object.rules.ReplicationRules;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The part of invariant RP4 that does not depend on the sender: only saved progress can make a version COMPLETED. */
class ReplicationStatusesTest {

    private static final BucketName NAME = new BucketName("photos");

    private final StoredMetadata metadata;
    private final ReplicationStatuses statuses;
    private final BucketId bucket;

    ReplicationStatusesTest(@TempDir Path directory) throws Exception {
        metadata = new StoredMetadata(directory.resolve("state"));
        statuses = new ReplicationStatuses(metadata);
        bucket = metadata.execute(new Command.CreateBucket(NAME));
        metadata.execute(new Command.SetVersioning(bucket, true));
        for (String name : List.of("north", "west", "other")) {
            Target target = new Target(
                    new TargetName(name),
                    name.equals("other") ? TargetKind.S3 : TargetKind.FLARE,
                    Map.of(),
                    Map.of(),
                    Set.of(),
                    Set.of(new BucketPair(NAME, NAME)));
            metadata.execute(new ChangeCommand.SetTarget(target, false));
        }
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    @Test
    void completesWhenEveryMatchingDestinationHasTheLatestChange() {
        setRules(rule("north", "a", false), rule("west", "", false));
        put("a", "b");
        advance(1, List.of());
        assertThat(status("a")).contains(PENDING);
        assertThat(status("b")).contains(COMPLETED);
        advance(0, List.of());
        assertThat(status("a")).contains(COMPLETED);

        ObjectInfo before = stat("b");
        metadata.execute(new Command.AmendVersion(
                bucket, before.key(), Optional.empty(), Optional.of(Map.of("t", "1")), Optional.empty()));
        assertThat(status("b")).contains(PENDING);
        assertThat(statuses.read(bucket, before).toCompletableFuture().join()).contains(PENDING);
    }

    @Test
    void reportsOpenItemsBehindTheCursor() {
        setRules(rule("west", "", false));
        put("a", "b");
        advance(0, List.of(item("a", true), item("b", false)));
        assertThat(status("a")).contains(FAILED);
        assertThat(status("b")).contains(PENDING);
    }

    @Test
    void lostChangesStayPendingUntilTheScanHasPassedThem() {
        setRules(rule("west", "", false));
        put("a", "b");
        metadata.execute(new ChangeCommand.TrimChanges(bucket, 10, 1, StoredMetadata.TERM));
        put("c");
        advance(0, List.of());
        assertThat(status("a")).contains(PENDING);
        assertThat(status("c")).contains(COMPLETED);
        scanThrough("a", false);
        assertThat(status("a")).contains(COMPLETED);
        assertThat(status("b")).contains(PENDING);
    }

    @Test
    void widerRulesDoNotCompleteAVersionThatTheCursorHasSkipped() {
        setRules(rule("west", "a", true));
        scanThrough("z", true);
        put("b");
        advance(0, List.of());
        assertThat(status("b")).isEmpty();
        setRules(rule("west", "", false));
        assertThat(status("b")).isEmpty();
        setRules(rule("west", "", true));
        assertThat(status("b")).contains(PENDING);
        scanThrough("z", true);
        assertThat(status("b")).contains(COMPLETED);
        setRules(rule("west", "", true), rule("north", "", false));
        assertThat(status("b")).contains(PENDING);
    }

    @Test
    void versionWithACustomerKeyFailsEvenWithoutAnOpenItem() {
        setRules(rule("west", "", false));
        put("a");
        advance(0, List.of());
        WrappedKey key = new WrappedKey(WrappedKey.Mode.SSE_C, "", new byte[WrappedKey.BYTES]);
        ObjectInfo encrypted = stat("a").withExtras(ObjectExtras.NONE.withEncryption(Optional.of(key)));
        assertThat(statuses.read(bucket, encrypted).toCompletableFuture().join())
                .contains(FAILED);
    }

    @Test
    void onlyAFlareTargetCompletesANoncurrentVersion() {
        setRules(rule("west", "a", false), rule("other", "b", false));
        put("a", "b");
        ObjectInfo atFlare = stat("a");
        ObjectInfo atOtherStore = stat("b");
        put("a", "b");
        advance(0, List.of());
        advance(1, List.of());
        assertThat(status(reread(atFlare))).contains(COMPLETED);
        assertThat(status(reread(atOtherStore))).isEmpty();
        assertThat(status(atOtherStore)).contains(PENDING);
        assertThat(status("b")).contains(COMPLETED);
    }

    private static ReplicationRule rule(String target, String prefix, boolean existing) {
        return new ReplicationRule(
                "", true, 0, prefix, Map.of(), new Destination(new TargetName(target), NAME), false, false, existing);
    }

    private void setRules(ReplicationRule... list) {
        ReplicationRules rules = new ReplicationRules(List.of(list));
        metadata.execute(new ChangeCommand.SetRules(
                bucket, Purpose.REPLICATION, new Document(rules.toXml()), rules.subscriptions(), Optional.empty()));
    }

    private void put(String... keys) {
        for (String key : keys) {
            metadata.execute(Commands.putObject(
                    bucket,
                    ObjectKey.of(key),
                    0,
                    "etag",
                    ObjectAttributes.NONE,
                    new Command.NewContent.Inline(new byte[0]),
                    WriteCondition.NONE));
        }
    }

    private OpenItem item(String key, boolean failed) {
        ObjectInfo version = stat(key);
        Instant time = version.lastModified();
        return new OpenItem(
                new OpenItem.Id(version.key(), version.versionId()), false, time, 0, failed, "", 1, time, time);
    }

    /** Moves the cursor of the subscription at this position, in name order, to the end of the log. */
    private void advance(int position, List<OpenItem> items) {
        save(read(new ChangeQuery.GetSubscriptions(bucket)).get(position), Optional.empty(), items);
    }

    private void scanThrough(String key, boolean finished) {
        Subscription only = read(new ChangeQuery.GetSubscriptions(bucket)).get(0);
        save(
                only,
                only.scan()
                        .map(scan -> new ChangeCommand.ScanProgress(
                                scan.request(), Optional.of(ObjectKey.of(key)), 1, finished)),
                List.of());
    }

    private void save(Subscription of, Optional<ChangeCommand.ScanProgress> scan, List<OpenItem> items) {
        ChangeCommand.Progress progress = new ChangeCommand.Progress(
                of.id(),
                of.rulesRevision(),
                of.cursor() + of.backlog().changes(),
                scan,
                items,
                List.of(),
                "",
                "",
                false);
        metadata.execute(new ChangeCommand.AdvanceSubscriptions(List.of(progress), StoredMetadata.TERM));
    }

    private Optional<ReplicationStatus> status(String key) {
        return status(stat(key));
    }

    private Optional<ReplicationStatus> status(ObjectInfo version) {
        return statuses.read(bucket, version).toCompletableFuture().join();
    }

    private ObjectInfo reread(ObjectInfo version) {
        return read(new Query.StatObject(bucket, version.key(), Optional.of(version.versionId())));
    }

    private ObjectInfo stat(String key) {
        return read(new Query.StatObject(bucket, ObjectKey.of(key), Optional.empty()));
    }

    private <R> R read(Query<R> query) {
        return metadata.read(query).toCompletableFuture().join();
    }
}
