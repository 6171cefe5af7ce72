package flare.background.repair;

import java.util.List;
import java.util.UUID;

/**
 * The response to a machine that announces its disks. All disks that it does not mention are members of the cluster.
 *
 * @param removed the data nodes that were removed from the cluster, and are never added again
 * @param problems one sentence for each data node that is not a member yet
 */
public record JoinReport(List<UUID> removed, List<String> problems) {}
