package flare.admin.doctor;

import flare.metadata.Metadata;
import flare.metadata.MetadataSize;
import flare.model.ByteSize;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports the size of the metadata, and where small objects are stored. Neither place is a fault. */
public final class MetadataSizeCheck {

    private static final String NAME = "metadata size";

    private MetadataSizeCheck() {}

    public static Check create(Metadata metadata) {
        return Check.of(NAME, () -> CompletableFuture.completedStage(describe(metadata.size())));
    }

    private static List<Finding> describe(MetadataSize size) {
        if (size.equals(MetadataSize.UNKNOWN)) {
            return List.of();
        }
        String budget = format(size.inlineBudgetBytes()) + " (flare.raft.inline-budget, or a tenth of the disk)";
        String place = size.exceedsInlineBudget()
                ? "new small objects go to the data nodes, because the metadata is above "
                : "small objects are stored in the metadata until it reaches ";
        return List.of(Finding.ok(NAME, "this process", format(size.bytes()) + "; " + place + budget));
    }

    private static String format(long bytes) {
        return new ByteSize(bytes).format();
    }
}
