package flare.metadata.rows;

import flare.config.ObjectSettings;
import flare.metadata.Extent;
import flare.metadata.codec.KeyCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.PartSizeRow;
import flare.metadata.wire.SealRow;
import flare.metadata.wire.SliceRow;
import flare.metadata.wire.WrappedKeyValue;
import flare.model.BlobId;
import flare.model.ByteRange;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectPart;
import flare.model.encryption.Salt;
import flare.model.encryption.WrappedKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Reads, slices and concatenates {@link ExtentsRow} values, which describe the content of a version or part. */
public final class Extents {

    private Extents() {}

    public static ExtentsRow read(RowReader rows, long version) {
        return rows.existing(
                Family.EXTENTS,
                Keys.number(version),
                ExtentsRow.parser(),
                () -> "Version " + version + " has no extents");
    }

    /** Returns the extents in order. Must not be called for a row whose content is entirely inline. */
    public static List<Extent> of(ExtentsRow row) {
        List<Extent> extents = new ArrayList<>(row.getSlicesCount());
        List<WrappedKey> keys = keys(row);
        for (SliceRow slice : row.getSlicesList()) {
            extents.add(slice.hasSeal() ? encrypted(slice, keys) : stored(slice, slice.getOffset(), slice.getLength()));
        }
        return extents;
    }

    private static Extent stored(SliceRow slice, long offset, long length) {
        return slice.hasInline()
                ? new Extent.InlineBytes(slice.getInline().toByteArray())
                : new Extent.Slice(new BlobId(slice.getSession(), slice.getCounter()), offset, length);
    }

    private static Extent encrypted(SliceRow slice, List<WrappedKey> keys) {
        SealRow encryption = slice.getSeal();
        return new Extent.EncryptedSlice(
                stored(slice, 0, CiphertextSize.of(encryption.getSize())),
                keys.get(encryption.getKey()),
                KeyCodec.decode(encryption.getSalt()),
                encryption.getSize(),
                slice.getOffset(),
                slice.getLength());
    }

    public static List<WrappedKey> keys(ExtentsRow row) {
        return row.getKeysCount() == 0
                ? List.of()
                : row.getKeysList().stream().map(KeyCodec::decode).toList();
    }

    /** Returns a copy of the row with each wrapped key replaced by the key at the same position in {@code keys}. */
    public static ExtentsRow withKeys(ExtentsRow row, List<WrappedKey> keys) {
        if (keys.size() != row.getKeysCount()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The content has " + row.getKeysCount() + " encryption keys, but " + keys.size()
                            + " replacement keys were given");
        }
        return row.toBuilder()
                .clearKeys()
                .addAllKeys(keys.stream().map(KeyCodec::encode).toList())
                .build();
    }

    public static boolean isFullyEncrypted(ExtentsRow row) {
        return row.getInline().isEmpty() && row.getSlicesList().stream().allMatch(SliceRow::hasSeal);
    }

    /** Returns the content marked as encrypted with the given key and salt. {@code size} is the plaintext size. */
    public static ExtentsRow withEncryption(ExtentsRow stored, Salt salt, long size, WrappedKeyValue key) {
        SliceRow.Builder slice = stored.hasInline()
                ? SliceRow.newBuilder().setInline(stored.getInline())
                : stored.getSlices(0).toBuilder();
        slice.setLength(size)
                .setSeal(SealRow.newBuilder().setSalt(KeyCodec.encode(salt)).setSize(size));
        return ExtentsRow.newBuilder().addKeys(key).addSlices(slice).build();
    }

    /** Collects the distinct keys of content that is assembled from slices of other content. */
    private static final class KeyTable {
        private final Map<WrappedKeyValue, Integer> indexes = new LinkedHashMap<>();

        /** Returns the slice with its key index translated from {@code keys} to this table. */
        SliceRow remap(SliceRow slice, List<WrappedKeyValue> keys) {
            if (!slice.hasSeal()) {
                return slice;
            }
            int index = indexes.computeIfAbsent(keys.get(slice.getSeal().getKey()), key -> indexes.size());
            return index == slice.getSeal().getKey()
                    ? slice
                    : slice.toBuilder()
                            .setSeal(slice.getSeal().toBuilder().setKey(index))
                            .build();
        }

        Set<WrappedKeyValue> keys() {
            return indexes.keySet();
        }
    }

    public static ExtentsRow cut(ExtentsRow row, ByteRange range) {
        ExtentsRow.Builder cut = ExtentsRow.newBuilder();
        if (row.hasInline()) {
            return cut.setInline(row.getInline().substring((int) range.offset(), (int) range.end()))
                    .build();
        }
        long start = 0;
        KeyTable keys = new KeyTable();
        for (SliceRow slice : row.getSlicesList()) {
            long from = Math.max(range.offset(), start) - start;
            long until = Math.min(range.end() - start, slice.getLength());
            if (from < until) {
                SliceRow.Builder piece = slice.toBuilder().setLength(until - from);
                // Encrypted inline bytes are decrypted as a unit, so only their offset and length change.
                if (slice.hasInline() && !slice.hasSeal()) {
                    piece.setInline(slice.getInline().substring((int) from, (int) until));
                } else {
                    piece.setOffset(slice.getOffset() + from);
                }
                cut.addSlices(keys.remap(piece.build(), row.getKeysList()));
            }
            start += slice.getLength();
        }
        return cut.addAllKeys(keys.keys()).build();
    }

    /** Concatenates the parts. If they are all inline and small enough in total, the result is inline too. */
    public static ExtentsRow join(List<PartRow> parts) {
        ExtentsRow.Builder joined = ExtentsRow.newBuilder();
        ByteString inline = ByteString.EMPTY;
        boolean allInline = true;
        KeyTable keys = new KeyTable();
        for (PartRow part : parts) {
            ExtentsRow extents = part.getExtents();
            PartSizeRow.Builder size = joined.addPartsBuilder()
                    .setNumber(part.getInfo().getNumber())
                    .setSize(part.getInfo().getSize());
            if (part.getInfo().hasChecksum()) {
                size.setChecksum(part.getInfo().getChecksum());
            }
            allInline &= extents.getSlicesCount() == 0;
            if (!extents.hasInline()) {
                extents.getSlicesList().forEach(slice -> joined.addSlices(keys.remap(slice, extents.getKeysList())));
            } else if (!extents.getInline().isEmpty()) {
                inline = allInline ? inline.concat(extents.getInline()) : inline;
                joined.addSlices(SliceRow.newBuilder()
                        .setLength(extents.getInline().size())
                        .setInline(extents.getInline()));
            }
        }
        if (allInline && inline.size() <= ObjectSettings.MAX_INLINE.bytes()) {
            joined.clearSlices().setInline(inline);
        }
        return joined.addAllKeys(keys.keys()).build();
    }

    /** Returns the number of content bytes that are stored in the row itself. */
    public static long inlineBytes(ExtentsRow row) {
        return row.getInline().size()
                + row.getSlicesList().stream()
                        .mapToLong(slice -> slice.getInline().size())
                        .sum();
    }

    public static List<ObjectPart> parts(ExtentsRow row) {
        List<ObjectPart> parts = new ArrayList<>(row.getPartsCount());
        long offset = 0;
        for (PartSizeRow part : row.getPartsList()) {
            parts.add(part(part, offset));
            offset += part.getSize();
        }
        return parts;
    }

    public static Optional<ObjectPart> part(ExtentsRow row, int number) {
        long offset = 0;
        for (PartSizeRow part : row.getPartsList()) {
            if (part.getNumber() == number) {
                return Optional.of(part(part, offset));
            }
            offset += part.getSize();
        }
        return Optional.empty();
    }

    private static ObjectPart part(PartSizeRow part, long offset) {
        return new ObjectPart(
                part.getNumber(),
                offset,
                part.getSize(),
                part.hasChecksum() ? Optional.of(ValueCodec.decode(part.getChecksum())) : Optional.empty());
    }
}
