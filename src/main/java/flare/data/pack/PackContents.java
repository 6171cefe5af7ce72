package flare.data.pack;

import flare.data.disk.Disk;
import flare.data.pack.PackRecord.Located;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The records of a pack: as its end lists them, or found one by one where it has no whole end.
 *
 * <p>Of the latter, what was written last is the <i>tail</i>: whether it was ever durable can't be known. A copy in it counts
 * only if its data is right, too, as a torn one was never acknowledged, and must not end the copy that it was to replace.
 *
 * @param records that count, in order
 * @param end where the last one ends
 * @param tail where the tail begins; {@code end} if there is none
 * @param isDamaged whether the disk could not read some of it
 */
record PackContents(List<Located> records, int end, int tail, boolean isClosed, boolean isDamaged) {

    /** Read at once where there is no record, until the next one is found. */
    private static final int WINDOW_BYTES = 256 * 1024;
    /** Read for one header, and passed over where the disk can't read. */
    private static final int SECTOR_BYTES = 4096;

    /** @param from begin of a record; what lies before it is known, and durable. A pack that was closed is read whole. */
    static PackContents read(PackFile format, Disk.DiskFile file, int from) throws IOException {
        Optional<PackContents> listed = listed(format, file);
        return listed.isPresent() ? listed.get() : new Search(format, file).run(from);
    }

    private static Optional<PackContents> listed(PackFile format, Disk.DiskFile file) throws IOException {
        long size = file.size();
        if (size < PackFile.HEADER_BYTES + PackFile.TRAILER_BYTES) {
            return Optional.empty();
        }
        Optional<ByteBuffer> trailer = read(file, size - PackFile.TRAILER_BYTES, PackFile.TRAILER_BYTES);
        Optional<Integer> at = trailer.flatMap(bytes -> format.contentsAt(bytes, size));
        if (at.isEmpty()) {
            return Optional.empty();
        }
        int end = at.get();
        return read(file, end, (int) (size - end))
                .flatMap(format::contents)
                .map(records -> new PackContents(records, end, end, true, false));
    }

    /** Empty if it can't be read, or ends early. */
    private static Optional<ByteBuffer> read(Disk.DiskFile file, long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        return PackReader.fill(file, position, bytes) ? Optional.of(bytes.flip()) : Optional.empty();
    }

    /** Goes from record to record, and over what is none to the next. */
    private static final class Search {

        private final PackFile format;
        private final Disk.DiskFile file;
        private final long size;
        private final List<Located> found = new ArrayList<>();
        private ByteBuffer window = ByteBuffer.allocate(0);
        private long windowAt;
        private boolean damaged;

        Search(PackFile format, Disk.DiskFile file) throws IOException {
            this.format = format;
            this.file = file;
            this.size = file.size();
        }

        PackContents run(int from) throws IOException {
            int end = from;
            int tail = from;
            long at = from;
            while (at + PackFile.RECORD_HEADER_BYTES <= size) {
                if (!isInWindow(at) && !look(at, at == end ? SECTOR_BYTES : WINDOW_BYTES)) {
                    damaged = true;
                    at = (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
                    continue;
                }
                int offset = (int) at;
                Optional<PackRecord> record = format.decode(window.duplicate().position((int) (at - windowAt)), offset);
                if (record.isPresent()) {
                    found.add(new Located(new PackLocation(format.number(), offset), record.get()));
                    tail = Math.max(tail, record.get().synced());
                    end = offset + record.get().bytes();
                }
                at += record.map(PackRecord::bytes).orElse(PackFile.ALIGNMENT);
            }
            List<Located> counting = new ArrayList<>();
            for (Located located : found) {
                if (located.place().offset() < tail
                        || !located.record().isCopy()
                        || PackReader.isWhole(format, file, located)) {
                    counting.add(located);
                } else {
                    // Torn, most likely. If it was the disk's fault, somebody may still want it.
                    damaged |= at(located) + located.record().bytes() <= size
                            && read(file, at(located), located.record().bytes()).isEmpty();
                }
            }
            return new PackContents(counting, end, Math.min(tail, end), false, damaged);
        }

        private static long at(Located located) {
            return located.place().offset();
        }

        private boolean isInWindow(long at) {
            return at >= windowAt && at + PackFile.RECORD_HEADER_BYTES <= windowAt + window.limit();
        }

        /** Reads on from here; what little it takes, if the disk can't read much. */
        private boolean look(long at, int wanted) throws IOException {
            for (int length : new int[] {wanted, PackFile.RECORD_HEADER_BYTES}) {
                Optional<ByteBuffer> bytes = read(file, at, (int) Math.min(length, size - at));
                if (bytes.isPresent()) {
                    window = bytes.get();
                    windowAt = at;
                    return true;
                }
            }
            return false;
        }
    }
}
