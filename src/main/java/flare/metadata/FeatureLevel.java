package flare.metadata;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The step of the format that a cluster writes. Every command, field and value newer than level 1 is used only once the
 * cluster's level allows it; a node that meets a higher level than it knows stops. Commands name their level in their specs, and
 * so do {@link flare.model.BucketInfo.DocumentKind} and {@link flare.model.Fault}. What is first of a level raises {@link #SUPPORTED}.
 *
 * <p>Level 1 is what version 0.1.0 knows. Level 2 brings {@link Command.DrainNode}, {@link Command.RetireCopy}, when chunks
 * were given copies, for {@link Command.DropCopy#checkedAt}, and which sessions a restore ended.
 * Level 3 brings object lock and quotas, level 4 encryption and lifecycle rules; with it data nodes keep
 * small chunks in packs. Level 5 brings blocked SSE-C, lifecycle rules as they were written, and
 * {@link Command.ResetTime}.
 */
public final class FeatureLevel {

    /** What this version reads and writes at most. */
    public static final int SUPPORTED = 5;

    private FeatureLevel() {}

    /**
     * Voters of which no live session says that they support the level: one that is stopped for its upgrade has none, and may
     * come back as it was.
     */
    public static List<String> votersWithout(int level, Set<String> voters, List<Query.SessionInfo> live) {
        Set<String> supporting = live.stream()
                .filter(session -> session.featureLevel() >= level)
                .map(Query.SessionInfo::process)
                .collect(Collectors.toSet());
        return voters.stream()
                .filter(voter -> !supporting.contains(
                        Command.OpenSession.processOf(voter).toString()))
                .sorted()
                .toList();
    }

    public static void check(String where, int level) throws IOException {
        if (level > SUPPORTED) {
            throw new IOException(where + " is of feature level " + level + ", this version of Flare reads up to "
                    + SUPPORTED + ": start a newer version on this node");
        }
    }
}
