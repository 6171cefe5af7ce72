package flare.model.prefix;

import flare.model.BucketName;
import java.util.List;

/**
 * The usage of a declared prefix.
 *
 * @param counted false while the existing objects are being counted. The counters are then lower bounds.
 * @param omitted the number of further folders that have a counter
 */
public record PrefixUsage(BucketName bucket, PrefixRule rule, boolean counted, List<Counter> counters, int omitted) {

    public PrefixUsage {
        counters = List.copyOf(counters);
    }

    /**
     * The components are also JSON fields of the admin API.
     *
     * @param folder empty for the counter that the folders beyond {@link PrefixRule#MAX_FOLDERS} share
     * @param olderVersions the number of noncurrent versions and delete markers
     */
    public record Counter(
            String folder, long objects, long bytes, long olderVersions, long olderBytes, long uploadBytes) {

        public long totalBytes() {
            return bytes + olderBytes + uploadBytes;
        }
    }
}
