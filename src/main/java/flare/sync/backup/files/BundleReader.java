package flare.sync.backup.files;

import flare.metadata.backup.BackupException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and authenticates ranges of a bundle. Ascending ranges continue the same download. A damaged frame fails only
 * the ranges that overlap it, with {@link BackupException}. Thread-safe.
 */
public final class BundleReader implements Closeable {

    private static final int STORED_FRAME_BYTES = FileCipher.FRAME_BYTES + FileCipher.TAG_BYTES;

    private record OpenFile(int number, String name, InputStream bytes, FileCipher cipher) {}

    private final Destination destination;
    private final BackupKey key;
    private final Bundle bundle;
    private final byte[] stored = new byte[STORED_FRAME_BYTES];
    private final byte[] plain = new byte[FileCipher.FRAME_BYTES];
    private @Nullable OpenFile file;
    private int nextFrame;
    private long plainOffset = -1;
    private boolean closed;

    public BundleReader(Repository repository, BackupKey key, Bundle bundle) {
        this.destination = repository.destination();
        this.key = key;
        this.bundle = bundle;
    }

    /** Reads the header of the item at the offset. */
    public Item item(long offset) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(read(offset, Item.HEADER_BYTES));
        return new Item(Item.Id.read(header), header.getLong());
    }

    public synchronized byte[] read(long offset, int length) throws IOException {
        if (closed) {
            throw new IOException("The reader of " + bundle.name() + " is closed");
        }
        if (length < 0 || offset + length > bundle.bytes()) {
            throw new BackupException("bundle " + bundle.name() + " ends within an item");
        }
        byte[] bytes = new byte[length];
        for (int done = 0; done < length; ) {
            int within = (int) ((offset + done) % FileCipher.FRAME_BYTES);
            if (plainOffset != offset + done - within) {
                load(offset + done - within);
            }
            int count = Math.min(length - done, FileCipher.FRAME_BYTES - within);
            System.arraycopy(plain, within, bytes, done, count);
            done += count;
        }
        return bytes;
    }

    private void load(long offset) throws IOException {
        int number = (int) (offset / Bundle.FILE_BYTES);
        int frame = (int) (offset % Bundle.FILE_BYTES / FileCipher.FRAME_BYTES);
        int remaining = bundle.plainBytes(number) - frame * FileCipher.FRAME_BYTES;
        int length = Math.min(remaining, FileCipher.FRAME_BYTES) + FileCipher.TAG_BYTES;
        boolean isLast = remaining <= FileCipher.FRAME_BYTES;
        plainOffset = -1;
        OpenFile open = file == null || file.number != number || frame < nextFrame ? open(number) : file;
        try {
            for (; nextFrame <= frame; nextFrame++) {
                int expected = nextFrame == frame ? length : STORED_FRAME_BYTES;
                if (open.bytes.readNBytes(stored, 0, expected) < expected) {
                    throw new BackupException(open.name + " is truncated");
                }
            }
            if (isLast && open.bytes.read() >= 0) {
                throw new BackupException(open.name + " has bytes after its end");
            }
        } catch (IOException e) {
            closeFile();
            throw e;
        }
        open.cipher.decrypt(frame, isLast, stored, length, plain);
        plainOffset = offset;
    }

    private OpenFile open(int number) throws IOException {
        closeFile();
        String name = Bundle.file(bundle.name(), number);
        InputStream bytes = destination.open(name).orElseThrow(() -> new BackupException(name + " is missing"));
        try {
            file = new OpenFile(
                    number, name, bytes, FileCipher.open(name, key, bytes.readNBytes(FileCipher.HEADER_BYTES)));
            nextFrame = 0;
            return file;
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    private void closeFile() throws IOException {
        OpenFile open = file;
        file = null;
        if (open != null) {
            open.bytes.close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        closeFile();
    }
}
