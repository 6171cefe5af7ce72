package flare.model;

/** A non-empty range of bytes. */
public record ByteRange(long offset, long length) {

    public ByteRange {
        if (offset < 0 || length < 1 || offset > Long.MAX_VALUE - length) {
            throw new IllegalArgumentException("Invalid byte range: offset " + offset + ", length " + length);
        }
    }

    /** Returns the offset of the first byte after the range. */
    public long end() {
        return offset + length;
    }
}
