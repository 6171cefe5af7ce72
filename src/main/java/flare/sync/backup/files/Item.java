package flare.sync.backup.files;

import flare.model.BlobId;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** A blob or a metadata segment in a bundle. Its id and its length precede its bytes. */
public record Item(Id id, long length) {

    public static final int HEADER_BYTES = Id.BYTES + Long.BYTES;

    /** The origin of a blob, or the keyed hash of a segment. */
    public record Id(long high, long low) {

        public static final int BYTES = 2 * Long.BYTES;

        public static Id of(BlobId origin) {
            return new Id(origin.session(), origin.counter());
        }

        public static Id read(ByteBuffer from) {
            return new Id(from.getLong(), from.getLong());
        }

        public byte[] bytes() {
            return ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
        }
    }

    public long bundleBytes() {
        return HEADER_BYTES + length;
    }

    /** Parses the form of {@link #toString}. */
    static Item parse(String text) {
        Id id = new Id(HexFormat.fromHexDigitsToLong(text, 0, 16), HexFormat.fromHexDigitsToLong(text, 16, 32));
        return new Item(id, Long.parseLong(text.substring(33)));
    }

    @Override
    public String toString() {
        return HexFormat.of().formatHex(id.bytes()) + ":" + length;
    }
}
