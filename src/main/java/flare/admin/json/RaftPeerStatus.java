package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * A member of the metadata's Raft group. The term and the indexes are -1 if the member does not respond.
 *
 * @param role leader, follower, candidate, listener or unreachable
 * @param voter whether the member counts toward the majority
 * @param term the term of the member's last log entry
 * @param lag the number of committed entries that the member has not applied, or -1 if unknown
 * @param directory the member's metadata directory on its machine, or null if unknown
 */
public record RaftPeerStatus(
        String id,
        String address,
        String role,
        boolean voter,
        long term,
        long committedIndex,
        long appliedIndex,
        long lag,
        @Nullable String directory) {}
