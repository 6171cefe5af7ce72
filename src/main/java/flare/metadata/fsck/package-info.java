/** Full scans of the state: consistency checks and repairs, finding the users of chunks, backup and restore. */
@NullMarked
package flare.metadata.fsck;

import org.jspecify.annotations.NullMarked;
