package flare.background.repair.nodes;

import flare.background.worker.BlockingMetadata;
import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.FailureDomain;
import flare.model.layout.StripeCapacity;

/**
 * The target redundancy of a store. It is that of a new store with the same settings, except for the values that an
 * operator has set with a command (decision 0092).
 *
 * @param spreads true if stripes should be spread over the zones as soon as there are enough of them
 * @param keepsDomain true if the operator has chosen the failure domain {@code disk}
 */
public record ProtectionGoal(int copies, CodingChoice coding, boolean spreads, boolean keepsDomain) {

    /** Returns the goal that is left after the operator's commands. A goal is never used to lower a setting. */
    public ProtectionGoal withoutChosen(BlockingMetadata metadata, ClusterSettings current) {
        // Earlier versions set no flags. If their copies were changed and are 1, only an operator can have done so.
        boolean hasCopies = metadata.isSet(StoreFlag.CHOSEN_COPIES)
                || (current.wantedCopies() == 1
                        && metadata.read(new Query.GetWorker(WorkerCursor.POLICY))
                                        .started()
                                > 0);
        boolean hasCoding = hasCopies || metadata.isSet(StoreFlag.CHOSEN_CODING);
        boolean hasDomain = metadata.isSet(StoreFlag.CHOSEN_DOMAIN);
        return new ProtectionGoal(
                hasCopies ? current.wantedCopies() : copies,
                hasCoding ? CodingChoice.OFF : coding,
                spreads && !hasDomain,
                hasDomain ? current.coding().domain() == FailureDomain.DISK : keepsDomain);
    }

    /** Returns false if the store has as many copies as a scheme would need, because they protect it equally well. */
    public boolean lacksCoding(ClusterSettings current) {
        return !coding.isOff()
                && CodingChoice.of(current.coding()).isOff()
                && current.wantedCopies() <= coding.scheme().map(Coding::parity).orElse(StripeCapacity.AUTO_PARITY);
    }

    public boolean lacksRedundancy(ClusterSettings current) {
        return current.wantedCopies() < copies || lacksCoding(current);
    }
}
