package flare.admin.json;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The data that is stored with erasure coding.
 *
 * @param bytesByScheme the logical size of the data in each scheme, such as 4+2
 * @param parityBytes the size of the parity shards
 * @param missingShards the shards that are on no node and must be rebuilt
 */
public record StripeStatus(Map<String, Long> bytesByScheme, long parityBytes, long missingShards) {

    public StripeStatus {
        bytesByScheme = Collections.unmodifiableMap(new TreeMap<>(bytesByScheme));
    }

    /** Returns the logical size of the data in all schemes. */
    public long bytes() {
        return bytesByScheme.values().stream().mapToLong(Long::longValue).sum();
    }
}
