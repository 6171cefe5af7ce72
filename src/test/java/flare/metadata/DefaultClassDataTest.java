package flare.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.DiskClass;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DefaultClassDataTest {

    private static final Coding NARROW = new Coding(2, 1);
    private static final Coding WIDE = new Coding(4, 2);

    @Test
    void ignoresTheStripesOfTheDeclaredClassWhileTheirSchemeIsInEffect() {
        ClusterSettings settings = withNarrowHardDisks(new Coding(3, 1));

        assertThat(settings.in(DiskClass.HDD).coding().scheme()).contains(NARROW);
        assertThat(codedBytes(settings)).isEmpty();
    }

    @Test
    void countsThemOnceTheDefaultSchemeHasMoreParity() {
        ClusterSettings settings = withNarrowHardDisks(WIDE);

        assertThat(settings.in(DiskClass.HDD).coding().scheme()).isEmpty();
        assertThat(codedBytes(settings)).containsEntry(NARROW, 1000L);
    }

    private static ClusterSettings withNarrowHardDisks(Coding standard) {
        CodingPolicy policy = new CodingPolicy(Optional.of(standard), true, FailureDomain.DISK);
        return new ClusterSettings(3, 8 << 20, "round-robin", policy)
                .withDeclared(Optional.of(new ClusterSettings.DeclaredClass(DiskClass.HDD, Optional.of(NARROW))));
    }

    private static Map<Coding, Long> codedBytes(ClusterSettings settings) {
        return DefaultClassData.of(
                        settings,
                        new Query.Space(true, 1000, 0, 0, 1000, 0, 0, List.of()),
                        new Query.StripeCounts(Map.of(NARROW, 1000L), 500, 0, Map.of()),
                        new ActiveDisks(List.of()))
                .codedBytes();
    }
}
