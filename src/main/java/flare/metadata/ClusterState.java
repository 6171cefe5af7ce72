package flare.metadata;

import java.util.UUID;

/**
 * The cluster's identity and settings.
 *
 * @param featureLevel the {@link FeatureLevel} in use, which every process must support
 * @param epoch incremented by each restore from a backup, and included in session ids
 */
public record ClusterState(UUID clusterId, int featureLevel, int epoch, ClusterSettings settings) {}
