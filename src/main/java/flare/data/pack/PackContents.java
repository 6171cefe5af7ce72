package flare.data.pack;

import flare.data.disk.Disk;
import flare.data.pack.PackRecord.Located;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The records of a pack, read from its table of contents, or found by a scan if it has no valid table.
 *
 * <p>In a scanned pack, the last group written is the <i>tail</i>, which may never have become durable. A copy in the
 * tail is accepted only if its data is intact. A partly written copy was never acknowledged, so it must not replace an
 * earlier copy.
 *
 * @param records the valid records, in file order
 * @param end the offset after the last record
 * @param tail the offset of the tail, or {@code end} if there is no tail
 * @param isDamaged true if part of the file was unreadable
 */
record PackContents(List<Located> records, int end, int tail, boolean isClosed, boolean isDamaged) {

    /** The number of bytes per read when the scan searches a damaged region for the next valid record. */
    private static final int WINDOW_BYTES = 256 * 1024;
    /** The read size for a single header, and the amount that is skipped after a read error. */
    private static final int SECTOR_BYTES = 4096;

    /**
     * Reads the records from offset {@code from} on. A pack with a table of contents is always read completely. Throws
     * {@link UnreadablePackException} at the first read error.
     */
    static PackContents read(PackFile format, Disk.DiskFile file, int from) throws IOException {
        Optional<PackContents> listed = fromTableOfContents(format, file);
        return listed.isPresent() ? listed.get() : new Scan(format, file, false).run(from);
    }

    /** Like {@link #read(PackFile, Disk.DiskFile, int)}, but skips unreadable parts of the file. */
    static PackContents salvage(PackFile format, Disk.DiskFile file, int from) throws IOException {
        try {
            return read(format, file, from);
        } catch (UnreadablePackException e) {
            return new Scan(format, file, true).run(from);
        }
    }

    private static Optional<PackContents> fromTableOfContents(PackFile format, Disk.DiskFile file) throws IOException {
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

    /** Returns the bytes, or empty if the file is too short. */
    private static Optional<ByteBuffer> read(Disk.DiskFile file, long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        return PackReader.fill(file, position, bytes) ? Optional.of(bytes.flip()) : Optional.empty();
    }

    /** A sequential scan that follows the records and skips invalid bytes between them. */
    private static final class Scan {

        private final PackFile format;
        private final Disk.DiskFile file;
        private final long size;
        private final boolean skipsErrors;
        private final List<Located> found = new ArrayList<>();
        private ByteBuffer window = ByteBuffer.allocate(0);
        private long windowAt;
        private boolean damaged;

        Scan(PackFile format, Disk.DiskFile file, boolean skipsErrors) throws IOException {
            this.format = format;
            this.file = file;
            this.size = file.size();
            this.skipsErrors = skipsErrors;
        }

        PackContents run(int from) throws IOException {
            int end = from;
            int tail = from;
            long at = from;
            while (at + PackFile.RECORD_HEADER_BYTES <= size) {
                if (!isInWindow(at) && !fillWindow(at, at == end ? SECTOR_BYTES : WINDOW_BYTES)) {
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
            List<Located> valid = new ArrayList<>();
            for (Located located : found) {
                try {
                    if (located.location().offset() < tail
                            || !located.record().isCopy()
                            || PackReader.isIntact(format, file, located)) {
                        valid.add(located);
                    }
                } catch (UnreadablePackException e) {
                    if (!skipsErrors) {
                        throw e;
                    }
                    damaged = true;
                }
            }
            return new PackContents(valid, end, Math.min(tail, end), false, damaged);
        }

        private boolean isInWindow(long at) {
            return at >= windowAt && at + PackFile.RECORD_HEADER_BYTES <= windowAt + window.limit();
        }

        /**
         * Fills the read buffer from the given offset. After a read error, retries with the size of one record header.
         */
        private boolean fillWindow(long at, int wanted) throws IOException {
            for (int length : new int[] {wanted, PackFile.RECORD_HEADER_BYTES}) {
                ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(length, size - at));
                if (skipsErrors ? PackReader.tryFill(file, at, bytes) : PackReader.fill(file, at, bytes)) {
                    window = bytes.flip();
                    windowAt = at;
                    return true;
                }
            }
            return false;
        }
    }
}
