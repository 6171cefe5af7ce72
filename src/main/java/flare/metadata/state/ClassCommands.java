package flare.metadata.state;

import flare.metadata.ClusterSettings.DeclaredClass;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.ClassRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.model.DiskClass;
import flare.model.Fault;
import java.util.Optional;

/** Keeps the declared disk class and its scheme in the cluster's settings. */
final class ClassCommands {

    static final HandlerTable<ClassCommands> HANDLERS =
            new HandlerTable<ClassCommands>().on(Command.SetClassCoding.class, ClassCommands::setCoding);

    private final ApplyContext entry;
    private final EntryBatch batch;

    ClassCommands(ApplyContext entry) {
        this.entry = entry;
        this.batch = entry.batch();
    }

    /** Records the class of a new node. Fails with CONFLICT if the other kind is declared. */
    void declare(DiskClass kind) {
        Optional<DeclaredClass> known = declared();
        ApplyContext.require(
                known.isEmpty() || known.get().kind() == kind,
                Fault.CONFLICT,
                () -> "This store declares its " + kind.opposite().label() + " disks, and all others count as "
                        + kind.label() + ". Remove flare." + kind.label() + "-disks");
        if (known.isEmpty()) {
            put(Optional.of(new DeclaredClass(kind, Optional.empty())));
        }
    }

    void forgetIfEmpty() {
        if (ClusterCommands.nodes(batch).stream()
                .noneMatch(node -> node.hasDiskClass() && !ClusterCommands.isRemoved(node))) {
            put(Optional.empty());
        }
    }

    private Command.Done setCoding(Command.SetClassCoding set) {
        entry.requireTerm(set.term());
        declared().ifPresent(known -> put(Optional.of(new DeclaredClass(known.kind(), set.scheme()))));
        return new Command.Done();
    }

    private Optional<DeclaredClass> declared() {
        return new ClassRows(batch).settings().declared();
    }

    private void put(Optional<DeclaredClass> declared) {
        ClusterState old = ValueCodec.decode(MetaRows.cluster(batch));
        batch.put(
                Family.META,
                Keys.CLUSTER,
                ValueCodec.encode(new ClusterState(
                        old.clusterId(),
                        old.featureLevel(),
                        old.epoch(),
                        old.settings().withDeclared(declared))));
    }
}
