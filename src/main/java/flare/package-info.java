/** Flare's entry point and embedding API. */
@NullMarked
package flare;

import org.jspecify.annotations.NullMarked;
