/** Parses and validates the value of a single setting. */
@NullMarked
package flare.config.value;

import org.jspecify.annotations.NullMarked;
