/** Full scans of the state: consistency checks, repairs, finding the objects that use a chunk, backup and restore. */
@NullMarked
package flare.metadata.fsck;

import org.jspecify.annotations.NullMarked;
