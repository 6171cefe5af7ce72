package flare.sync.copy;

import flare.model.Checksum;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts in which a version is uploaded.
 *
 * @param sizes empty for an upload in a single request
 * @param isOriginal true if the version was uploaded to the source in the same parts
 */
public record PartLayout(List<Long> sizes, boolean isOriginal) {

    private static final long MIB = 1024 * 1024;

    /** The limits of S3, which are also Flare's defaults. */
    private static final long MIN_PART_BYTES = 5 * MIB;

    private static final long MAX_REQUEST_BYTES = 5 * 1024 * MIB;
    private static final int MAX_PARTS = 10_000;

    private static final Pattern MULTIPART_ETAG = Pattern.compile("[0-9a-fA-F]{32}-([1-9][0-9]{0,3}|10000)");

    public static PartLayout of(Version version, Content content) {
        int parts = partCount(version);
        if (parts == 0 && version.size() <= MAX_REQUEST_BYTES) {
            return new PartLayout(List.of(), true);
        }
        List<Long> original = parts <= 1 ? List.of(version.size()) : content.readPartSizes(parts);
        return isValid(original, version.size())
                ? new PartLayout(original, true)
                : new PartLayout(equalParts(version.size(), parts), false);
    }

    /** Returns true if an upload in these parts can have the version's checksum. */
    public boolean preserves(Checksum checksum) {
        return checksum.type() == Checksum.Type.COMPOSITE
                ? isOriginal && !sizes.isEmpty()
                : sizes.isEmpty() || checksum.algorithm().isCrc();
    }

    /** Returns the number of parts that the ETag states, or 0 if the version is not from a multipart upload. */
    static int partCount(Version version) {
        Matcher etag = MULTIPART_ETAG.matcher(version.etag());
        return etag.matches() ? Integer.parseInt(etag.group(1)) : 0;
    }

    static boolean isValid(List<Long> sizes, long totalBytes) {
        return !sizes.isEmpty()
                && sizes.stream().mapToLong(size -> size).sum() == totalBytes
                && sizes.stream().allMatch(size -> size >= 0 && size <= MAX_REQUEST_BYTES)
                && sizes.subList(0, sizes.size() - 1).stream().allMatch(size -> size >= MIN_PART_BYTES);
    }

    /** Splits into parts of whole mebibytes, as most clients do. */
    static List<Long> equalParts(long totalBytes, int wantedParts) {
        long wanted = Math.ceilDiv(totalBytes, Math.max(1, wantedParts));
        long needed = Math.max(MIN_PART_BYTES, Math.ceilDiv(totalBytes, MAX_PARTS));
        long partBytes = Math.ceilDiv(Math.max(needed, Math.min(wanted, MAX_REQUEST_BYTES)), MIB) * MIB;
        List<Long> sizes = new ArrayList<>();
        for (long offset = 0; offset < totalBytes || sizes.isEmpty(); offset += partBytes) {
            sizes.add(Math.min(partBytes, totalBytes - offset));
        }
        return sizes;
    }
}
