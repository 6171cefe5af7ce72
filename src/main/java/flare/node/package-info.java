/** Wires the components of one process together, starts them in order and shuts them down in reverse order. */
@NullMarked
package flare.node;

import org.jspecify.annotations.NullMarked;
