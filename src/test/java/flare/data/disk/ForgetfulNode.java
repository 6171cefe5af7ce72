package flare.data.disk;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A file or directory of a {@link ForgetfulDisk}, with its current and durable state. Guarded by the disk's lock. */
public sealed interface ForgetfulNode {

    void crash(Luck luck);

    long bytes();

    /** Decides whether an unsynced change survives a crash. */
    interface Luck {
        boolean survives(Object unsynced);
    }

    /** A directory, whose entries become durable with a sync. */
    final class Directory implements ForgetfulNode {

        Map<String, ForgetfulNode> live = new TreeMap<>();
        private Map<String, ForgetfulNode> durable = new TreeMap<>();

        void sync() {
            durable = new TreeMap<>(live);
        }

        @Override
        public void crash(Luck luck) {
            Set<String> names = new TreeSet<>(live.keySet());
            names.addAll(durable.keySet());
            Map<String, ForgetfulNode> left = new TreeMap<>();
            for (String name : names) {
                ForgetfulNode was = durable.get(name);
                ForgetfulNode is = live.get(name);
                ForgetfulNode kept = was == is || !luck.survives(name) ? was : is;
                if (kept != null) {
                    left.put(name, kept);
                }
            }
            live = left;
            durable = new TreeMap<>(left);
            left.values().forEach(node -> node.crash(luck));
        }

        @Override
        public long bytes() {
            return live.values().stream().mapToLong(ForgetfulNode::bytes).sum();
        }
    }

    /**
     * A file whose pages become durable with the next sync. If that sync fails, the pages stay readable until a crash,
     * but are marked clean, so later syncs do not write them.
     */
    final class File implements ForgetfulNode {

        private static final int PAGE_BYTES = 4096;

        private byte[] live = new byte[0];
        private int length;
        private byte[] durable = new byte[0];
        /** Pages that differ from those on the disk. */
        private final BitSet unsaved = new BitSet();
        /** The unsaved pages that the next sync writes. */
        private final BitSet dirty = new BitSet();

        void append(byte[] bytes) {
            if (length + bytes.length > live.length) {
                live = Arrays.copyOf(live, Math.max(2 * live.length, length + bytes.length));
            }
            length += bytes.length;
            writeOver(bytes, length - bytes.length);
        }

        void writeOver(byte[] bytes, int at) {
            if (at + bytes.length > length) {
                throw new IllegalArgumentException(at + bytes.length + " is behind the end");
            }
            if (bytes.length > 0) {
                System.arraycopy(bytes, 0, live, at, bytes.length);
                unsaved.set(at / PAGE_BYTES, (at + bytes.length - 1) / PAGE_BYTES + 1);
                dirty.set(at / PAGE_BYTES, (at + bytes.length - 1) / PAGE_BYTES + 1);
            }
        }

        byte[] read(int from, int to) {
            return Arrays.copyOfRange(live, from, to);
        }

        int length() {
            return length;
        }

        void sync() {
            durable = durable.length == length ? durable : Arrays.copyOf(durable, length);
            dirty.stream().forEach(this::save);
            unsaved.andNot(dirty);
            dirty.clear();
        }

        void failSync() {
            dirty.clear();
        }

        private void save(int page) {
            int from = page * PAGE_BYTES;
            int to = Math.min(from + PAGE_BYTES, Math.min(length, durable.length));
            if (from < to) {
                System.arraycopy(live, from, durable, from, to - from);
            }
        }

        /** Durably replaces the contents without the store's knowledge. */
        void replace(byte[] bytes) {
            live = bytes.clone();
            length = bytes.length;
            durable = bytes.clone();
            unsaved.clear();
            dirty.clear();
        }

        @Override
        public void crash(Luck luck) {
            int kept = durable.length;
            if (length > kept && luck.survives(this)) {
                kept = luck.survives(this) ? length : kept + (length - kept) / 2;
            }
            durable = Arrays.copyOf(durable, kept);
            unsaved.stream().filter(luck::survives).forEach(this::save);
            replace(durable);
        }

        @Override
        public long bytes() {
            return length;
        }
    }
}
