package flare.util;

import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.GraphStage;

/** A stream stage with one inlet and one outlet. */
public abstract class FlowStage<I, O> extends GraphStage<FlowShape<I, O>> {

    protected final Inlet<I> in = Inlet.create(getClass().getSimpleName() + ".in");
    protected final Outlet<O> out = Outlet.create(getClass().getSimpleName() + ".out");
    protected final FlowShape<I, O> shape = FlowShape.of(in, out);

    @Override
    public final FlowShape<I, O> shape() {
        return shape;
    }
}
