/** The Protocol Buffers encoding of log entries, outcomes and values, and the validation of commands. */
@NullMarked
package flare.metadata.codec;

import org.jspecify.annotations.NullMarked;
