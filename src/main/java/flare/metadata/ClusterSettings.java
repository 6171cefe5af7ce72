package flare.metadata;

import flare.model.DiskClass;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import java.util.List;
import java.util.Optional;

/**
 * Replicated cluster-wide settings. The configuration file only provides their initial values.
 *
 * @param wantedCopies the number of copies per replicated chunk
 * @param chunkBytes the size of every chunk of a replicated blob except the last
 * @param placementStrategy {@code round-robin} or {@code consistent-hash}
 * @param diskClass the class that {@code coding} applies to. It is the default class, except in the result of {@link #in}.
 * @param declared the class besides the default one, while the cluster has such disks
 */
public record ClusterSettings(
        int wantedCopies,
        int chunkBytes,
        String placementStrategy,
        CodingPolicy coding,
        DiskClass diskClass,
        Optional<DeclaredClass> declared) {

    /** @param scheme the scheme that the coordinator has chosen for these disks, or empty if they hold copies */
    public record DeclaredClass(DiskClass kind, Optional<Coding> scheme) {}

    /** Creates settings without disk classes. */
    public ClusterSettings(int wantedCopies, int chunkBytes, String placementStrategy, CodingPolicy coding) {
        this(wantedCopies, chunkBytes, placementStrategy, coding, DiskClass.DEFAULT, Optional.empty());
    }

    /** Creates settings without erasure coding. */
    public ClusterSettings(int wantedCopies, int chunkBytes, String placementStrategy) {
        this(wantedCopies, chunkBytes, placementStrategy, CodingPolicy.OFF);
    }

    public ClusterSettings withDeclared(Optional<DeclaredClass> changed) {
        return new ClusterSettings(wantedCopies, chunkBytes, placementStrategy, coding, diskClass, changed);
    }

    /** Returns the class whose disks are of this kind. That is the default class unless the kind is declared. */
    public DiskClass resolve(DiskClass kind) {
        return declared.isPresent() && declared.get().kind() == kind ? kind : DiskClass.DEFAULT;
    }

    /** Returns the settings for writing to disks of a kind. New data survives as many failures there as in the default class. */
    public ClusterSettings in(DiskClass kind) {
        if (resolve(kind) == DiskClass.DEFAULT) {
            return this;
        }
        int tolerated =
                Math.min(wantedCopies - 1, coding.scheme().map(Coding::parity).orElse(wantedCopies));
        Optional<Coding> scheme = declared.flatMap(DeclaredClass::scheme).filter(own -> own.parity() >= tolerated);
        return new ClusterSettings(
                wantedCopies,
                chunkBytes,
                placementStrategy,
                new CodingPolicy(scheme, true, coding.domain()),
                kind,
                declared);
    }

    /** Returns the settings of each class, starting with the default one. */
    public List<ClusterSettings> classes() {
        return declared.map(other -> List.of(this, in(other.kind()))).orElseGet(() -> List.of(this));
    }

    /** Returns ssd or hdd, or empty in a cluster without classes. */
    public Optional<String> nameOf(DiskClass own) {
        return declared.map(other -> (own == DiskClass.DEFAULT ? other.kind().opposite() : own).label());
    }
}
