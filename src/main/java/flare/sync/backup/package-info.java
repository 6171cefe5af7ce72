/** Backs up a whole store, and fetches it again. The subpackage {@code files} has the format. */
@NullMarked
package flare.sync.backup;

import org.jspecify.annotations.NullMarked;
