package flare.metadata.rows;

import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.ChangeLogRow;
import flare.metadata.wire.UserRow;
import flare.model.BucketId;
import flare.model.change.Purpose;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.model.target.TargetName;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives the ETags of settings from their stored values, so that no command has to maintain them. */
public final class SettingRows {

    private final RowReader rows;
    private final Function<BucketId, @Nullable BucketRowOrBuilder> buckets;
    private final Function<BucketId, BucketPrefixes> prefixes;

    private SettingRows(
            RowReader rows,
            Function<BucketId, @Nullable BucketRowOrBuilder> buckets,
            Function<BucketId, BucketPrefixes> prefixes) {
        this.prefixes = prefixes;
        this.rows = rows;
        this.buckets = buckets;
    }

    public static SettingRows ofSnapshot(RowReader rows) {
        return new SettingRows(rows, id -> BucketRows.find(rows, id), id -> new BucketPrefixes(rows, id));
    }

    /** Includes the changes to bucket rows that the batch has not written yet. */
    public static SettingRows ofBatch(EntryBatch batch) {
        return new SettingRows(batch, batch::bucket, batch::prefixes);
    }

    /** Returns empty if the setting is not stored, or if its bucket or user does not exist. */
    public Optional<String> etag(SettingRef setting) {
        return value(setting).map(SettingCondition::etagOf);
    }

    private Optional<byte[]> value(SettingRef setting) {
        String name = setting.subject();
        return switch (setting.kind()) {
            case DOCUMENT -> bucketId(name).map(id -> rows.get(Family.DOCUMENT, Keys.document(id, setting.part())));
            case LIFECYCLE -> bucketId(name).map(id -> rows.get(Family.DOCUMENT, LifecycleRows.document(id)));
            case VERSIONING ->
                bucket(name)
                        .map(BucketRowOrBuilder::getVersioning)
                        .filter(state -> !state.isEmpty())
                        .map(Keys::name);
            case OBJECT_LOCK ->
                bucket(name)
                        .filter(BucketRowOrBuilder::hasLock)
                        .map(row -> row.getLock().toByteArray());
            case QUOTA ->
                bucket(name)
                        .filter(BucketRowOrBuilder::hasQuota)
                        .map(row -> row.getQuota().toByteArray());
            case PREFIXES -> bucketId(name).flatMap(id -> prefixes.apply(id).encodeRules());
            case NOTIFICATION -> rules(name, Purpose.NOTIFICATION);
            case REPLICATION -> rules(name, Purpose.REPLICATION);
            case FEED ->
                bucketId(name)
                        .flatMap(new ChangeRows(rows)::log)
                        .map(ChangeLogRow::getFeedRetentionMillis)
                        .filter(millis -> millis != 0)
                        .map(Keys::number);
            case USER -> user(name).map(user -> Keys.number(user.getRevision()));
            case USER_POLICY ->
                user(name).stream()
                        .flatMap(user -> user.getPoliciesList().stream())
                        .filter(policy -> policy.getName().equals(setting.part()))
                        .map(policy -> policy.getDocument().toByteArray())
                        .findFirst();
            case POLICY -> row(Family.IDENTITY, IdentityRows.policy(name));
            case GROUP -> row(Family.IDENTITY, IdentityRows.group(name));
            case TARGET -> row(Family.CHANGE, ChangeRows.targetKey(new TargetName(name)));
        };
    }

    private Optional<byte[]> rules(String bucket, Purpose purpose) {
        return bucketId(bucket).flatMap(id -> row(Family.CHANGE, ChangeRows.rulesKey(id, purpose)));
    }

    private Optional<BucketRowOrBuilder> bucket(String name) {
        return bucketId(name).map(buckets);
    }

    private Optional<BucketId> bucketId(String name) {
        return row(Family.BUCKET_NAME, Keys.name(name))
                .map(value -> new BucketId(ByteBuffer.wrap(value).getLong()));
    }

    private Optional<UserRow> user(String name) {
        return row(Family.USER_NAME, Keys.name(name)).map(id -> rows.read(Family.USER, id, UserRow.parser()));
    }

    private Optional<byte[]> row(Family family, byte[] key) {
        return Optional.ofNullable(rows.get(family, key));
    }
}
