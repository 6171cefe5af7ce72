package flare.metadata.rows;

import flare.metadata.wire.EndedSessionsRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The ids of all ended sessions. They are kept forever, because they distinguish an orphan from a copy of unknown
 * origin (invariant I14). They are stored apart from the live sessions, so that listing the live sessions stays fast.
 * Each row holds a sorted range of ids, and its key is the highest id in that range.
 */
public final class EndedSessions {

    static final int MAX_IDS = 512;

    private EndedSessions() {}

    public static boolean contains(RowReader rows, long id) {
        try (RowScan scan = rows.scan(Family.META, Keys.ended(id), Keys.prefixEnd(Keys.ENDED))) {
            return scan.next() && Collections.binarySearch(decode(scan.value()), id) >= 0;
        }
    }

    static void add(EntryBatch batch, long id) {
        long highest = batch.counters().getHighestEndedSession();
        if (id > highest) {
            append(batch, id, highest);
            batch.counters().setHighestEndedSession(id);
        } else {
            insert(batch, id);
        }
    }

    private static void append(EntryBatch batch, long id, long highest) {
        List<Long> ids = new ArrayList<>();
        byte[] last = highest == 0 ? null : batch.get(Family.META, Keys.ended(highest));
        if (last != null) {
            ids.addAll(decode(last));
        }
        if (ids.size() < MAX_IDS) {
            batch.delete(Family.META, Keys.ended(highest));
        } else {
            ids.clear();
        }
        ids.add(id);
        put(batch, ids);
    }

    private static void insert(EntryBatch batch, long id) {
        List<Long> ids;
        try (RowScan scan = batch.scan(Family.META, Keys.ended(id), Keys.prefixEnd(Keys.ENDED))) {
            if (!scan.next()) {
                throw new IllegalStateException("No stored range of ended sessions covers session " + id);
            }
            ids = decode(scan.value());
        }
        int at = Collections.binarySearch(ids, id);
        if (at >= 0) {
            return;
        }
        ids.add(-at - 1, id);
        if (ids.size() > MAX_IDS) {
            List<Long> lower = ids.subList(0, MAX_IDS / 2);
            put(batch, lower);
            lower.clear();
        }
        put(batch, ids);
    }

    private static void put(EntryBatch batch, List<Long> ids) {
        EndedSessionsRow.Builder row = EndedSessionsRow.newBuilder();
        long before = 0;
        for (long id : ids) {
            row.addGaps(id - before);
            before = id;
        }
        batch.put(Family.META, Keys.ended(before), row.build());
    }

    private static List<Long> decode(byte[] row) {
        List<Long> ids = new ArrayList<>();
        long id = 0;
        for (long gap :
                EntryBatch.parse(Family.META, row, EndedSessionsRow.parser()).getGapsList()) {
            id += gap;
            ids.add(id);
        }
        return ids;
    }
}
