package flare.cluster;

import flare.model.NodeInfo;
import java.util.concurrent.CompletionStage;

/** Sends a health probe to a data node. The returned stage may never complete, so callers must apply a timeout. */
@FunctionalInterface
public interface Prober {

    CompletionStage<Probe> probe(NodeInfo node);
}
