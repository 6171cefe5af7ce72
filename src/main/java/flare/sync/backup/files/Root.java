package flare.sync.backup.files;

import flare.metadata.backup.BackupException;
import flare.metadata.backup.BackupHeader;
import flare.metadata.backup.StoreSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a backup that no other backup shares.
 *
 * @param fileKeys the keys that encrypted objects need, the newest last
 */
public record Root(BackupHeader header, List<byte[]> fileKeys) {

    private static final Item.Id HEADER = new Item.Id(0, 1);
    private static final Item.Id FILE_KEY = new Item.Id(0, 2);
    private static final Item.Id SEGMENTS = new Item.Id(0, 3);
    private static final int IDS_PER_ITEM = 4096;

    /** Writes the ids of the segments, and then the rest. The header comes last, so a root without it is incomplete. */
    public static final class Writer {

        private final BundleWriter bundle;
        private final Name name;
        private final ByteArrayOutputStream ids = new ByteArrayOutputStream();

        public Writer(BundleWriter bundle, Name name) {
            this.bundle = bundle;
            this.name = name;
            bundle.begin(name);
        }

        public void add(Item.Id segment) throws IOException {
            if (ids.size() == IDS_PER_ITEM * Item.Id.BYTES) {
                flush();
            }
            ids.writeBytes(segment.bytes());
        }

        private void flush() throws IOException {
            bundle.writeItem(SEGMENTS, ids.toByteArray());
            ids.reset();
        }

        public Bundle finish(Root root) throws IOException {
            flush();
            for (byte[] key : root.fileKeys) {
                bundle.writeItem(FILE_KEY, key);
            }
            bundle.writeItem(HEADER, root.header.encode());
            return new Bundle(name, Bundle.Kind.ROOT, bundle.finish(), name);
        }
    }

    /** Reads the root of a backup, and passes the ids of its metadata segments to the visitor. */
    public static Root read(
            Repository repository, BackupKey key, Manifest backup, StoreSnapshot.Visitor<Item.Id> segments)
            throws IOException {
        List<byte[]> fileKeys = new ArrayList<>();
        for (Bundle bundle : backup.bundles(Bundle.Kind.ROOT)) {
            try (BundleReader reader = new BundleReader(repository, key, bundle)) {
                for (long offset = 0; offset < bundle.bytes() && bundle.name().equals(backup.name()); ) {
                    Item item = reader.item(offset);
                    byte[] bytes = reader.read(offset + Item.HEADER_BYTES, (int) item.length());
                    offset += item.bundleBytes();
                    if (item.id().equals(HEADER)) {
                        return new Root(BackupHeader.decode(bytes), fileKeys);
                    } else if (item.id().equals(FILE_KEY)) {
                        fileKeys.add(bytes);
                    } else {
                        for (ByteBuffer ids = ByteBuffer.wrap(bytes); ids.hasRemaining(); ) {
                            segments.visit(Item.Id.read(ids));
                        }
                    }
                }
            }
        }
        throw new BackupException(
                "the list of the metadata of backup " + backup.name().number() + " is incomplete");
    }
}
