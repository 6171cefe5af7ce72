/** The local metadata service: the actors in front of the Raft log, the session, backup and restore. */
@NullMarked
package flare.metadata.peer;

import org.jspecify.annotations.NullMarked;
