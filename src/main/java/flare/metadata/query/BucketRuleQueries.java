package flare.metadata.query;

import flare.metadata.FeatureLevel;
import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.codec.LockCodec;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.BucketRules;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ObjectRow;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.history.EncryptionRules;

/** Checks a write against its bucket's rules while the state machine does not. A missing row is left to the command. */
record BucketRuleQueries(RowReader rows) {

    static final HandlerTable<BucketRuleQueries> HANDLERS = new HandlerTable<BucketRuleQueries>()
            .onQuery(Query.CheckRename.class, BucketRuleQueries::checkRename)
            .onQuery(Query.CheckImport.class, BucketRuleQueries::checkImport);

    private boolean checkRename(Query.CheckRename check) {
        BucketRow bucket = BucketRows.find(rows, check.bucket());
        ObjectRow source = new VersionRows(rows).current(check.bucket(), check.source());
        if (!isLevelReached()
                && bucket != null
                && source != null
                && !BucketRules.of(rows, bucket, EncryptionRules.BUCKET)
                        .admitRenamed(source)
                        .equals(source)) {
            throw needsLevel("A rename of " + check.source() + " must change its ACL, owner or replication stamp");
        }
        return isLevelReached();
    }

    private boolean checkImport(Query.CheckImport check) {
        BucketRow bucket = BucketRows.find(rows, check.bucket());
        if (!isLevelReached()
                && bucket != null
                && LockCodec.decode(bucket.getLock()).defaultRetention().isPresent()) {
            throw needsLevel("An imported version must get the default retention of bucket " + bucket.getName());
        }
        return isLevelReached();
    }

    private boolean isLevelReached() {
        return MetaRows.featureLevel(rows) >= FeatureLevel.DESTINATION_RULES;
    }

    private static FlareException needsLevel(String reason) {
        return new FlareException(
                Fault.NOT_IMPLEMENTED,
                reason + ", which needs feature level " + FeatureLevel.DESTINATION_RULES + ". "
                        + FeatureLevel.HOW_TO_RAISE);
    }
}
