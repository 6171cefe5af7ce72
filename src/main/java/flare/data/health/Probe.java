package flare.data.health;

import flare.data.DataNode.DiskState;
import java.util.UUID;

/** The health-related part of a data node's response to a probe. */
public record Probe(UUID uuid, long incarnation, DiskSpace space, DiskState disk) {}
