package flare.harness;

import org.junit.jupiter.api.Tag;

/** Repeats {@link WireCorruptionTest} with 2+2 stripes, so that reads must reconstruct the corrupted shards. */
@Tag("full")
class CodedWireCorruptionTest extends WireCorruptionTest {

    /** About one shard in four gets a flipped bit. */
    @Override
    Layout layout() {
        return new Layout(4, "2+2", 300_000, 800_017);
    }
}
