/** Rewrites stored blobs in the current coding scheme on the operator's command. */
@NullMarked
package flare.repair.recode;

import org.jspecify.annotations.NullMarked;
