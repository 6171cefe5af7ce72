package flare.sync.backup.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Writes bundles one after another. It holds one file in memory, so that a failed upload can be repeated. */
public final class BundleWriter {

    /** The memory that a writer needs for a large bundle. */
    public static final int MEMORY_BYTES = (int) FileCipher.storedBytes(Bundle.FILE_BYTES);

    private static final int FRAMES_PER_FILE = Bundle.FILE_BYTES / FileCipher.FRAME_BYTES;

    private final Repository repository;
    private final BackupKey key;
    private final IntConsumer onFrame;
    private final byte[] frame = new byte[FileCipher.FRAME_BYTES];
    private ByteBuffer file = ByteBuffer.allocate((int) FileCipher.storedBytes(FileCipher.FRAME_BYTES));
    private Name name = new Name(0, 0);
    private @Nullable FileCipher cipher;
    private int filled;
    private long frames;

    /** @param onFrame receives the size of each encrypted frame, and may block to limit the rate */
    public BundleWriter(Repository repository, BackupKey key, IntConsumer onFrame) {
        this.repository = repository;
        this.key = key;
        this.onFrame = onFrame;
    }

    public void begin(Name bundle) {
        name = bundle;
        file.clear();
        cipher = null;
        filled = 0;
        frames = 0;
    }

    /** Begins an item. The caller must then write exactly its bytes. */
    public void writeHeader(Item item) throws IOException {
        write(ByteBuffer.allocate(Item.HEADER_BYTES)
                .put(item.id().bytes())
                .putLong(item.length())
                .flip());
    }

    public void writeItem(Item.Id id, byte[] bytes) throws IOException {
        writeHeader(new Item(id, bytes.length));
        write(ByteBuffer.wrap(bytes));
    }

    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            // A full frame waits for the next byte, because only then is it known not to be the last.
            if (filled == frame.length) {
                encryptFrame((frames + 1) % FRAMES_PER_FILE == 0);
            }
            int length = Math.min(bytes.remaining(), frame.length - filled);
            bytes.get(frame, filled, length);
            filled += length;
        }
    }

    /** Makes the bundle durable, and returns its length. */
    public long finish() throws IOException {
        long bytes = frames * frame.length + filled;
        if (filled > 0) {
            encryptFrame(true);
        }
        return bytes;
    }

    /** Deletes the files of an unfinished bundle. */
    public void discard() throws IOException {
        for (int number = 0; number < frames / FRAMES_PER_FILE; number++) {
            repository.destination().delete(Bundle.file(name, number));
        }
    }

    private void encryptFrame(boolean endsFile) throws IOException {
        if (cipher == null) {
            cipher = FileCipher.create(currentFile(), key, file);
        }
        if (file.remaining() < filled + FileCipher.TAG_BYTES) {
            file = ByteBuffer.allocate(Math.min(MEMORY_BYTES, 16 * file.capacity()))
                    .put(file.flip());
        }
        cipher.encrypt((int) (frames % FRAMES_PER_FILE), endsFile, frame, filled, file);
        onFrame.accept(filled + FileCipher.TAG_BYTES);
        if (endsFile) {
            repository.destination().put(currentFile(), file.flip());
            file.clear();
            cipher = null;
        }
        frames++;
        filled = 0;
    }

    private String currentFile() {
        return Bundle.file(name, (int) (frames / FRAMES_PER_FILE));
    }
}
