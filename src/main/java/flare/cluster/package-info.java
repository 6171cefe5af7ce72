/** This process's view of the data nodes and their health. */
@NullMarked
package flare.cluster;

import org.jspecify.annotations.NullMarked;
