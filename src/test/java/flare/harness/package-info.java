/** Tests that run Flare as separate processes under load and faults, and the checkers that verify the results. */
@NullMarked
package flare.harness;

import org.jspecify.annotations.NullMarked;
