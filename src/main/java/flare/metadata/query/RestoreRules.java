package flare.metadata.query;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketRules;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.wire.ObjectRow;
import flare.model.history.RestoreAction;
import flare.model.history.RestoredKey;
import java.util.Optional;

/**
 * Judges the earlier objects of a restore or fork by the rules of its destination. A job and its preview both use this class.
 *
 * @param isFork true if the job fills a new bucket, in which it replaces nothing and keeps no ACL
 */
public record RestoreRules(RowReader rows, BucketRules bucket, boolean isFork) {

    /** Returns the reason why the job must not write the object, with the remedy. */
    public Optional<String> findViolation(ObjectRow earlier) {
        return bucket.findViolation(earlier)
                .map(reason -> reason + ". To bring it back as it was, add --ignore-encryption-rules")
                .or(() -> MetaRows.disabledKey(
                                rows, ValueCodec.decode(earlier.getExtras()).encryption())
                        .filter(name -> !isFork)
                        .map(name -> "The object's encryption key " + name + " is disabled. Enable the key first"));
    }

    /** Returns true if the job must write the object with another ACL, owner or stamp than it had. */
    public boolean mustAdapt(ObjectRow earlier) {
        ObjectRow adapted = bucket.adapt(earlier);
        return isFork ? !adapted.getAttributes().equals(earlier.getAttributes()) : !adapted.equals(earlier);
    }

    public RestoredKey describe(RestoreScan.Difference difference, RestoreAction outcome) {
        ObjectRow earlier = difference.earlier();
        return new RestoredKey(
                difference.key().text(),
                outcome,
                difference.size(),
                earlier != null && bucket.lacksEncryption(earlier),
                earlier != null && !isFork && bucket.restrictsAcl(earlier));
    }
}
