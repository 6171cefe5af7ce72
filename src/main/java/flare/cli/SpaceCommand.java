package flare.cli;

import flare.admin.json.SpaceStatus;
import flare.admin.json.SpaceTotals;
import flare.admin.json.history.HistoryTotals;
import flare.cli.common.AdminConnection;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "space",
        description = {
            "Show disk usage by bucket, declared prefix and node, and the available space.",
            "Also explains why the space of deleted objects has not been freed yet. Bucket sizes include "
                    + "all versions and the parts of incomplete uploads, even if they share data."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare space",
            "  flare space --after photos            Show buckets after this name",
            "  flare space --bucket data             Show the prefixes of one bucket",
            "  flare space --json --limit 10000      Print JSON; 'next' names the next page"
        })
final class SpaceCommand implements Runnable {

    @Mixin
    private AdminConnection server;

    @Option(
            names = "--after",
            paramLabel = "BUCKET",
            defaultValue = "",
            description = "List only buckets after this name.")
    private String after;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description =
                    "Maximum number of buckets to list, 1 to 10000, or of folders with --bucket (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(names = "--bucket", paramLabel = "BUCKET", description = "Show only the declared prefixes of this bucket.")
    private @Nullable String bucket;

    @Override
    public void run() {
        if (bucket != null) {
            new PrefixCalls(server, bucket).show(limit);
            return;
        }
        server.get(
                "/admin/space?limit=" + limit + "&after=" + Text.encoded(after),
                SpaceStatus.class,
                SpaceCommand::print);
    }

    /** Returns the one-line summary for {@code flare status}. */
    static String line(SpaceTotals space) {
        return (space.counted() ? Text.bytes(space.stored().bytes()) + " stored" : "usage is being counted") + ", "
                + Text.bytes(space.raw().copyBytes()) + " on data nodes; "
                + Text.bytes(space.room().freeBytes()) + " available; "
                + Text.bytes(space.raw().freedBytes() + space.raw().trashBytes()) + " being reclaimed";
    }

    private static void print(SpaceStatus space, PrintWriter out) {
        totals(space.totals(), out);
        out.println("Raft log  " + Text.bytes(space.raftLogBytes()) + " on all peers together");
        HistoryTotals history = space.history();
        if (history.histories() > 0) {
            out.println("history   " + Text.bytes(history.bytes()) + " of deleted and overwritten objects, in "
                    + Text.count(history.records(), "change") + " of " + Text.count(history.histories(), "bucket"));
        }
        out.println();
        Text.table(
                out,
                List.of("NODE", "USED", "TO BE DELETED", "TRASH", "FREE", "TOTAL"),
                space.nodes(),
                node -> List.of(
                        Integer.toString(node.id()),
                        Text.bytes(node.copyBytes()),
                        Text.bytes(node.freedBytes()),
                        bytesOrUnknown(node.trashBytes()),
                        bytesOrUnknown(node.freeBytes()),
                        bytesOrUnknown(node.totalBytes())));
        out.println();
        boolean counted = space.totals().counted();
        Text.table(
                out,
                List.of("BUCKET", "OBJECTS", "BYTES", "NONCURRENT", "BYTES", "UPLOADS", "BYTES"),
                space.buckets(),
                bucket -> List.of(
                        bucket.name(),
                        Long.toString(bucket.objects()),
                        counted ? Text.bytes(bucket.bytes()) : "?",
                        Long.toString(bucket.olderVersions()),
                        counted ? Text.bytes(bucket.olderBytes()) : "?",
                        Long.toString(bucket.uploads()),
                        counted ? Text.bytes(bucket.uploadBytes()) : "?"));
        if (space.next() != null) {
            out.println("More buckets follow. Continue with --after " + space.next());
        }
        if (!space.prefixes().isEmpty()) {
            out.println();
            PrefixCalls.table(space.prefixes(), out);
        }
        if (!space.waiting().isEmpty()) {
            out.println();
            space.waiting().forEach(reason -> out.println("PENDING   " + reason));
        }
    }

    private static void totals(SpaceTotals totals, PrintWriter out) {
        SpaceTotals.Stored stored = totals.stored();
        SpaceTotals.Raw raw = totals.raw();
        if (totals.counted()) {
            out.println("stored    " + Text.bytes(stored.objectBytes()) + " in objects, "
                    + Text.bytes(stored.olderBytes()) + " in noncurrent versions, " + Text.bytes(stored.uploadBytes())
                    + " in incomplete uploads");
            out.println("blobs     " + Text.bytes(stored.blobBytes()) + " in use, including at least "
                    + Text.bytes(stored.heldBytes()) + " of unused ranges in partly referenced blobs; "
                    + Text.bytes(stored.deadBytes()) + " unreferenced");
        } else {
            out.println("stored    still being counted after an upgrade");
        }
        out.println("on nodes  " + Text.bytes(raw.copyBytes()) + " in copies, " + Text.bytes(raw.freedBytes()) + " in "
                + Text.count(raw.freedCopies(), "copy") + " to be deleted, " + Text.bytes(raw.trashBytes())
                + " in the trash");
        out.println("raw       " + Text.bytes(raw.freeBytes()) + " free of " + Text.bytes(raw.totalBytes())
                + ", including " + Text.bytes(raw.reserveBytes()) + " reserved"
                + (raw.unheardNodes() == 0 ? "" : "; no report yet from " + Text.count(raw.unheardNodes(), "node")));
        if (totals.classes().isEmpty()) {
            out.println("usable    " + describe(totals.room()));
        }
        totals.classes().forEach((name, room) -> out.println("usable    " + describe(room) + " in the class " + name));
    }

    private static String describe(SpaceTotals.Capacity room) {
        return Text.bytes(room.freeBytes()) + " available of " + Text.bytes(room.totalBytes()) + ", with "
                + (room.codingScheme() == null ? "copies=" + room.copies() : "coding=" + room.codingScheme());
    }

    private static String bytesOrUnknown(long bytes) {
        return bytes < 0 ? "?" : Text.bytes(bytes);
    }
}
