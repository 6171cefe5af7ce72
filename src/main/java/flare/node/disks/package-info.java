/** The disks in {@code flare.disks}: their records, their health checks, and the replacement of failed disks. */
@NullMarked
package flare.node.disks;

import org.jspecify.annotations.NullMarked;
