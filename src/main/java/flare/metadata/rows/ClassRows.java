package flare.metadata.rows;

import flare.metadata.ClusterSettings;
import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.NodeRow;
import flare.metadata.wire.UsageRow;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeState;
import flare.model.text.Plurals;
import java.util.List;
import java.util.stream.Stream;

/** Decides whether a disk class can store data as safely as the default class. */
public record ClassRows(RowReader rows) {

    private static final int MAX_CHECKED_PARTS = 16;

    public ClusterSettings settings() {
        return ValueCodec.decode(MetaRows.cluster(rows)).settings();
    }

    /** Returns the class whose disks are of this kind. Fails with INVALID_REQUEST if there is none, or if it is too small. */
    public DiskClass require(DiskClass kind) {
        ClusterSettings settings = settings();
        if (settings.declared().isEmpty()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "This store has no disk classes. Add disks, and declare them in flare.hdd-disks or flare.ssd-disks");
        }
        if (settings.resolve(kind) == DiskClass.DEFAULT) {
            return DiskClass.DEFAULT;
        }
        List<NodeRow> own = members(kind);
        int copies = settings.wantedCopies();
        long neededZones = Math.min(copies, zones(members(DiskClass.DEFAULT)));
        if (own.size() < copies || zones(own) < neededZones) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The class " + kind.label() + " needs " + Plurals.count(copies, "disk")
                            + (neededZones > 1 ? " on " + neededZones + " machines or zones" : "")
                            + " to protect data as well as the other disks do, but has " + own.size()
                            + (neededZones > 1 ? " on " + zones(own) : ""));
        }
        return kind;
    }

    /** Fails with CONFLICT if the declared class stores data, but has too few disks for more copies. */
    public void requireDisksForCopies(int copies) {
        settings().declared().ifPresent(declared -> {
            int disks = members(declared.kind()).size();
            if (disks < copies && storesData(declared.kind())) {
                throw new FlareException(
                        Fault.CONFLICT,
                        copies + " copies need as many disks in the class "
                                + declared.kind().label() + ", which has " + disks + ". Add disks first");
            }
        });
    }

    private boolean storesData(DiskClass kind) {
        return rows.list(
                        Family.NODE,
                        scan -> DiskClass.ofField(EntryBatch.parse(Family.NODE, scan.value(), NodeRow.parser())
                                                .getDiskClass())
                                        == kind
                                && rows.readOr(Family.USAGE, scan.key(), UsageRow.getDefaultInstance())
                                                .getCopies()
                                        > 0)
                .contains(true);
    }

    /**
     * Returns true if a version has data on the SSDs and is not marked for the hard disks yet. The parts of a
     * multipart version can be in different classes, because each gets its class when it is uploaded. Only a sample of
     * them is checked, because a page of versions could otherwise need millions of lookups.
     */
    public boolean needsMove(long version) {
        ExtentsRow extents = rows.readOr(Family.EXTENTS, Keys.number(version), ExtentsRow.getDefaultInstance());
        ClusterSettings settings = settings();
        ExtentsRow.Builder sample = ExtentsRow.newBuilder();
        int parts = extents.getSlicesCount();
        int sampled = Math.min(parts, MAX_CHECKED_PARTS);
        for (int index = 0; index < sampled; index++) {
            sample.addSlices(extents.getSlices(index * (parts - 1) / Math.max(1, sampled - 1)));
        }
        return !extents.getTransitioned()
                && classesOf(sample.build())
                        .anyMatch(kind -> settings.resolve(kind) != settings.resolve(DiskClass.HDD));
    }

    /** Returns the class of each blob, or of its latest successor. */
    public Stream<DiskClass> classesOf(ExtentsRow extents) {
        return extents.getSlicesList().stream()
                .filter(slice -> !slice.hasInline())
                .map(slice -> BlobRows.row(rows, BlobRows.latest(rows, BlobRows.blobOf(slice))))
                .map(blob -> DiskClass.ofField(blob.getDiskClass()));
    }

    /** Lists the nodes of a class. LOST nodes count, because they are expected to return or be replaced. */
    public List<NodeRow> members(DiskClass diskClass) {
        return rows.list(Family.NODE, scan -> EntryBatch.parse(Family.NODE, scan.value(), NodeRow.parser())).stream()
                .filter(node -> DiskClass.ofField(node.getDiskClass()) == diskClass)
                .filter(node -> switch (NodeState.valueOf(node.getState())) {
                    case ACTIVE, LOST -> true;
                    case DRAINING, REMOVED -> false;
                })
                .toList();
    }

    private static long zones(List<NodeRow> nodes) {
        return nodes.stream().map(NodeRow::getZone).distinct().count();
    }
}
