package flare.metadata.files;

import flare.metadata.rows.DamagedStateException;
import flare.util.Hashes;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.DigestInputStream;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.io.MD5Hash;
import org.jspecify.annotations.Nullable;

/** The manifest of a snapshot's files, with sizes and digests. Uses MD5 because Ratis verifies transfers with it. */
public final class SnapshotDigests {

    static final String FILE = "digests";
    private static final String FORMAT = "flare-snapshot 1\n";

    private record Entry(MD5Hash md5, long size) {}

    /** A newly written manifest. {@code files} names the files that were not in the previous snapshot. */
    public record Written(SnapshotDigests digests, Set<String> files) {}

    private final Map<String, Entry> entries;

    private SnapshotDigests(Map<String, Entry> entries) {
        this.entries = entries;
    }

    public long bytes() {
        return entries.values().stream().mapToLong(Entry::size).sum();
    }

    Set<String> names() {
        return entries.keySet();
    }

    Map<String, MD5Hash> byName() {
        Map<String, MD5Hash> digests = new LinkedHashMap<>();
        entries.forEach((name, entry) -> digests.put(name, entry.md5));
        return digests;
    }

    /**
     * Writes the manifest into a checkpoint's directory. Reuses the digest of any file that has the same inode as in
     * the previous snapshot (SST files are immutable and hard-linked), to avoid reading the whole state each time.
     */
    public static Written write(Path directory, Optional<Snapshots.Snapshot> before) throws IOException {
        Map<String, Entry> entries = new LinkedHashMap<>();
        Set<String> fresh = new LinkedHashSet<>();
        for (Path file : DurableFiles.files(directory)) {
            String name = directory.relativize(file).toString();
            MD5Hash known = before.isPresent() ? knownDigest(file, name, before.get()) : null;
            MD5Hash digest = known != null ? known : md5(file);
            if (known == null) {
                fresh.add(name);
            }
            entries.put(name, new Entry(digest, Files.size(file)));
        }
        SnapshotDigests digests = new SnapshotDigests(entries);
        DurableFiles.replace(directory.resolve(FILE), digests.render().getBytes(StandardCharsets.UTF_8));
        return new Written(digests, fresh);
    }

    /** Throws {@link IOException} if the manifest is damaged, or a file is missing or has the wrong size. */
    static SnapshotDigests read(Path directory) throws IOException {
        String text = Files.readString(directory.resolve(FILE));
        Map<String, Entry> entries = new LinkedHashMap<>();
        if (text.startsWith(FORMAT)) {
            for (String line : text.substring(FORMAT.length()).lines().toList()) {
                String[] parts = line.split(" ", 3);
                if (parts.length == 3) {
                    entries.put(parts[2], entry(parts[0], parts[1], directory));
                }
            }
        }
        SnapshotDigests digests = new SnapshotDigests(entries);
        if (!digests.render().equals(text)) {
            throw damaged(directory, null);
        }
        for (Map.Entry<String, Entry> entry : entries.entrySet()) {
            Path file = directory.resolve(entry.getKey()).normalize();
            if (!file.startsWith(directory)) {
                throw new IOException(
                        directory.resolve(FILE) + " lists a file outside the snapshot: " + entry.getKey());
            }
            long size = Files.size(file);
            if (size != entry.getValue().size) {
                throw new IOException(file + ": expected " + entry.getValue().size + " bytes, found " + size);
            }
        }
        return digests;
    }

    private static Entry entry(String md5, String size, Path directory) throws IOException {
        try {
            return new Entry(MD5Hash.newInstance(md5), Long.parseLong(size));
        } catch (IllegalArgumentException e) {
            throw damaged(directory, e);
        }
    }

    private static IOException damaged(Path directory, @Nullable Exception cause) {
        return new IOException(directory.resolve(FILE) + " is damaged or was written by a newer version", cause);
    }

    void verify(Path directory) throws IOException {
        for (String name : entries.keySet()) {
            verify(directory, name);
        }
    }

    /** Verifies the digest of one file and returns its size. */
    long verify(Path directory, String name) throws IOException {
        Entry entry = Objects.requireNonNull(entries.get(name));
        Path file = directory.resolve(name);
        MD5Hash found = md5(file);
        if (!found.equals(entry.md5)) {
            throw new DamagedStateException(file + ": expected digest " + entry.md5 + ", found " + found, null);
        }
        return entry.size;
    }

    /**
     * Does not use Ratis's {@code MD5FileUtil}, which maps the file into memory. A mapped file keeps its disk space after
     * it is deleted, until a garbage collection that an idle server may not run for a long time.
     */
    static MD5Hash md5(Path file) throws IOException {
        try (DigestInputStream content = new DigestInputStream(Files.newInputStream(file), Hashes.md5())) {
            content.transferTo(OutputStream.nullOutputStream());
            return MD5Hash.newInstance(content.getMessageDigest().digest());
        }
    }

    private static @Nullable MD5Hash knownDigest(Path file, String name, Snapshots.Snapshot before) throws IOException {
        Entry entry = before.digests().entries.get(name);
        Path other = before.directory().resolve(name);
        if (entry == null || !Files.exists(other)) {
            return null;
        }
        Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        Object otherInode =
                Files.readAttributes(other, BasicFileAttributes.class).fileKey();
        return inode != null && Objects.equals(inode, otherInode) ? entry.md5 : null;
    }

    private String render() {
        StringBuilder body = new StringBuilder(FORMAT);
        entries.forEach((name, entry) -> body.append(entry.md5)
                .append(' ')
                .append(entry.size)
                .append(' ')
                .append(name)
                .append('\n'));
        return ChecksumLine.appendTo(body);
    }
}
