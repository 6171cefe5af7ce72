package flare.sync.backup.files;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * A sequence of items that is stored in one or more encrypted files. It never changes, and is deleted as a whole.
 *
 * @param bytes the length of the sequence before encryption
 * @param index the file that lists the items
 */
public record Bundle(Name name, Kind kind, long bytes, Name index) {

    static final int FILE_BYTES = 16 << 20;

    public enum Kind {
        BLOBS,
        METADATA,
        /** Lists the metadata segments of one backup, and has that backup's name. No index lists it. */
        ROOT
    }

    static String file(Name name, int number) {
        return String.format(Locale.ROOT, "%s%02x/%s-%d", Repository.DATA, name.suffix() & 0xff, name, number);
    }

    public List<String> files() {
        return IntStream.range(0, fileCount())
                .mapToObj(number -> file(name, number))
                .toList();
    }

    private int fileCount() {
        return (int) Math.ceilDiv(bytes, FILE_BYTES);
    }

    int plainBytes(int file) {
        return (int) Math.min(FILE_BYTES, bytes - (long) file * FILE_BYTES);
    }

    /** Returns the total size of the files. */
    public long storedBytes() {
        return IntStream.range(0, fileCount())
                .mapToLong(file -> FileCipher.storedBytes(plainBytes(file)))
                .sum();
    }
}
