package flare.metadata.files;

import flare.io.DurableFiles;
import flare.metadata.state.ReplicatedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Entries that neither the last readable snapshot has nor the log. Ratis replays from the snapshot on, and would wait for them
 * for ever; where they are missing at the log's end, it would vote and write as if they had never been.
 */
public final class LogGap {

    private static final Logger LOG = LoggerFactory.getLogger(LogGap.class);

    /** Of a peer that has lost what it acknowledged. */
    public static final String WAY_OUT = "replace it by a new peer id, or, if it is alone, import a backup";

    private LogGap() {}

    /**
     * Puts right what a crash left of the log, and takes a snapshot of the state where only that has entries before its begin.
     * Answers the last entry that the log or a snapshot has. Throws {@link IOException} with a sentence, and leaves the log as it
     * is, if entries are damaged or missing.
     *
     * @param current Ratis' directory of the group's log
     */
    public static long close(Path current, ReplicatedState state, Snapshots snapshots) throws IOException {
        long applied = state.applied().index();
        long newest = snapshots.newestIndex();
        // An empty state is at 0, too.
        List<CheckedSegment> segments = TornTail.check(current, Math.max(applied == 0 ? -1 : applied, newest));
        long begin = LogFiles.firstIndex(current).orElse(newest + 1);
        if (applied + 1 < begin) {
            throw new IOException("the log begins at entry " + begin + ", but the state reaches entry " + applied
                    + " only, and no whole snapshot goes further: the entries between are lost on this node. Put back a"
                    + " snapshot, or leave this peer down and replace it by a new peer id");
        }
        long last = segments.stream().mapToLong(CheckedSegment::last).reduce(newest, Math::max);
        if (applied > Math.max(0, last)) {
            // A peer applies nothing that it has not synced, so it has acknowledged more than is there.
            throw new IOException("the state reaches entry " + applied + ", but the log ends at entry " + last
                    + ": files of it are gone from " + current
                    + ". Put them back. Without them this peer must not vote: " + WAY_OUT);
        }
        Snapshots.Snapshot latest = snapshots.latest();
        List<CheckedSegment> kept = deletePassed(segments, index(latest));
        for (CheckedSegment segment : kept) {
            segment.clearTorn();
        }
        if (latest == null ? begin > 0 : latest.position().index() + 1 < begin) {
            LOG.warn(
                    "no readable snapshot reaches the log, which begins at entry {}: taking one at {}", begin, applied);
            snapshots.take(state);
            latest = snapshots.latest();
        }
        for (CheckedSegment segment : kept) {
            closeEnded(segment, index(latest));
        }
        return last;
    }

    private static long index(Snapshots.@Nullable Snapshot snapshot) {
        return snapshot == null ? -1 : snapshot.position().index();
    }

    /**
     * Deletes what lies before a gap, or an overlap, if the snapshot reaches what follows: Ratis would refuse to start, and leaves
     * such segments itself where it can't purge one that has the wrong name. Else throws {@link IOException} with a sentence.
     */
    private static List<CheckedSegment> deletePassed(List<CheckedSegment> segments, long snapshotIndex)
            throws IOException {
        int passed = 0;
        for (int i = 1; i < segments.size(); i++) {
            CheckedSegment before = segments.get(i - 1);
            CheckedSegment next = segments.get(i);
            if (before.last() + 1 != next.first()) {
                if (Math.max(before.last(), next.first() - 1) > snapshotIndex) {
                    throw broken(before, next);
                }
                passed = i;
            }
        }
        for (CheckedSegment segment : segments.subList(0, passed)) {
            Path file = segment.segment().file();
            LOG.warn("{} lies before a gap that the snapshot at entry {} has, and is deleted", file, snapshotIndex);
            Files.delete(file);
        }
        return segments.subList(passed, segments.size());
    }

    private static IOException broken(CheckedSegment before, CheckedSegment next) {
        Path file = before.segment().file();
        Path nextFile = next.segment().file();
        String what = before.last() + 1 < next.first()
                ? "entries " + (before.last() + 1) + " to " + (next.first() - 1) + " are missing between " + file
                        + " and " + nextFile
                : file + " and " + nextFile + " both have entry " + next.first();
        return new IOException(what + ", and no whole snapshot reaches that far. Put the log's files back as they were."
                + " Without them this peer must not vote: " + WAY_OUT);
    }

    /**
     * Gives a segment the name that a crash kept from it; Ratis would neither purge it nor, later, read it.
     *
     * <ul>
     *   <li>Where a new leader lacks entries, Ratis deletes the segments behind, last ones first, cuts this one, and renames it.
     *   <li>One that an installed snapshot has passed is closed right after the installation. Ratis would take no entry behind
     *       the gap.
     * </ul>
     */
    private static void closeEnded(CheckedSegment segment, long snapshotIndex) throws IOException {
        boolean passed = segment.isOpen() && segment.first() <= segment.last() && segment.last() < snapshotIndex;
        if (passed || segment.isCut()) {
            Path file = segment.segment().file();
            LOG.warn("{} ends at entry {}, and is closed there", file, segment.last());
            DurableFiles.rename(file, file.resolveSibling("log_" + segment.first() + "-" + segment.last()));
        }
    }
}
