/** The HTTP API of a data node: its server and its client. */
@NullMarked
package flare.data.wire;

import org.jspecify.annotations.NullMarked;
