/** The local Raft peer: proposes entries, applies committed entries and confirms reads. */
@NullMarked
package flare.metadata.raft;

import org.jspecify.annotations.NullMarked;
