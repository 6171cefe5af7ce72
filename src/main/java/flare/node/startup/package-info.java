/** The metadata that a server reads and writes before it is ready: the cluster record, root's flag and default buckets. */
@NullMarked
package flare.node.startup;

import org.jspecify.annotations.NullMarked;
