package flare.data.pack;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An abstract model of the pack protocols. A pack is a list of records, the index is a map that may roll back, and
 * threads are steps in any order, with a crash possible between any two. The model documents the rules that the real
 * classes rely on, and shows that each of them is necessary.
 */
final class PackModel {

    /** Rules that can be disabled. The model must fail if any one of them is disabled. */
    enum Forgotten {
        THE_SYNC_BEFORE_THE_INDEX,
        TORN_COPIES_END_NOTHING,
        ENDS_COME_WITH_WHAT_TAKES_THE_PLACE,
        ENDS_LIVE_AS_LONG_AS_THE_PACK_THEY_NAME,
        THE_TAIL_IS_WRITTEN_AGAIN,
        WHAT_FAILED_IS_WIPED
    }

    private static final int CHUNKS = 6;
    private static final int RECORDS_IN_A_PACK = 6;
    private static final int ABSENT = 0;

    /** The state of a page: on disk, only in the page cache, or lost. */
    private enum Page {
        SAVED,
        DIRTY,
        /** The page's fsync failed. It is still readable, and the next fsync wrongly treats it as saved. */
        BELIEVED,
        BAD
    }

    private record Place(int pack, int at) {}

    private record Row(long generation, Place place) {}

    private static final class Slot {
        final int chunk;
        final int value;
        final long generation;
        final @Nullable Place ends;
        int synced;
        Page header = Page.DIRTY;
        Page data = Page.DIRTY;

        Slot(int chunk, int value, long generation, @Nullable Place ends) {
            this.chunk = chunk;
            this.value = value;
            this.generation = generation;
            this.ends = ends;
        }

        boolean isCopy() {
            return value != ABSENT;
        }
    }

    private static final class Pack {
        final List<Slot> slots = new ArrayList<>();
        int synced;
        boolean closed;
    }

    /** A snapshot of the index. */
    private static final class Index {
        final Map<Integer, Row> rows = new HashMap<>();
        final Set<Place> ended = new HashSet<>();
        final Map<Integer, Integer> marks = new HashMap<>();

        Index copy() {
            Index copy = new Index();
            copy.rows.putAll(rows);
            copy.ended.addAll(ended);
            copy.marks.putAll(marks);
            return copy;
        }

        void end(int chunk, Place location) {
            ended.add(location);
            Row row = rows.get(chunk);
            if (row != null && row.place.equals(location)) {
                rows.remove(chunk);
            }
        }

        void place(int chunk, Row row) {
            Row known = rows.get(chunk);
            if (known == null || known.place.equals(row.place)) {
                rows.put(chunk, row);
            } else if (isGreater(row, known)) {
                ended.add(known.place);
                rows.put(chunk, row);
            } else {
                ended.add(row.place);
            }
        }

        private static boolean isGreater(Row one, Row other) {
            if (one.generation != other.generation) {
                return one.generation > other.generation;
            }
            return one.place.pack != other.place.pack
                    ? one.place.pack > other.place.pack
                    : one.place.at > other.place.at;
        }
    }

    /** A record to write. The last record for a chunk releases the chunk's lock. */
    private record Order(Slot slot, boolean moving, boolean last) {}

    /** One of the two pack writers, for new records or for compaction. */
    private final class Writer {
        final Deque<Order> queue = new ArrayDeque<>();
        final List<Order> group = new ArrayList<>();
        int number;

        @Nullable
        Pack pack;

        boolean synced;

        void step() {
            if (!group.isEmpty()) {
                if (synced) {
                    publish();
                } else {
                    sync();
                }
            } else if (!queue.isEmpty()) {
                append();
            } else if (pack != null && pack.slots.size() >= RECORDS_IN_A_PACK) {
                pack.closed = true;
                pack = null;
            }
        }

        private void append() {
            if (pack == null) {
                pack = new Pack();
                number = ++lastNumber;
                packs.put(number, pack);
            }
            for (int left = 1 + random.nextInt(3); left > 0 && !queue.isEmpty(); left--) {
                Order order = queue.remove();
                order.slot.synced = pack.synced;
                pack.slots.add(order.slot);
                group.add(order);
            }
            if (has(Forgotten.THE_SYNC_BEFORE_THE_INDEX)) {
                synced = true;
            }
        }

        private void sync() {
            Pack here = open();
            int luck = random.nextInt(40);
            if (luck == 0) {
                // The disk has failed: queued writes are never acknowledged, and only a restart helps.
                here.slots.forEach(slot -> {
                    slot.header = failed(slot.header);
                    slot.data = failed(slot.data);
                });
                failed = true;
            } else if (luck == 1) {
                // The disk is full: no record of the group may become live, and the pack is abandoned.
                if (!has(Forgotten.WHAT_FAILED_IS_WIPED)) {
                    here.slots.subList(here.synced, here.slots.size()).forEach(slot -> slot.header = Page.BAD);
                }
                group.forEach(this::giveUp);
                group.clear();
                index.marks.put(number, Integer.MAX_VALUE);
                remember();
                pack = null;
            } else {
                save(here);
                here.synced = here.slots.size();
                synced = true;
            }
        }

        private void giveUp(Order order) {
            if (order.last) {
                claimed.remove(order.slot.chunk);
            }
            if (order.moving) {
                compaction = null;
            } else {
                Set<Integer> may = allowed(order.slot.chunk);
                may.remove(order.slot.value);
            }
        }

        private void publish() {
            Pack here = open();
            int first = here.slots.size() - group.size();
            for (int i = 0; i < group.size(); i++) {
                Slot slot = group.get(i).slot;
                if (slot.ends != null) {
                    index.end(slot.chunk, slot.ends);
                }
                if (slot.isCopy()) {
                    index.place(slot.chunk, new Row(slot.generation, new Place(number, first + i)));
                }
            }
            index.marks.put(number, here.slots.size());
            remember();
            for (Order order : group) {
                if (order.last) {
                    claimed.remove(order.slot.chunk);
                }
                if (!order.moving) {
                    acknowledged.put(order.slot.chunk, new HashSet<>(Set.of(order.slot.value)));
                }
            }
            group.clear();
            synced = false;
        }

        private Pack open() {
            if (pack == null) {
                throw new IllegalStateException("no pack is open");
            }
            return pack;
        }
    }

    /** The compaction of one pack. */
    private final class Compaction {
        final int number;
        final Deque<Integer> left = new ArrayDeque<>();
        boolean trashed;

        Compaction(int number, Pack pack) {
            this.number = number;
            for (int i = 0; i < pack.slots.size(); i++) {
                left.add(i);
            }
        }

        void step() {
            Pack pack = pack(number);
            if (!left.isEmpty()) {
                int at = left.remove();
                if (!moved(pack, at)) {
                    left.add(at);
                }
            } else if (mover.queue.isEmpty() && mover.group.isEmpty()) {
                if (!trashed) {
                    flush();
                    trashed = true;
                    leaving = number;
                } else {
                    packs.remove(number);
                    leaving = 0;
                    index.marks.remove(number);
                    index.ended.removeIf(location -> location.pack == number);
                    remember();
                    compaction = null;
                }
            }
        }

        /** Returns false if another thread holds the chunk's lock. */
        private boolean moved(Pack pack, int at) {
            Slot slot = pack.slots.get(at);
            if (!counts(pack, at)) {
                return true;
            }
            if (claimed.contains(slot.chunk)) {
                return false;
            }
            Place here = new Place(number, at);
            Row row = index.rows.get(slot.chunk);
            boolean live = slot.isCopy()
                    && !index.ended.contains(here)
                    && (row == null || row.place.equals(here) || row.generation < slot.generation);
            if (slot.ends != null
                    && slot.ends.pack != number
                    && packs.containsKey(slot.ends.pack)
                    && (row == null || !row.place.equals(slot.ends))
                    && !has(Forgotten.ENDS_LIVE_AS_LONG_AS_THE_PACK_THEY_NAME)) {
                mover.queue.add(new Order(new Slot(slot.chunk, ABSENT, 0, slot.ends), true, !live));
                claimed.add(slot.chunk);
            }
            if (live) {
                claimed.add(slot.chunk);
                if (has(Forgotten.ENDS_COME_WITH_WHAT_TAKES_THE_PLACE)) {
                    mover.queue.add(new Order(new Slot(slot.chunk, ABSENT, 0, here), true, false));
                    mover.queue.add(new Order(new Slot(slot.chunk, slot.value, slot.generation, null), true, true));
                } else {
                    mover.queue.add(new Order(new Slot(slot.chunk, slot.value, slot.generation, here), true, true));
                }
            }
            return true;
        }
    }

    private final Random random;
    private final Set<Forgotten> forgotten;
    private final TreeMap<Integer, Pack> packs = new TreeMap<>();
    private final Set<Integer> claimed = new HashSet<>();
    /** The values that a read of each chunk may return. */
    private final Map<Integer, Set<Integer>> acknowledged = new HashMap<>();
    /** The chunks in use. A chunk that is hit by a bad sector is replaced by a new one. */
    private final int[] chunks = new int[CHUNKS];

    private final List<Index> history = new ArrayList<>();
    private Index index = new Index();
    private Writer writer = new Writer();
    private Writer mover = new Writer();
    private @Nullable Compaction compaction;
    private int leaving;
    private int lastNumber;
    private int lastValue;
    private int lastChunk;
    private boolean failed;

    PackModel(long seed, Set<Forgotten> forgotten) {
        this.random = new Random(seed);
        this.forgotten = forgotten.isEmpty() ? EnumSet.noneOf(Forgotten.class) : EnumSet.copyOf(forgotten);
        for (int i = 0; i < CHUNKS; i++) {
            chunks[i] = ++lastChunk;
        }
        history.add(index.copy());
    }

    /** Runs the model, and throws an {@link AssertionError} if an acknowledged change is lost. */
    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            if (failed || random.nextInt(60) == 0) {
                restart();
            } else {
                step();
            }
            compare(chunks[random.nextInt(CHUNKS)]);
        }
        restart();
    }

    private void step() {
        int chunk = chunks[random.nextInt(CHUNKS)];
        switch (random.nextInt(10)) {
            case 0, 1 -> write(chunk);
            case 2 -> delete(chunk);
            case 3, 4, 5 -> writer.step();
            case 6, 7 -> mover.step();
            case 8 -> compact();
            default -> {
                if (random.nextInt(50) == 0) {
                    damage();
                }
            }
        }
    }

    private void write(int chunk) {
        if (claimed.add(chunk)) {
            Row row = index.rows.get(chunk);
            int value = ++lastValue;
            allowed(chunk).add(value);
            writer.queue.add(new Order(
                    new Slot(chunk, value, row == null ? 0 : row.generation + 1, row == null ? null : row.place),
                    false,
                    true));
        }
    }

    private void delete(int chunk) {
        Row row = index.rows.get(chunk);
        if (!claimed.contains(chunk) && row != null) {
            claimed.add(chunk);
            allowed(chunk).add(ABSENT);
            writer.queue.add(new Order(new Slot(chunk, ABSENT, 0, row.place), false, true));
        }
    }

    private void compact() {
        if (compaction != null) {
            compaction.step();
            return;
        }
        List<Integer> ready = packs.entrySet().stream()
                .filter(pack -> pack.getValue() != writer.pack && pack.getValue() != mover.pack)
                .map(Map.Entry::getKey)
                .toList();
        if (!ready.isEmpty()) {
            int number = ready.get(random.nextInt(ready.size()));
            compaction = new Compaction(number, pack(number));
        }
    }

    /** Damages a sector, which may lose only the record that is stored there. */
    private void damage() {
        if (packs.isEmpty()) {
            return;
        }
        List<Pack> all = List.copyOf(packs.values());
        Pack pack = all.get(random.nextInt(all.size()));
        if (pack.slots.isEmpty()) {
            return;
        }
        Slot slot = pack.slots.get(random.nextInt(pack.slots.size()));
        if (random.nextBoolean()) {
            slot.header = Page.BAD;
        } else {
            slot.data = Page.BAD;
        }
        for (int i = 0; i < CHUNKS; i++) {
            if (chunks[i] == slot.chunk) {
                chunks[i] = ++lastChunk;
            }
        }
    }

    private void restart() {
        boolean power = random.nextBoolean();
        if (leaving != 0 && random.nextBoolean()) {
            packs.remove(leaving);
        }
        leaving = 0;
        index = random.nextInt(4) == 0
                ? new Index()
                : history.get(random.nextInt(history.size())).copy();
        claimed.clear();
        compaction = null;
        writer = new Writer();
        mover = new Writer();
        failed = false;
        do {
            if (power) {
                packs.values().forEach(this::losePower);
            }
            power = true;
        } while (!recovered());
        history.clear();
        flush();
        for (int chunk : chunks) {
            compare(chunk);
            acknowledged.put(chunk, new HashSet<>(Set.of(read(chunk))));
        }
    }

    /** Runs recovery, and returns false if it was interrupted. */
    private boolean recovered() {
        if (index.rows.values().stream().anyMatch(row -> !packs.containsKey(row.place.pack))) {
            index = new Index();
        }
        Index made = index.copy();
        List<Place> found = new ArrayList<>();
        for (Map.Entry<Integer, Pack> entry : packs.entrySet()) {
            Pack pack = entry.getValue();
            int mark = made.marks.getOrDefault(entry.getKey(), 0);
            if (mark == Integer.MAX_VALUE) {
                continue;
            }
            if (!pack.closed && !has(Forgotten.THE_TAIL_IS_WRITTEN_AGAIN)) {
                for (Slot slot : pack.slots.subList(tail(pack), pack.slots.size())) {
                    slot.header = slot.header == Page.BELIEVED ? Page.DIRTY : slot.header;
                    slot.data = slot.data == Page.BELIEVED ? Page.DIRTY : slot.data;
                }
            }
            if (random.nextInt(20) == 0) {
                return false;
            }
            save(pack);
            for (int at = mark; at < pack.slots.size(); at++) {
                if (counts(pack, at)) {
                    found.add(new Place(entry.getKey(), at));
                }
            }
        }
        for (Place location : found) {
            Slot slot = pack(location.pack).slots.get(location.at);
            if (slot.ends != null) {
                made.end(slot.chunk, slot.ends);
            }
        }
        for (Place location : found) {
            Slot slot = pack(location.pack).slots.get(location.at);
            if (slot.isCopy() && !made.ended.contains(location)) {
                made.place(slot.chunk, new Row(slot.generation, location));
            }
        }
        packs.keySet().forEach(number -> made.marks.put(number, Integer.MAX_VALUE));
        index = made;
        return true;
    }

    private Pack pack(int number) {
        return Objects.requireNonNull(packs.get(number));
    }

    private boolean counts(Pack pack, int at) {
        Slot slot = pack.slots.get(at);
        return slot.header != Page.BAD
                && (pack.closed
                        || at < tail(pack)
                        || !slot.isCopy()
                        || slot.data != Page.BAD
                        || has(Forgotten.TORN_COPIES_END_NOTHING));
    }

    private static int tail(Pack pack) {
        return pack.slots.stream()
                .filter(slot -> slot.header != Page.BAD)
                .mapToInt(slot -> slot.synced)
                .max()
                .orElse(0);
    }

    private void losePower(Pack pack) {
        for (Slot slot : pack.slots) {
            slot.header = afterPowerCut(slot.header);
            slot.data = afterPowerCut(slot.data);
        }
    }

    private Page afterPowerCut(Page page) {
        return page == Page.SAVED || (page != Page.BAD && random.nextBoolean()) ? Page.SAVED : Page.BAD;
    }

    private Page failed(Page page) {
        return page == Page.DIRTY ? (random.nextBoolean() ? Page.SAVED : Page.BELIEVED) : page;
    }

    private static void save(Pack pack) {
        for (Slot slot : pack.slots) {
            slot.header = slot.header == Page.DIRTY ? Page.SAVED : slot.header;
            slot.data = slot.data == Page.DIRTY ? Page.SAVED : slot.data;
        }
    }

    private void remember() {
        history.add(index.copy());
        if (random.nextInt(10) == 0) {
            flush();
        }
    }

    private void flush() {
        history.clear();
        history.add(index.copy());
    }

    private int read(int chunk) {
        Row row = index.rows.get(chunk);
        if (row == null) {
            return ABSENT;
        }
        Pack pack = packs.get(row.place.pack);
        if (pack == null) {
            throw new AssertionError("chunk " + chunk + " lies in a pack that is gone");
        }
        Slot slot = pack.slots.get(row.place.at);
        if (slot.header == Page.BAD || slot.data == Page.BAD || slot.chunk != chunk) {
            throw new AssertionError("chunk " + chunk + " can't be read at " + row.place);
        }
        return slot.value;
    }

    private void compare(int chunk) {
        int found = read(chunk);
        if (!allowed(chunk).contains(found)) {
            throw new AssertionError("chunk " + chunk + " is " + found + ", not one of " + allowed(chunk));
        }
    }

    private Set<Integer> allowed(int chunk) {
        return acknowledged.computeIfAbsent(chunk, fresh -> new HashSet<>(Set.of(ABSENT)));
    }

    private boolean has(Forgotten rule) {
        return forgotten.contains(rule);
    }
}
