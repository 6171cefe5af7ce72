package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.data.pack.PackCensus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Counts the copies on the data nodes' disks by reading the files instead of asking the nodes. */
final class DiskCensus {

    private static final byte[] CHUNK_MAGIC = "FLARECHK".getBytes(StandardCharsets.US_ASCII);
    /** Matches a chunk file name. In the trash, the name is prefixed with the deletion time. */
    private static final Pattern CHUNK_NAME = Pattern.compile("[0-9a-f]{32}-[0-9a-f]{8}");

    private static final String QUARANTINE = ".corrupt";
    private static final Set<String> LEFTOVERS = Set.of("temporary", "trash");
    /** The file with which a server checks that a listed disk works. */
    private static final String DISK_CHECK = "temporary/check";

    private static final int HEADER_BYTES = 64;
    private static final int FOOTER_BYTES = 32;

    private DiskCensus() {}

    /**
     * Returns every file that has a chunk file header, regardless of its name and location, except quarantined files.
     */
    static List<Path> chunkFiles(Path directory) throws IOException {
        return files(directory).stream()
                .filter(file -> !file.toString().contains(QUARANTINE))
                .filter(DiskCensus::hasChunkHeader)
                .sorted()
                .toList();
    }

    /** Returns the packs that hold a copy of each chunk, keyed by the chunk's file name. */
    private static Map<String, List<Path>> packedByChunk(Path directory) throws IOException {
        Map<String, List<Path>> packed = new TreeMap<>();
        for (Path file : files(directory)) {
            if (file.endsWith("identity") && Files.isDirectory(file.resolveSibling("packs"))) {
                PackCensus.copies(file)
                        .forEach((chunk, pack) -> packed.computeIfAbsent(
                                        String.format("%s-%08x", chunk.blob(), chunk.ordinal()),
                                        name -> new ArrayList<>())
                                .add(pack));
            }
        }
        return packed;
    }

    /** Returns the file names of all chunks that have a copy, without any trash prefix. */
    static Set<String> chunkNames(Path directory) throws IOException {
        Set<String> names = new HashSet<>();
        for (Path file : chunkFiles(directory)) {
            Matcher name = CHUNK_NAME.matcher(file.getFileName().toString());
            if (name.find()) {
                names.add(name.group());
            }
        }
        names.addAll(packedByChunk(directory).keySet());
        return names;
    }

    /** Returns the chunk files and packs that hold a copy of each chunk. */
    static Map<String, List<Path>> copiesByChunk(Path directory) throws IOException {
        Map<String, List<Path>> copies = packedByChunk(directory);
        for (Path file : chunkFiles(directory)) {
            copies.computeIfAbsent(file.getFileName().toString(), name -> new ArrayList<>())
                    .add(file);
        }
        return copies;
    }

    /** Returns the quarantined files, each mapped to its original path. */
    static Map<Path, Path> quarantined(Path directory) throws IOException {
        Map<Path, Path> aside = new TreeMap<>();
        for (Path file : files(directory)) {
            String name = file.getFileName().toString();
            if (name.endsWith(QUARANTINE)) {
                aside.put(file, file.resolveSibling(name.substring(0, name.indexOf('.'))));
            }
        }
        return aside;
    }

    /** Compares the data and checksum table only, because a recreated copy has a different generation in its header. */
    static boolean isCopyOf(Path file, byte[] sound) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        byte[] now = Files.readAllBytes(file);
        int end = sound.length - FOOTER_BYTES;
        return now.length == sound.length && Arrays.equals(now, HEADER_BYTES, end, sound, HEADER_BYTES, end);
    }

    /**
     * Asserts that each chunk found on these nodes' disks has the given number of copies. Does not consult the
     * metadata.
     *
     * @return the number of chunks
     */
    static int assertCopies(Collection<ServerProcess> nodes, int copies) throws IOException {
        Map<String, Integer> found = new TreeMap<>();
        for (ServerProcess node : nodes) {
            copiesByChunk(node.directory()).forEach((chunk, files) -> found.merge(chunk, files.size(), Integer::sum));
        }
        assertThat(found.entrySet().stream()
                        .filter(chunk -> chunk.getValue() != copies)
                        .toList())
                .as("chunks that have more or fewer copies")
                .isEmpty();
        return found.size();
    }

    /** Lists all files, skipping those that are deleted during the scan, such as an old metadata snapshot. */
    static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path left, @Nullable IOException failure) throws IOException {
                return failure == null ? FileVisitResult.CONTINUE : visitFileFailed(left, failure);
            }
        });
        return files;
    }

    /**
     * Asserts that the disks under the directory hold exactly as many copies as the metadata records, and no partially
     * written or partially deleted files.
     */
    static void assertExact(ServerProcess api, Path directory) throws IOException {
        assertExact(Admin.status(api), directory);
    }

    /**
     * Compares the disks with a status.
     *
     * @param status the status that an API node reported
     */
    static void assertExact(JsonNode status, Path directory) throws IOException {
        long recorded = 0;
        for (JsonNode node : status.path("nodes")) {
            recorded += node.path("copies").asLong();
        }
        assertThat(files(directory).stream()
                        .filter(file -> !file.endsWith(DISK_CHECK))
                        .filter(file -> LEFTOVERS.contains(String.valueOf(file.getName(file.getNameCount() - 2)))))
                .isEmpty();
        int packed =
                packedByChunk(directory).values().stream().mapToInt(List::size).sum();
        assertThat(recorded).as("copies recorded").isPositive();
        assertThat(chunkFiles(directory).size() + packed)
                .as("copies on disk, %d of them in packs; status %s", packed, status)
                .isEqualTo(Math.toIntExact(recorded));
    }

    /**
     * Waits until the orphans of killed processes are reclaimed, healing has finished, and the metadata and disks
     * agree.
     *
     * @param api selects the process to query in each attempt
     */
    static void awaitExact(Supplier<ServerProcess> api, Path directory, Duration limit) throws IOException {
        await().atMost(limit)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    assertThat(Admin.reclaim(api.get()).path("complete").asBoolean())
                            .isTrue();
                    assertExact(api.get(), directory);
                });
        JsonNode metadata = Admin.post(api.get(), "/admin/fsck");
        assertThat(metadata.path("problems").asInt()).as("%s", metadata).isZero();
        // A comparison repairs what it finds, so repeating it after any other finding would hide a fault.
        JsonNode disks = await("healing of the queued shards")
                .atMost(limit)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Admin.compareDisks(api.get()), report -> !hasOnlyQueuedShards(report));
        assertThat(disks.path("first")).as("%s", disks).isEmpty();
        assertThat(disks.path("notAsked")).as("%s", disks).isEmpty();
    }

    private static boolean hasOnlyQueuedShards(JsonNode report) {
        JsonNode findings = report.path("first");
        for (JsonNode finding : findings) {
            if (!finding.asText().endsWith("is queued for healing")) {
                return false;
            }
        }
        return !findings.isEmpty() && report.path("repaired").asLong() == 0;
    }

    private static boolean hasChunkHeader(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.equals(in.readNBytes(CHUNK_MAGIC.length), CHUNK_MAGIC);
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
