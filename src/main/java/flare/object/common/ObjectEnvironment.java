package flare.object.common;

import flare.config.ObjectSettings;
import flare.config.SessionSettings;
import flare.data.DataNodes;
import flare.memory.MemoryBudget;
import flare.metadata.ClusterSettings;
import flare.metadata.Metadata;
import flare.model.NodeId;
import flare.object.EncryptionSource;
import flare.placement.Placement;
import flare.placement.SlowNodeTracker;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;

/**
 * All that the write path and the read path need from outside.
 *
 * @param readPace how the nodes keep up as copies are read
 * @param writePace how they keep up as copies are written
 * @param silent whether a data node has been found not to answer, by probes beside the transfers
 * @param heap what transfers share with the connections
 * @param cluster the replicated choices as of now; asked once an upload
 * @param encryption where the key for encrypted objects is kept
 * @param nanos a monotonic clock, as {@link System#nanoTime}
 */
public record ObjectEnvironment(
        Metadata metadata,
        Placement placement,
        DataNodes dataNodes,
        Predicate<NodeId> silent,
        SlowNodeTracker readPace,
        SlowNodeTracker writePace,
        ObjectSettings settings,
        MemoryBudget heap,
        SessionSettings session,
        Supplier<ClusterSettings> cluster,
        EncryptionSource encryption,
        MeterRegistry meters,
        LongSupplier nanos,
        Materializer materializer) {}
