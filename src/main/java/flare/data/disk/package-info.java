/** Disk access: file operations, I/O threads and the handling of disk errors. */
@NullMarked
package flare.data.disk;

import org.jspecify.annotations.NullMarked;
