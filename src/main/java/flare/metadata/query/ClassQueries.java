package flare.metadata.query;

import flare.metadata.ClusterSettings;
import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.rows.ClassRows;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.wire.ExtentsRow;
import flare.model.BucketInfo.DocumentKind;
import flare.model.DiskClass;
import flare.model.lifecycle.StorageClasses;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the disk class for new data, and compares it with that of stored data. */
final class ClassQueries {

    static final HandlerTable<ClassQueries> HANDLERS = new HandlerTable<ClassQueries>()
            .onQuery(Query.ChooseClass.class, ClassQueries::choose)
            .onQuery(Query.RequireClass.class, (queries, query) -> queries.classes.require(query.kind()))
            .onQuery(Query.IsInClass.class, ClassQueries::isIn);

    private final RowReader rows;
    private final ClassRows classes;

    ClassQueries(RowReader rows) {
        this.rows = rows;
        this.classes = new ClassRows(rows);
    }

    private DiskClass choose(Query.ChooseClass choose) {
        Optional<DiskClass> kind = StorageClasses.COLD.contains(choose.storageClass())
                ? Optional.of(DiskClass.HDD)
                : Optional.ofNullable(rows.get(
                                Family.DOCUMENT, Keys.document(choose.bucket(), DocumentKind.DISK_CLASS.name())))
                        .map(DiskClass::ofDocument);
        return kind.filter(_ -> classes.settings().declared().isPresent())
                .map(classes::require)
                .orElse(DiskClass.DEFAULT);
    }

    private Boolean isIn(Query.IsInClass query) {
        ClusterSettings settings = classes.settings();
        ExtentsRow extents = rows.readOr(Family.EXTENTS, Keys.number(query.version()), ExtentsRow.getDefaultInstance());
        return classes.classesOf(extents)
                .flatMap(now -> extents.getTransitioned() ? Stream.of(now, DiskClass.HDD) : Stream.of(now))
                .allMatch(kind -> settings.resolve(kind) == query.diskClass());
    }
}
