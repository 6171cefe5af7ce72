package flare.repair.check;

import flare.metadata.Query;
import flare.model.BlobId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Identifies blobs that were created after a point in time. A blob is new if its session was opened later, or if its
 * counter is at or above the write mark that its session had at that time. Skipping new blobs lets a scan finish even
 * if clients write faster than the scan reads.
 */
final class PassBounds {

    private final Map<Long, Long> writeMarks = new HashMap<>();
    private final long newestSession;

    PassBounds(List<Query.SessionInfo> live) {
        live.forEach(session -> writeMarks.put(session.id(), session.writeMark()));
        // Session ids are log indexes, so the newest session has the highest id. With no sessions, no blob is new.
        newestSession = live.stream().mapToLong(Query.SessionInfo::id).max().orElse(Long.MAX_VALUE);
    }

    boolean isNew(BlobId blob) {
        Long mark = writeMarks.get(blob.session());
        return blob.session() > newestSession || (mark != null && blob.counter() >= mark);
    }
}
