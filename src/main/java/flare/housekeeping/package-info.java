/** Housekeeping in the metadata: ends uploads, sessions and upgrades that are due, and counts space. */
@NullMarked
package flare.housekeeping;

import org.jspecify.annotations.NullMarked;
