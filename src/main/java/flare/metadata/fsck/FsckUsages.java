package flare.metadata.fsck;

import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.UsageRow;
import flare.model.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/** Checks the recorded usage of each node against the usage computed from its copies. */
final class FsckUsages {

    static final class Usage {
        long copies;
        long bytes;
        long freed;
        long freedBytes;
        long pending;
    }

    private final RowReader rows;
    private final FsckFindings findings;
    private final Map<NodeId, Usage> usages = new TreeMap<>();

    FsckUsages(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
    }

    Usage of(NodeId node) {
        return usages.computeIfAbsent(node, id -> new Usage());
    }

    /** Compares the stored usage counters with the totals from the scan. Call it after all copies are counted. */
    void check(CountersRow counters) {
        Usage all = new Usage();
        rows.forEach(Family.USAGE, scan -> {
            findings.row();
            of(Keys.nodeOf(scan.key()));
        });
        usages.forEach((node, counted) -> {
            UsageRow recorded = rows.readOr(Family.USAGE, Keys.node(node), UsageRow.getDefaultInstance());
            compare("copies", node, recorded.getCopies(), counted.copies, UsageRow.Builder::setCopies);
            compare("bytes", node, recorded.getBytes(), counted.bytes, UsageRow.Builder::setBytes);
            compare("copies to be deleted", node, recorded.getFreed(), counted.freed, UsageRow.Builder::setFreed);
            compare(
                    "bytes to be deleted",
                    node,
                    recorded.getFreedBytes(),
                    counted.freedBytes,
                    UsageRow.Builder::setFreedBytes);
            compare("pending copies", node, recorded.getPending(), counted.pending, UsageRow.Builder::setPending);
            if (rows.get(Family.NODE, Keys.node(node)) == null) {
                findings.problem("node " + node + " holds copies, but is not in the node map");
            }
            all.freed += counted.freed;
            all.pending += counted.pending;
        });
        findings.compare(
                "copies to be deleted",
                counters.getFreed(),
                all.freed,
                batch -> batch.counters().setFreed(all.freed));
        findings.compare(
                "pending copies",
                counters.getPending(),
                all.pending,
                batch -> batch.counters().setPending(all.pending));
    }

    private void compare(
            String subject, NodeId node, long recorded, long counted, ObjLongConsumer<UsageRow.Builder> setter) {
        findings.compare(
                subject + " on node " + node, recorded, counted, batch -> setter.accept(batch.usage(node), counted));
    }
}
