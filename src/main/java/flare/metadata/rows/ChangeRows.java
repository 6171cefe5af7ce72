package flare.metadata.rows;

import flare.metadata.codec.ChangeCodec;
import flare.metadata.wire.ChangeLogRow;
import flare.metadata.wire.ChangeLogRowOrBuilder;
import flare.metadata.wire.ChangeRow;
import flare.metadata.wire.DiscardedRow;
import flare.metadata.wire.OpenItemValue;
import flare.metadata.wire.PairOwnerValue;
import flare.metadata.wire.PairOwnersRow;
import flare.metadata.wire.SubscriptionRow;
import flare.metadata.wire.TargetValue;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.SubscriptionId;
import flare.model.target.Target;
import flare.model.target.TargetName;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * The rows of {@link Family#CHANGE}. The first byte of a key selects the kind of row, and names end with NUL.
 *
 * <pre>
 * c bucket sequence                              ChangeRow
 * d                                              DiscardedRow
 * i bucket target remote-bucket key version-id   OpenItemValue
 * l bucket                                       ChangeLogRow
 * o target                                       PairOwnersRow
 * r bucket purpose                               the rules document
 * s bucket target remote-bucket                  SubscriptionRow
 * t target                                       TargetValue
 * </pre>
 */
public final class ChangeRows {
    public static final byte[] CHANGES = Keys.name("c");
    public static final byte[] DISCARDED = Keys.name("d");
    public static final byte[] ITEMS = Keys.name("i");
    public static final byte[] LOGS = Keys.name("l");
    public static final byte[] RULES = Keys.name("r");
    public static final byte[] SUBSCRIPTIONS = Keys.name("s");
    public static final byte[] PAIR_OWNERS = Keys.name("o");
    private static final byte[] TARGETS = Keys.name("t");
    private static final int CHANGE_KEY_BYTES = 1 + 2 * Long.BYTES;

    private final RowReader rows;

    public ChangeRows(RowReader rows) {
        this.rows = rows;
    }

    public static byte[] targetKey(TargetName name) {
        return join(TARGETS, Keys.name(name.value()));
    }

    public static byte[] pairOwnersKey(TargetName name) {
        return join(PAIR_OWNERS, Keys.name(name.value()));
    }

    public static byte[] logKey(BucketId bucket) {
        return join(LOGS, Keys.bucket(bucket));
    }

    public static byte[] changeKey(long bucket, long sequence) {
        return ByteBuffer.allocate(CHANGE_KEY_BYTES)
                .put(CHANGES)
                .putLong(bucket)
                .putLong(sequence)
                .array();
    }

    public static long sequenceOf(byte[] changeKey) {
        return ByteBuffer.wrap(changeKey).getLong(1 + Long.BYTES);
    }

    public static byte[] rulesKey(BucketId bucket, Purpose purpose) {
        return join(RULES, Keys.document(bucket, purpose.name()));
    }

    public static byte[] subscriptionKey(SubscriptionId id) {
        return join(SUBSCRIPTIONS, encode(id));
    }

    public static byte[] itemPrefix(SubscriptionId id) {
        return join(ITEMS, encode(id));
    }

    public static byte[] itemKey(SubscriptionId id, OpenItem.Id item) {
        return join(join(itemPrefix(id), item.key().bytes()), Keys.name("\0" + item.versionId()));
    }

    /** Returns the size with which a change counts toward the limit of the logs. */
    public static long storedBytes(ChangeRow change) {
        return CHANGE_KEY_BYTES + (long) change.getSerializedSize();
    }

    /** Returns the revision of the log's rules for the purpose, or 0 if there are none. */
    public static long revision(ChangeLogRowOrBuilder log, Purpose purpose) {
        return purpose == Purpose.REPLICATION ? log.getReplicationRevision() : log.getNotificationRevision();
    }

    /** Adds an item to the subscription's totals if {@code sign} is 1, or subtracts it if {@code sign} is -1. */
    public static void countItem(SubscriptionRow.Builder row, OpenItemValue item, int sign) {
        if (item.getFailed()) {
            row.setFailedItems(row.getFailedItems() + sign);
        } else {
            row.setPendingItems(row.getPendingItems() + sign);
        }
        row.setItemBytes(row.getItemBytes() + sign * item.getSize());
    }

    public Optional<Target> target(TargetName name) {
        return find(targetKey(name), TargetValue.parser()).map(ChangeCodec::decode);
    }

    public List<TargetValue> targets() {
        return page(TARGETS, Optional.empty(), Target.MAX_TARGETS, TargetValue.parser());
    }

    public List<PairOwnerValue> pairOwners(TargetName target) {
        return find(pairOwnersKey(target), PairOwnersRow.parser())
                .map(PairOwnersRow::getReservedList)
                .orElse(List.of());
    }

    /** Stores the reservations of a target. A target without reservations has no row. */
    public static void putPairOwners(EntryBatch batch, TargetName target, Collection<PairOwnerValue> reserved) {
        byte[] key = pairOwnersKey(target);
        if (reserved.isEmpty()) {
            batch.delete(Family.CHANGE, key);
        } else {
            batch.put(
                    Family.CHANGE,
                    key,
                    PairOwnersRow.newBuilder().addAllReserved(reserved).build());
        }
    }

    public Optional<ChangeLogRow> log(BucketId bucket) {
        return find(logKey(bucket), ChangeLogRow.parser());
    }

    /** Returns the log of a bucket that is marked as logged or has a subscription. */
    public ChangeLogRow existingLog(BucketId bucket) {
        return log(bucket)
                .orElseThrow(
                        () -> new IllegalStateException("The change log of bucket " + bucket.value() + " is missing"));
    }

    public Optional<ChangeRow> change(ChangeLogRowOrBuilder log, long sequence) {
        return find(changeKey(log.getBucket(), sequence), ChangeRow.parser());
    }

    /** Scans changes. The scan never starts before the first one, where it would cross the tombstones of trimmed rows. */
    public RowScan scanChanges(ChangeLogRow log, long from) {
        long start = Math.min(Math.max(from, log.getFirst()), log.getNext());
        return rows.scan(Family.CHANGE, changeKey(log.getBucket(), start), changeKey(log.getBucket(), log.getNext()));
    }

    public Optional<Document> rules(BucketId bucket, Purpose purpose) {
        return Optional.ofNullable(rows.get(Family.CHANGE, rulesKey(bucket, purpose)))
                .map(Document::new);
    }

    public Optional<SubscriptionRow> subscription(SubscriptionId id) {
        return find(subscriptionKey(id), SubscriptionRow.parser());
    }

    /** Returns the bucket's subscriptions, whose number is limited by {@link Purpose#maxDestinations}. */
    public List<SubscriptionRow> subscriptions(BucketId bucket) {
        return page(
                join(SUBSCRIPTIONS, Keys.bucket(bucket)),
                Optional.empty(),
                Integer.MAX_VALUE,
                SubscriptionRow.parser());
    }

    public long discardedChanges() {
        return find(DISCARDED, DiscardedRow.parser())
                .map(DiscardedRow::getChanges)
                .orElse(0L);
    }

    public Optional<OpenItemValue> item(SubscriptionId id, OpenItem.Id item) {
        return find(itemKey(id, item), OpenItemValue.parser());
    }

    /** Returns up to {@code limit} rows whose keys start with the prefix and follow the key {@code after}. */
    public <T> List<T> page(byte[] prefix, Optional<byte[]> after, int limit, Parser<T> parser) {
        byte[] from = after.map(Keys::after).orElse(prefix);
        return rows.list(
                Family.CHANGE,
                from,
                Keys.prefixEnd(prefix),
                limit,
                scan -> EntryBatch.parse(Family.CHANGE, scan.value(), parser));
    }

    public <T> void forEach(byte[] prefix, Parser<T> parser, Consumer<T> action) {
        rows.forEach(
                Family.CHANGE,
                prefix,
                Keys.prefixEnd(prefix),
                scan -> action.accept(EntryBatch.parse(Family.CHANGE, scan.value(), parser)));
    }

    private <T> Optional<T> find(byte[] key, Parser<T> parser) {
        return Optional.ofNullable(rows.read(Family.CHANGE, key, parser));
    }

    private static byte[] encode(SubscriptionId id) {
        String remote = id.remoteBucket().map(BucketName::value).orElse("");
        return join(Keys.bucket(id.bucket()), Keys.name(id.target() + "\0" + remote + "\0"));
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }
}
