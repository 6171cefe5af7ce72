package flare.model;

import java.util.List;
import java.util.Optional;

/**
 * One part of a completed multipart object.
 *
 * @param number the part number used in the upload
 * @param offset the position of the part's first byte in the object
 */
public record ObjectPart(int number, long offset, long size, Optional<Checksum> checksum) {

    /**
     * Finds a part by number, or throws {@link FlareException} with NO_SUCH_PART. An object that was not uploaded in
     * parts is treated as a single part with number 1.
     *
     * @param known all or some of the object's parts
     */
    public static ObjectPart of(ObjectInfo object, int number, List<ObjectPart> known) {
        if (object.parts() == 0 && number == 1) {
            return new ObjectPart(1, 0, object.size(), object.extras().checksum());
        }
        return known.stream()
                .filter(part -> part.number() == number)
                .findFirst()
                .orElseThrow(() -> new FlareException(
                                Fault.NO_SUCH_PART,
                                "Object " + object.key() + " has no part " + number + "; its part count is "
                                        + Math.max(1, object.parts()))
                        .with("PartNumberRequested", number)
                        .with("ActualPartCount", Math.max(1, object.parts())));
    }

    /**
     * Returns the part's byte range, or empty if the whole object is empty. Throws {@link FlareException} with
     * RANGE_NOT_SATISFIABLE if only this part is empty.
     */
    public Optional<ByteRange> rangeIn(ObjectInfo object) {
        if (object.size() == 0) {
            return Optional.empty();
        } else if (size == 0) {
            throw new FlareException(
                    Fault.RANGE_NOT_SATISFIABLE, "Part " + number + " of " + object.key() + " is empty");
        }
        return Optional.of(new ByteRange(offset, size));
    }
}
