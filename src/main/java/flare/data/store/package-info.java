/** The chunk store of a data node: chunk files, the disk sink and source, trash and inventory. */
@NullMarked
package flare.data.store;

import org.jspecify.annotations.NullMarked;
