package flare.metadata;

import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The data in the default disk class, for decisions about its coding. The totals do not tell the classes apart, so in a store
 * with classes, this is an estimate from the usage of the nodes.
 *
 * @param storedBytes the logical size of the data
 * @param codedBytes the part of that size that is stored in each scheme
 */
public record DefaultClassData(long storedBytes, Map<Coding, Long> codedBytes) {

    /** @param disks the nodes of the default class */
    public static DefaultClassData of(
            ClusterSettings settings, Query.Space space, Query.StripeCounts stripes, ActiveDisks disks) {
        if (settings.declared().isEmpty()) {
            return new DefaultClassData(
                    space.counted() ? space.blobBytes() : disks.estimateLogicalBytes(settings.wantedCopies()),
                    stripes.bytesByScheme());
        }
        Optional<Coding> own = settings.coding().scheme();
        Map<Coding, Long> coded = new HashMap<>(stripes.bytesByScheme());
        settings.in(settings.declared().get().kind())
                .coding()
                .scheme()
                .filter(other -> !own.equals(Optional.of(other)))
                .ifPresent(coded::remove);
        double factor = own.map(Coding::spaceFactor).orElse((double) settings.wantedCopies());
        return new DefaultClassData((long) (disks.estimateLogicalBytes(1) / factor), coded);
    }
}
