/**
 * The metadata API: commands, queries and their results. Only startup code and offline tools use the subpackages.
 *
 * <p>The subpackages are layered from top to bottom: peer, raft, group, files, fsck, state, rows, codec. Only peer uses
 * Pekko, and only raft, group and files use Ratis.
 */
@NullMarked
package flare.metadata;

import org.jspecify.annotations.NullMarked;
