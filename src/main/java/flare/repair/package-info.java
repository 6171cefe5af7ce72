/** Entry point for background work: creates the workers and accepts operator commands. */
@NullMarked
package flare.repair;

import org.jspecify.annotations.NullMarked;
