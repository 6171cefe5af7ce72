package flare.metadata.backup;

import flare.model.text.Plurals;
import flare.util.Hashes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads and verifies a backup as a stream. Every bit is covered by a checksum or a digest, or must be zero. The reader
 * keeps only a single buffer and the digest of each file in memory.
 */
public final class BackupReader {

    /** Receives the files of a backup. They are not verified until {@link #read} has returned. */
    public interface Target {

        /** Receives the header before any file is opened. May throw an exception to reject the backup. */
        void header(BackupHeader header) throws IOException;

        /** Opens the output for a file, whose name has no directory part. The reader closes the stream. */
        OutputStream file(String name) throws IOException;
    }

    /** Discards the files, for verification only. */
    public static final Target DISCARD = new Target() {
        @Override
        public void header(BackupHeader header) {}

        @Override
        public OutputStream file(String name) {
            return OutputStream.nullOutputStream();
        }
    };

    private static final int PIECE_BYTES = 256 * 1024;

    private final InputStream in;
    private final Target target;
    private final byte[] piece = new byte[PIECE_BYTES];
    private final List<FileDigest> found = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private long position;
    private long stateBytes;

    private BackupReader(InputStream in, Target target) {
        this.in = in;
        this.target = target;
    }

    /** Reads the whole backup. Throws {@link BackupException} if it is damaged or incomplete. */
    public static BackupReport read(InputStream in, Target target) throws IOException {
        return new BackupReader(in, target).read();
    }

    /** Reads only the header, and does not verify the rest. */
    static BackupHeader readHeader(InputStream in) throws IOException {
        return new BackupReader(in, DISCARD).readHeader();
    }

    private BackupReport read() throws IOException {
        BackupHeader header = readHeader();
        target.header(header);
        while (true) {
            TarHeader file = nextFile();
            if (file.name().equals(BackupLayout.DIGESTS)) {
                compare(FileDigest.decode(readSmallFile(file, BackupLayout.MAX_DIGESTS_BYTES)));
                readEnd();
                return new BackupReport(header, found.size() - 1, stateBytes);
            }
            readStateFile(file);
        }
    }

    private BackupHeader readHeader() throws IOException {
        byte[] block = new byte[TarHeader.BLOCK_BYTES];
        fill(block, block.length);
        TarHeader file;
        try {
            file = TarHeader.decode(block).orElseThrow(() -> new BackupException("it begins with zeros"));
        } catch (BackupException e) {
            throw new BackupException("not a Flare metadata backup: " + e.getMessage());
        }
        if (!file.name().equals(BackupLayout.HEADER)) {
            throw new BackupException("not a Flare metadata backup: it begins with '" + file.name() + "'");
        }
        byte[] text = readSmallFile(file, BackupLayout.MAX_HEADER_BYTES);
        found.add(new FileDigest(file, Hashes.sha256().digest(text)));
        return BackupHeader.decode(text);
    }

    private TarHeader nextFile() throws IOException {
        byte[] block = new byte[TarHeader.BLOCK_BYTES];
        long at = position;
        fill(block, block.length);
        try {
            return TarHeader.decode(block)
                    .orElseThrow(() -> new BackupException("the backup ends without its list of digests"));
        } catch (BackupException e) {
            throw new BackupException("the backup is damaged at byte " + at + ": " + e.getMessage());
        }
    }

    private void readStateFile(TarHeader file) throws IOException {
        if (!file.name().startsWith(BackupLayout.STATE)) {
            throw new BackupException("the backup contains the unexpected file '" + file.name() + "'");
        }
        if (!names.add(file.name()) || names.size() > BackupLayout.MAX_FILES) {
            throw new BackupException("the backup contains '" + file.name() + "' twice, or more than "
                    + BackupLayout.MAX_FILES + " files");
        }
        MessageDigest digest = Hashes.sha256();
        try (OutputStream out = target.file(file.name().substring(BackupLayout.STATE.length()))) {
            long left = file.size();
            while (left > 0) {
                int length = (int) Math.min(piece.length, left);
                fill(piece, length);
                digest.update(piece, 0, length);
                out.write(piece, 0, length);
                left -= length;
            }
        }
        skipPadding(file);
        stateBytes += file.size();
        found.add(new FileDigest(file, digest.digest()));
    }

    private void compare(List<FileDigest> expected) throws BackupException {
        for (int i = 0; i < Math.min(expected.size(), found.size()); i++) {
            if (!expected.get(i).equals(found.get(i))) {
                throw new BackupException(
                        "the backup is damaged: expected " + expected.get(i) + ", found " + found.get(i));
            }
        }
        if (expected.size() != found.size()) {
            throw new BackupException("the backup is damaged: expected " + Plurals.count(expected.size(), "file")
                    + ", found " + found.size());
        }
    }

    private byte[] readSmallFile(TarHeader file, int maxBytes) throws IOException {
        if (file.size() > maxBytes) {
            throw new BackupException("the backup is damaged: '" + file.name() + "' has " + file.size()
                    + " bytes, but the maximum is " + maxBytes);
        }
        byte[] content = new byte[(int) file.size()];
        fill(content, content.length);
        skipPadding(file);
        return content;
    }

    private void skipPadding(TarHeader file) throws IOException {
        byte[] padding = new byte[file.padding()];
        fill(padding, padding.length);
        if (!TarHeader.isZero(padding, 0, padding.length)) {
            throw new BackupException("the backup is damaged after '" + file.name() + "', before byte " + position);
        }
    }

    /** Reads the tar end marker (two zero blocks) and any zero padding that a tar tool added after it. */
    private void readEnd() throws IOException {
        fill(piece, BackupLayout.END_BYTES);
        int length = BackupLayout.END_BYTES;
        while (length > 0) {
            if (!TarHeader.isZero(piece, 0, length)) {
                throw new BackupException("unexpected data after the end of the backup (" + position + " bytes read)");
            }
            length = in.readNBytes(piece, 0, piece.length);
            position += length;
        }
    }

    private void fill(byte[] into, int length) throws IOException {
        int read = in.readNBytes(into, 0, length);
        position += read;
        if (read < length) {
            throw new BackupException(
                    "the backup is truncated: it ends at byte " + position + ", before its end marker");
        }
    }
}
