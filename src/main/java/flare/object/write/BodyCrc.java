package flare.object.write;

import flare.chunk.CrcCombiner;
import flare.metadata.Command.NewContent;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.layout.ChunkRecord;
import java.util.zip.CRC32C;

/** Computes the default checksum of an object, its CRC32C, from the chunks' CRCs without reading the data again. */
final class BodyCrc {

    private BodyCrc() {}

    static Checksum of(NewContent content) {
        CrcCombiner combiner = CrcCombiner.CRC32C;
        long crc = 0;
        if (content instanceof NewContent.Inline inline) {
            CRC32C running = new CRC32C();
            running.update(inline.bytes());
            crc = running.getValue();
        } else if (content instanceof NewContent.Blob blob) {
            for (ChunkRecord chunk : blob.chunks()) {
                if (!chunk.isParity()) {
                    crc = combiner.combine(crc, Integer.toUnsignedLong(chunk.crc32c()), chunk.length());
                }
            }
        }
        return new Checksum(ChecksumAlgorithm.CRC32C, combiner.toBase64(crc), Checksum.Type.FULL_OBJECT);
    }
}
