package flare.s3.op;

import flare.http.RangeHeader;
import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.route.HeaderList;
import flare.s3.wire.S3Errors;
import java.util.Optional;

/** The value of {@code x-amz-copy-source-range}. Both ends are required and must lie within the source. */
record CopyRange(long first, long last) {

    static CopyRange parse(String text) {
        Optional<RangeHeader> range = RangeHeader.parse(text);
        if (range.isEmpty() || range.get().first() < 0 || range.get().last() == Long.MAX_VALUE) {
            throw S3Errors.invalid(HeaderList.COPY_RANGE, text, "in the form bytes=first-last");
        }
        return new CopyRange(range.get().first(), range.get().last());
    }

    /**
     * Throws INVALID_REQUEST if the range starts beyond the source, and INVALID_ARGUMENT if it ends beyond the source.
     * The range is never shortened to fit.
     */
    ByteRange within(long size) {
        if (first >= size) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The range " + this + " starts beyond the source object, which has " + size + " bytes");
        }
        if (last >= size) {
            throw FlareException.ofArgument(
                    HeaderList.COPY_RANGE,
                    toString(),
                    "The range " + this + " ends beyond the source object, which has " + size + " bytes");
        }
        return new ByteRange(first, last - first + 1);
    }

    @Override
    public String toString() {
        return "bytes=" + first + "-" + last;
    }
}
