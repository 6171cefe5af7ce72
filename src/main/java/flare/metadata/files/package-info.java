/** A peer's directory: its identity, the Ratis log files, and snapshots with their manifests. */
@NullMarked
package flare.metadata.files;

import org.jspecify.annotations.NullMarked;
