package flare.cli;

import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import flare.admin.json.LocatedObject;
import flare.admin.json.LocatedObject.Piece;
import flare.admin.json.LocatedObject.Stripe;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.util.ExactLong;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "object",
        aliases = "objects",
        description = "Show where an object's data is stored.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare object locate my-object",
            "  flare object locate cat.jpg --bucket photos --verify",
            "  flare object locate cat.jpg --version-id 00000000000a1b2c --json",
        })
final class ObjectCommand extends CommandGroup {

    private static final int PAGE = 256;

    /** The number of chunks per request with {@code --verify}, which reads every copy before responding. */
    private static final int VERIFIED_PAGE = 16;

    /**
     * The timeout for one page with {@code --verify}. The server verifies a page in two batches, and each batch may
     * take up to a minute.
     */
    private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(3);

    @Command(
            name = "locate",
            description = {
                "List an object's chunks and the node, zone and state of each copy.",
                "A copy's state is located (stored), pending (being created) or freed (awaiting deletion).",
                "For erasure-coded data, the parity shards and the state of each stripe follow its data shards."
            },
            footerHeading = "%nExit status: ",
            footer =
                    "1 if a replicated chunk has no copy, if a stripe has too few available shards, or if a copy is corrupt, missing or cannot be verified.")
    int locate(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "KEY", description = "Object key.") String key,
            @Option(
                            names = "--bucket",
                            paramLabel = "NAME",
                            defaultValue = "object",
                            description = "Bucket name (default: object).")
                    String bucket,
            @Option(
                            names = "--version-id",
                            paramLabel = "ID",
                            description = "Version id (default: the current version).")
                    @Nullable
                    String version,
            @Option(
                            names = "--verify",
                            description = "Read and verify every copy. Corrupt copies are quarantined and healed.")
                    boolean verify) {
        server.setNotFoundHint("This command looked for the key '" + key + "' in the bucket '" + bucket
                + "'. Name the bucket with --bucket, not as part of the key. 'flare bucket list' shows the buckets.");
        String path = "/admin/objects/locate?bucket=" + Text.encoded(bucket) + "&key=" + Text.encoded(key)
                + (version == null ? "" : "&version=" + Text.encoded(version)) + "&verify=" + verify + "&limit="
                + (verify ? VERIFIED_PAGE : PAGE);
        Pieces pieces = new Pieces(next -> {
            String page = next == null ? path : path + "&from=" + next;
            return verify
                    ? server.fetch(page, LocatedObject.class, VERIFY_TIMEOUT)
                    : server.fetch(page, LocatedObject.class);
        });
        server.show(Located.of(pieces), ObjectCommand::print);
        return pieces.intact ? 0 : ExitCode.FAILURE;
    }

    private interface Pages {
        /** @param from the byte offset at which the page starts, or null for the first page */
        LocatedObject page(@Nullable Long from);
    }

    /** Fetches an object's pieces page by page, because the full list may not fit in memory. */
    private static final class Pieces implements Iterator<Piece> {
        private final Pages pages;
        private final LocatedObject first;
        private LocatedObject page;
        private Iterator<Piece> left;
        /** True while every piece so far is readable and no copy has failed verification. */
        private boolean intact = true;

        private Pieces(Pages pages) {
            this.pages = pages;
            this.first = pages.page(null);
            this.page = first;
            this.left = first.pieces().iterator();
        }

        @Override
        public boolean hasNext() {
            while (!left.hasNext() && page.next() != null) {
                page = pages.page(page.next());
                if (page.internalVersion() != first.internalVersion()) {
                    throw new CommandFailedException(
                            "The object was overwritten while it was being listed. Run the command again.");
                }
                left = page.pieces().iterator();
            }
            return left.hasNext();
        }

        @Override
        public Piece next() {
            if (!hasNext()) {
                throw new NoSuchElementException("No more pieces");
            }
            Piece piece = left.next();
            intact &= isIntact(piece);
            return piece;
        }
    }

    /** All pages of a {@link LocatedObject} combined. */
    record Located(
            String bucket,
            String key,
            String version,
            @JsonSerialize(using = ExactLong.class) long internalVersion,
            String etag,
            long size,
            String lastModified,
            Iterator<Piece> pieces) {

        private static Located of(Pieces pieces) {
            LocatedObject object = pieces.first;
            return new Located(
                    object.bucket(),
                    object.key(),
                    object.version(),
                    object.internalVersion(),
                    object.etag(),
                    object.size(),
                    object.lastModified(),
                    pieces);
        }
    }

    private static boolean isIntact(Piece piece) {
        Stripe stripe = piece.stripe();
        if (stripe != null) {
            return stripe.spareShards() >= 0
                    && passedChecks(piece.copies())
                    && stripe.parity().stream().allMatch(parity -> passedChecks(parity.copies()));
        }
        return piece.chunk() == null || (isLocated(piece.copies()) && passedChecks(piece.copies()));
    }

    private static boolean isLocated(List<LocatedObject.Copy> copies) {
        return copies.stream().anyMatch(copy -> copy.state().equals("located"));
    }

    private static boolean passedChecks(List<LocatedObject.Copy> copies) {
        return copies.stream()
                .allMatch(copy -> copy.check() == null || copy.check().equals("sound"));
    }

    private static void print(Located object, PrintWriter out) {
        out.println(object.bucket() + "/" + object.key() + ", version " + object.version() + ", "
                + Text.bytes(object.size()) + ", ETag " + object.etag() + ", last modified " + object.lastModified());
        row(out, "OFFSET", "LENGTH", "CHUNK", "CRC32C", "NODE", "ZONE", "STATE", "CHECK", "NOTE");
        Stripe current = null;
        while (object.pieces().hasNext()) {
            Piece piece = object.pieces().next();
            Stripe next = piece.stripe();
            if (current != null && (next == null || !next.id().equals(current.id()))) {
                print(current, out);
            }
            current = next;
            print(piece, out);
        }
        if (current != null) {
            print(current, out);
        }
    }

    /** The leading columns of the rows that show one chunk's copies. */
    private record ChunkColumns(String offset, long length, String id, String crc32c) {}

    private static void print(Piece piece, PrintWriter out) {
        String offset = Long.toString(piece.offset());
        if (piece.chunk() == null || piece.crc32c() == null) {
            row(out, offset, piece.length(), "in the metadata", "", "", "", "", "", "");
            return;
        }
        ChunkColumns chunk = new ChunkColumns(offset, piece.length(), piece.chunk(), piece.crc32c());
        if (piece.stripe() != null) {
            printShard(chunk, piece.copies(), out);
        } else if (piece.copies().isEmpty()) {
            printAbsent(chunk, "all copies are lost", out);
        } else {
            printCopies(chunk, piece.copies(), out);
        }
    }

    private static void print(Stripe stripe, PrintWriter out) {
        for (LocatedObject.Parity parity : stripe.parity()) {
            printShard(
                    new ChunkColumns("parity", parity.chunkLength(), parity.chunk(), parity.crc32c()),
                    parity.copies(),
                    out);
        }
        String outlook = switch (stripe.state()) {
            case "damaged" -> "the missing shards cannot be rebuilt";
            case "unavailable" -> "too few shards can be read until their nodes are available again";
            default -> Text.count(stripe.spareShards(), "spare shard");
        };
        out.println("stripe " + stripe.id() + " (" + stripe.coding() + "): " + stripe.state()
                + countShards(stripe.missingShards(), "missing")
                + countShards(stripe.unavailableShards(), "unavailable") + ", " + outlook);
    }

    private static String countShards(List<String> shards, String condition) {
        return shards.isEmpty() ? "" : ", " + Text.count(shards.size(), "shard") + " " + condition;
    }

    private static void printShard(ChunkColumns chunk, List<LocatedObject.Copy> copies, PrintWriter out) {
        if (!isLocated(copies)) {
            printAbsent(chunk, "the shard is missing", out);
        }
        printCopies(chunk, copies, out);
    }

    private static void printAbsent(ChunkColumns chunk, String note, PrintWriter out) {
        row(out, chunk.offset(), chunk.length(), chunk.id(), chunk.crc32c(), "NONE", "", "", "", note);
    }

    private static void printCopies(ChunkColumns chunk, List<LocatedObject.Copy> copies, PrintWriter out) {
        for (LocatedObject.Copy copy : copies) {
            row(
                    out,
                    chunk.offset(),
                    chunk.length(),
                    chunk.id(),
                    chunk.crc32c(),
                    copy.node(),
                    copy.zone(),
                    copy.state(),
                    copy.check() == null ? "" : copy.check(),
                    note(copy));
        }
    }

    private static String note(LocatedObject.Copy copy) {
        String state = copy.nodeState().equals("active") ? "" : "the node is " + copy.nodeState();
        return copy.note() == null ? state : state.isEmpty() ? copy.note() : state + "; " + copy.note();
    }

    private static void row(PrintWriter out, Object... cells) {
        out.println(String.format("%-15s %-9s %-38s %-9s %-6s %-10s %-9s %-8s %s", cells)
                .stripTrailing());
    }
}
