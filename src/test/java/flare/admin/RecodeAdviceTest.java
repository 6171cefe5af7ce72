package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecodeAdviceTest {

    private static final long GIB = 1L << 30;
    private static final Optional<Coding> SCHEME = Optional.of(new Coding(4, 2));

    @Test
    void namesTheGainInSpaceAndSafety() {
        assertThat(advice(SCHEME, Map.of(), 100 * GIB, 1).orElseThrow()).contains("flare recode start", "150.0 GiB");
        assertThat(advice(SCHEME, Map.of(new Coding(2, 2), 2 * GIB), 2 * GIB, 1).orElseThrow())
                .contains("1.0 GiB")
                .doesNotContain("survive");
        assertThat(advice(SCHEME, Map.of(new Coding(2, 1), GIB), GIB, 1).orElseThrow())
                .contains("survive")
                .doesNotContain("free");
    }

    @Test
    void saysNothingWithoutAGain() {
        assertThat(advice(SCHEME, Map.of(), GIB, 10_000)).as("small objects").isEmpty();
        assertThat(advice(SCHEME, Map.of(new Coding(8, 2), GIB), GIB, 1)).isEmpty();
        assertThat(advice(SCHEME, Map.of(SCHEME.get(), GIB), GIB, 1)).isEmpty();
        assertThat(advice(Optional.empty(), Map.of(), GIB, 1)).isEmpty();
    }

    private static Optional<String> advice(
            Optional<Coding> scheme, Map<Coding, Long> coded, long blobBytes, long blobs) {
        return RecodeAdvice.of(
                new ClusterSettings(3, 1 << 20, "round-robin", new CodingPolicy(scheme, false, FailureDomain.DISK)),
                new Query.StripeCounts(coded, 0, 0, Map.of()),
                new Query.Space(true, blobBytes, 0, 0, blobBytes, 0, 0, List.of()),
                new Query.Counts(blobs, blobs, blobs, 0, 0, 0, 0));
    }
}
