package flare.metadata.backup;

import flare.util.Hashes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Produces the bytes of a backup piece by piece. The source files must not change while they are read. The backup is
 * complete only if it is read to the end. Only one thread at a time may read. Any thread may close the source once
 * reading has stopped.
 */
public final class BackupSource implements Closeable {

    private static final int PIECE_BYTES = 256 * 1024;

    private static final class OpenFile {
        private final TarHeader header;
        private final InputStream bytes;
        private final MessageDigest digest = Hashes.sha256();
        private long left;

        private OpenFile(TarHeader header, InputStream bytes) {
            this.header = header;
            this.bytes = bytes;
            this.left = header.size();
        }
    }

    private final BackupHeader header;
    private final Deque<Path> files = new ArrayDeque<>();
    private final Closeable onClose;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final List<FileDigest> digests = new ArrayList<>();
    private @Nullable OpenFile open;
    private boolean ended;
    private volatile boolean preemptible;

    /**
     * @param directory the directory to back up, which must contain only the metadata's data files
     * @param onClose a resource that is closed exactly once, together with this source
     */
    public BackupSource(BackupHeader header, Path directory, Closeable onClose) throws IOException {
        this.header = header;
        this.onClose = onClose;
        try (Stream<Path> children = Files.list(directory)) {
            children.sorted().forEach(files::add);
        }
        if (files.size() > BackupLayout.MAX_FILES) {
            throw new IOException(directory + " has " + files.size() + " files, but a backup allows at most "
                    + BackupLayout.MAX_FILES);
        }
    }

    public BackupHeader header() {
        return header;
    }

    /** Returns the size of the files that have not been read yet. */
    long remainingBytes() {
        return files.stream().mapToLong(file -> file.toFile().length()).sum();
    }

    public boolean begun() {
        return begun.get();
    }

    /** Lets another export abort this one. */
    void allowPreemption() {
        preemptible = true;
    }

    public boolean isPreemptible() {
        return preemptible;
    }

    public boolean closed() {
        return closed.get();
    }

    /** Returns the next non-empty piece, or empty at the end. */
    public Optional<byte[]> next() throws IOException {
        if (closed.get()) {
            throw new IOException("This backup was aborted; start a new one");
        }
        if (begun.compareAndSet(false, true)) {
            return Optional.of(encodeFile(BackupLayout.HEADER, header.encode()));
        }
        OpenFile file = open;
        if (file != null) {
            return Optional.of(piece(file));
        }
        Path path = files.poll();
        if (path != null) {
            return Optional.of(begin(path));
        }
        if (ended) {
            return Optional.empty();
        }
        ended = true;
        ByteArrayOutputStream end = new ByteArrayOutputStream();
        end.writeBytes(encodeFile(BackupLayout.DIGESTS, FileDigest.encode(digests)));
        end.writeBytes(new byte[BackupLayout.END_BYTES]);
        return Optional.of(end.toByteArray());
    }

    /** Returns the backup as a stream. Closing the stream closes this source. */
    public InputStream asStream() {
        return new InputStream() {
            private InputStream piece = InputStream.nullInputStream();

            @Override
            public int read() throws IOException {
                return hasMore() ? piece.read() : -1;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return length == 0 ? 0 : hasMore() ? piece.read(into, offset, length) : -1;
            }

            private boolean hasMore() throws IOException {
                if (piece.available() == 0) {
                    piece = new ByteArrayInputStream(next().orElse(new byte[0]));
                }
                return piece.available() > 0;
            }

            @Override
            public void close() throws IOException {
                BackupSource.this.close();
            }
        };
    }

    /**
     * Closes the source. Concurrent calls block until it is closed, because their callers may then delete the files.
     */
    @Override
    public synchronized void close() throws IOException {
        if (closed.compareAndSet(false, true)) {
            OpenFile file = open;
            try (onClose) {
                if (file != null) {
                    file.bytes.close();
                }
            }
        }
    }

    private byte[] begin(Path path) throws IOException {
        String name = BackupLayout.STATE + Objects.requireNonNull(path.getFileName());
        OpenFile file = new OpenFile(new TarHeader(name, Files.size(path)), Files.newInputStream(path));
        open = file;
        byte[] block = file.header.encode(modifiedSeconds());
        if (file.left > 0) {
            return block;
        }
        finish(file);
        return block;
    }

    /** Reads the next piece of a file. The last piece includes the tar padding. */
    private byte[] piece(OpenFile file) throws IOException {
        byte[] piece = file.bytes.readNBytes((int) Math.min(PIECE_BYTES, file.left));
        if (piece.length == 0) {
            throw new IOException(file.header.name() + " is " + file.left + " bytes shorter than its expected size of "
                    + file.header.size());
        }
        file.digest.update(piece);
        file.left -= piece.length;
        if (file.left > 0) {
            return piece;
        }
        finish(file);
        ByteArrayOutputStream last = new ByteArrayOutputStream(piece.length + TarHeader.BLOCK_BYTES);
        last.writeBytes(piece);
        last.writeBytes(new byte[file.header.padding()]);
        return last.toByteArray();
    }

    private void finish(OpenFile file) throws IOException {
        open = null;
        file.bytes.close();
        digests.add(new FileDigest(file.header, file.digest.digest()));
    }

    private byte[] encodeFile(String name, byte[] content) {
        TarHeader file = new TarHeader(name, content.length);
        digests.add(new FileDigest(file, Hashes.sha256().digest(content)));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(file.encode(modifiedSeconds()));
        bytes.writeBytes(content);
        bytes.writeBytes(new byte[file.padding()]);
        return bytes.toByteArray();
    }

    private long modifiedSeconds() {
        return Math.max(0, header.taken().getEpochSecond());
    }
}
