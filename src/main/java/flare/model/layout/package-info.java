/** The layout of a blob on the data nodes: its chunks, its stripes and its erasure coding scheme. */
@NullMarked
package flare.model.layout;

import org.jspecify.annotations.NullMarked;
