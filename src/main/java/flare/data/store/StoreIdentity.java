package flare.data.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.util.Hashes;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity file of a data directory: a text file whose last line is the CRC32C of the preceding lines. Enabling
 * packs raises its version to 2, so that a version of Flare without pack support rejects the directory instead of
 * overlooking the packed chunks.
 *
 * @param cluster empty until the first authenticated request
 * @param incarnation a counter that increases at each start
 * @param salt the checksum salt of the packs, or empty until packs are enabled
 */
public record StoreIdentity(UUID node, Optional<UUID> cluster, long incarnation, Optional<UUID> salt) {

    private static final String NO_CLUSTER = "none";
    private static final int MAX_BYTES = 4096;
    private static final Pattern FORMAT = Pattern.compile("""
            flare data node ([12])
            node ([0-9a-f-]{36})
            cluster ([0-9a-f-]{36}|none)
            incarnation ([0-9]{1,18})
            (?:packs ([0-9a-f-]{36})
            )?""");
    private static final Pattern CHECKSUM = Pattern.compile("crc32c ([0-9a-f]{8})\n");
    private static final int CHECKSUM_LINE = "crc32c 00000000\n".length();

    StoreIdentity nextIncarnation() {
        return new StoreIdentity(node, cluster, incarnation + 1, salt);
    }

    StoreIdentity withCluster(UUID newCluster) {
        return new StoreIdentity(node, Optional.of(newCluster), incarnation, salt);
    }

    StoreIdentity withPacks(UUID newSalt) {
        return new StoreIdentity(node, cluster, incarnation, Optional.of(newSalt));
    }

    /** Replaces the identity file atomically and durably. */
    void write(FailStopDisk disk, StoreLayout layout) throws IOException {
        Path temporary = layout.temporary().resolve("identity");
        if (disk.exists(temporary)) {
            disk.delete(temporary);
        }
        ByteBuffer bytes = ByteBuffer.wrap(encode().getBytes(US_ASCII));
        try (Disk.DiskFile file = disk.create(temporary)) {
            file.writeFully(bytes);
            file.sync();
        }
        disk.rename(temporary, layout.identity());
        disk.syncDirectory(layout.root());
    }

    /**
     * Replaces the file in place, which needs no free space. That is atomic because the file fits in one sector, unless
     * its length changes. Returns false in that case.
     */
    boolean tryOverwrite(FailStopDisk disk, StoreLayout layout) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(encode().getBytes(US_ASCII));
        try (Disk.DiskFile file = disk.reopen(layout.identity())) {
            if (file.size() != bytes.remaining()) {
                return false;
            }
            file.overwrite(bytes, 0);
            file.sync();
            return true;
        }
    }

    /** Reads the identity file. Throws {@link DataNodeException} if it is corrupt. */
    static StoreIdentity read(Disk disk, StoreLayout layout) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try (Disk.DiskFile file = disk.open(layout.identity())) {
            while (file.read(bytes, bytes.position()) > 0) {
                // Read until the end of the file or of the buffer.
            }
        }
        return parse(new String(bytes.array(), 0, bytes.position(), US_ASCII))
                .orElseThrow(() -> new DataNodeException(
                        Kind.REFUSED,
                        layout.identity() + " is damaged, so Flare cannot tell which node this directory belongs to"));
    }

    public static Path file(Path directory) {
        return new StoreLayout(directory).identity();
    }

    /** Throws {@link DataNodeException} if the file is missing, unreadable, corrupt or belongs to another node. */
    public static void verify(Path file, UUID node) {
        Optional<StoreIdentity> found;
        try (InputStream input = Files.newInputStream(file)) {
            found = parse(new String(input.readNBytes(MAX_BYTES), US_ASCII));
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, "it cannot be read: " + IoReason.of(e), e);
        }
        if (found.filter(identity -> identity.node().equals(node)).isEmpty()) {
            throw new DataNodeException(Kind.REFUSED, "the file is damaged or does not belong to node " + node);
        }
    }

    public String encode() {
        String lines = "flare data node " + version(salt.isPresent()) + "\nnode " + node + "\ncluster "
                + cluster.map(UUID::toString).orElse(NO_CLUSTER) + "\nincarnation " + incarnation + "\n"
                + salt.map(packs -> "packs " + packs + "\n").orElse("");
        return lines + String.format("crc32c %08x\n", crc(lines));
    }

    public static Optional<StoreIdentity> parse(String text) {
        if (text.length() < CHECKSUM_LINE) {
            return Optional.empty();
        }
        String lines = text.substring(0, text.length() - CHECKSUM_LINE);
        Matcher checksum = CHECKSUM.matcher(text.substring(lines.length()));
        Matcher fields = FORMAT.matcher(lines);
        if (!checksum.matches() || !fields.matches() || Integer.parseUnsignedInt(checksum.group(1), 16) != crc(lines)) {
            return Optional.empty();
        }
        Optional<UUID> salt = Optional.ofNullable(fields.group(5)).map(UUID::fromString);
        if (!fields.group(1).equals(version(salt.isPresent()))) {
            return Optional.empty();
        }
        String cluster = fields.group(3);
        return Optional.of(new StoreIdentity(
                UUID.fromString(fields.group(2)),
                cluster.equals(NO_CLUSTER) ? Optional.empty() : Optional.of(UUID.fromString(cluster)),
                Long.parseLong(fields.group(4)),
                salt));
    }

    private static String version(boolean hasPacks) {
        return hasPacks ? "2" : "1";
    }

    private static int crc(String lines) {
        return Hashes.crc32c(ByteBuffer.wrap(lines.getBytes(US_ASCII)));
    }

    /** The node and cluster that the caller expects the directory to belong to, if known. */
    record Expected(Optional<UUID> node, Optional<UUID> cluster) {

        static final Expected ANYTHING = new Expected(Optional.empty(), Optional.empty());

        void check(StoreIdentity found, Path directory) {
            node.filter(id -> !id.equals(found.node)).ifPresent(id -> {
                throw new DataNodeException(
                        Kind.REFUSED, directory + " belongs to data node " + found.node + ", not to " + id);
            });
            cluster.filter(id ->
                            found.cluster.isPresent() && !found.cluster.get().equals(id))
                    .ifPresent(id -> {
                        throw new DataNodeException(
                                Kind.REFUSED,
                                directory + " belongs to cluster " + found.cluster.orElseThrow() + ", not to " + id);
                    });
        }
    }
}
