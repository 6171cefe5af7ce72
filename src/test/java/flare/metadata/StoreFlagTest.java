package flare.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class StoreFlagTest {

    @Test
    void keepsTheWorkerNamesOfExistingStores() {
        assertThat(Arrays.stream(StoreFlag.values()).map(flag -> flag.set().worker()))
                .containsExactlyInAnyOrder(
                        "initial-coding",
                        "new-store",
                        "chosen-copies",
                        "chosen-coding",
                        "chosen-domain",
                        "minio-store",
                        "restored-store",
                        "restored-upgrade",
                        "root-credentials",
                        "root-credentials-removed",
                        "fetching-data",
                        "rehearsal");
    }
}
