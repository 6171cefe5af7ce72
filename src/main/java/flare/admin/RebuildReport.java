package flare.admin;

import flare.admin.json.NodeStatus;
import flare.admin.json.RebuildStatus;
import flare.metadata.RebuildProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Combines the stored progress of a rebuild with the work that remains, which is known even before the rebuild starts. */
final class RebuildReport {

    /** A rebuild counts as waiting if it has made no progress for this long. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private static final Duration SHOW_FINISHED_FOR = Duration.ofDays(1);

    private RebuildReport() {}

    /**
     * Returns empty if there is nothing to rebuild and no rebuild has finished recently.
     *
     * @param stalled true if the heal worker is known not to be working
     */
    static Optional<RebuildStatus> of(
            Optional<RebuildProgress> stored,
            List<NodeStatus> nodes,
            long missingShards,
            boolean stalled,
            Instant now) {
        Optional<RebuildProgress> unfinished = stored.filter(progress -> !progress.isFinished());
        if (!stalled
                && unfinished.isPresent()
                && unfinished.get().doneBytes() > 0
                && isWithin(MAX_PAUSE, unfinished.get(), now)) {
            return unfinished.map(RebuildReport::running);
        }
        long left = leftBytes(nodes, missingShards);
        if (left > 0) {
            long done = unfinished.map(RebuildProgress::doneBytes).orElse(0L);
            long worked = unfinished.map(RebuildReport::workedSeconds).orElse(0L);
            return Optional.of(new RebuildStatus(RebuildStatus.WAITING, done, done + left, 0, worked, null, null));
        }
        return stored.filter(progress -> progress.isFinished() && isWithin(SHOW_FINISHED_FOR, progress, now))
                .map(RebuildReport::finished);
    }

    private static long leftBytes(List<NodeStatus> nodes, long missingShards) {
        long onFailedNodes = nodes.stream()
                .filter(node -> node.state().equals("lost") || (node.state().equals("draining") && !node.readable()))
                .mapToLong(NodeStatus::bytes)
                .sum();
        return onFailedNodes
                + RebuildProgress.estimateMissingBytes(
                        missingShards,
                        nodes.stream().mapToLong(NodeStatus::bytes).sum(),
                        nodes.stream().mapToLong(NodeStatus::copies).sum());
    }

    private static RebuildStatus running(RebuildProgress progress) {
        return new RebuildStatus(
                RebuildStatus.RUNNING,
                progress.doneBytes(),
                progress.doneBytes() + progress.leftBytes(),
                bytesPerSecond(progress),
                workedSeconds(progress),
                1 + progress.leftBytes() / bytesPerSecond(progress),
                null);
    }

    private static RebuildStatus finished(RebuildProgress progress) {
        return new RebuildStatus(
                RebuildStatus.FINISHED,
                progress.doneBytes(),
                progress.doneBytes(),
                progress.doneBytes() == 0 ? 0 : bytesPerSecond(progress),
                workedSeconds(progress),
                null,
                Instant.ofEpochSecond(progress.updatedMillis() / 1000).toString());
    }

    private static long bytesPerSecond(RebuildProgress progress) {
        return Math.max(1, Math.round(1000.0 * progress.doneBytes() / Math.max(1, progress.workedMillis())));
    }

    /** Rounds up, so that a short rebuild does not appear to have taken no time. */
    private static long workedSeconds(RebuildProgress progress) {
        return progress.doneBytes() == 0 ? 0 : Math.max(1, (progress.workedMillis() + 999) / 1000);
    }

    private static boolean isWithin(Duration limit, RebuildProgress progress, Instant now) {
        return now.toEpochMilli() - progress.updatedMillis() < limit.toMillis();
    }
}
