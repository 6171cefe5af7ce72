/** Small file operations that several packages need: durable writes, lock files and secret files. */
@NullMarked
package flare.io;

import org.jspecify.annotations.NullMarked;
