/** Raft group membership: bootstrap, joining, membership changes and transport. */
@NullMarked
package flare.metadata.group;

import org.jspecify.annotations.NullMarked;
