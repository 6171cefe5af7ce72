package flare.object.common;

import flare.config.ObjectSettings;
import flare.config.SessionSettings;
import flare.data.DataNodes;
import flare.metadata.ClusterSettings;
import flare.metadata.Metadata;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.object.EncryptionSource;
import flare.placement.Placement;
import flare.placement.SlowNodeTracker;
import flare.util.memory.MemoryBudget;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.pekko.stream.Materializer;

/**
 * The dependencies of the write path and the read path.
 *
 * @param unresponsive tests whether health probes have found a data node unresponsive
 * @param fullNodeCount returns the number of active data nodes of a class that health probes have found full
 * @param slowReadNodes tracks nodes that are slow for reads
 * @param slowWriteNodes tracks nodes that are slow for writes
 * @param heap the memory budget that transfers share with connections
 * @param cluster supplies the current cluster settings; called once per upload
 * @param encryption the location of the key file
 * @param nanos a monotonic clock, such as {@link System#nanoTime}
 */
public record ObjectEnvironment(
        Metadata metadata,
        Placement placement,
        DataNodes dataNodes,
        Predicate<NodeId> unresponsive,
        ToIntFunction<DiskClass> fullNodeCount,
        SlowNodeTracker slowReadNodes,
        SlowNodeTracker slowWriteNodes,
        ObjectSettings settings,
        MemoryBudget heap,
        SessionSettings session,
        Supplier<ClusterSettings> cluster,
        EncryptionSource encryption,
        MeterRegistry meters,
        LongSupplier nanos,
        Materializer materializer) {}
