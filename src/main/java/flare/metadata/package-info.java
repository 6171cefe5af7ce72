/**
 * The metadata API: commands, queries and their results. Only startup and offline tools use the subpackages, and each
 * of those depends only on later ones in this list: peer, raft, group, files, fsck, state, rows, codec. Only peer uses
 * Pekko, and only raft, group and files use Ratis.
 */
@NullMarked
package flare.metadata;

import org.jspecify.annotations.NullMarked;
