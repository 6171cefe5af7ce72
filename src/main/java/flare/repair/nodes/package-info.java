/** Data node membership: registration, address changes and failure detection. */
@NullMarked
package flare.repair.nodes;

import org.jspecify.annotations.NullMarked;
