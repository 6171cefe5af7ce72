package flare.sync.backup;

import flare.background.worker.BlockingMetadata;
import flare.metadata.ClusterState;
import flare.metadata.Query;
import flare.metadata.Session;
import flare.object.EncryptionKeys;
import flare.object.service.BlobRewriter;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The parts of the local store that backups use.
 *
 * @param isNearlyFull tests whether any disk is short of space
 */
public record StoreAccess(
        BlockingMetadata metadata,
        Supplier<Session.Pin> pins,
        BlobRewriter blobs,
        EncryptionKeys keys,
        BooleanSupplier isNearlyFull) {

    /** The limit for steps whose time depends on the size of a blob. Each part of such a step has its own limit. */
    static final Duration LONG_WAIT = Duration.ofDays(7);

    public ClusterState cluster() {
        return metadata.read(new Query.GetCluster()).orElseThrow();
    }
}
