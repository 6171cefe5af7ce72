/** Chooses the data nodes for chunks: the placement actor, its strategies, and rebalance planning. */
@NullMarked
package flare.placement;

import org.jspecify.annotations.NullMarked;
