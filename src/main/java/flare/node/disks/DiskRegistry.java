package flare.node.disks;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The state that the monitors of all disks share: the current record and each directory's content. Does no I/O. */
final class DiskRegistry {

    private final List<Path> listed;
    private final Map<Path, DiskContent> contents = new HashMap<>();
    private DiskRecord record = DiskRecord.create(Optional.empty());

    DiskRegistry(List<Path> listed) {
        this.listed = listed;
    }

    synchronized DiskRecord record() {
        return record;
    }

    synchronized void update(UnaryOperator<DiskRecord> change) {
        record = change.apply(record);
    }

    synchronized void setContent(Path path, DiskContent content) {
        contents.put(path, content);
    }

    /** Forgets the content of a failed disk, because the disk or its device number may reappear at another path. */
    synchronized void forgetContent(Path path) {
        contents.remove(path);
    }

    synchronized Optional<String> findRefusal(Path path) {
        return DiskRules.findRefusal(path, record, contents);
    }

    /**
     * Like {@link #findRefusal}, but also records the node at the path, so that a clone of the disk cannot be opened
     * too.
     */
    synchronized Optional<String> claim(Path path, UUID node, Mount mount) {
        Optional<String> refusal = findRefusal(path);
        if (refusal.isEmpty()) {
            place(path, node, mount);
        }
        return refusal;
    }

    synchronized void place(Path path, UUID node, Mount mount) {
        record = record.withNode(path, node, mount.point(), DiskRules.hasOwnVolume(path, contents), listed);
    }
}
