package flare.object.crypto;

import flare.config.EncryptionSettings;
import flare.util.io.DiskCopies;
import flare.util.io.DiskSet;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes key files and shares after the move to Vault. A file is deleted only if the metadata lists each of its keys
 * as retired. Any other file may belong to another store, or to a move back from Vault that is not committed yet.
 * A key file that the operator has placed elsewhere is only reported, because a rehearsal may share it with the real store.
 */
public final class RetiredKeyFiles {

    private static final Logger LOG = LoggerFactory.getLogger(RetiredKeyFiles.class);
    private static final String NAMES =
            EncryptionSettings.FILE + "{,.tmp,.share,.share.tmp,.share-wait,.damaged-*,.location}";
    /** These files describe the key files, and hold no key. */
    private static final Set<String> MARKERS = Set.of(EncryptionSettings.MARKER_FILE, ShareWait.FILE);

    /** @param remaining the files that may still hold a key, each with the reason if it could not be deleted */
    public record Result(boolean deletedAny, List<String> remaining) {}

    private final Path keyFile;
    private final Path dataDir;
    private final Optional<DiskCopies> disks;

    public RetiredKeyFiles(Path keyFile, Optional<Path> marker, Optional<DiskSet> disks) {
        this.keyFile = keyFile.toAbsolutePath().normalize();
        this.dataDir = marker.orElse(keyFile).toAbsolutePath().normalize().resolveSibling("");
        this.disks = disks.map(set -> new DiskCopies(set, EncryptionSettings.FILE));
    }

    public Result delete(Set<String> retired) {
        Set<Path> places = new LinkedHashSet<>(List.of(dataDir));
        disks.ifPresent(copies -> copies.disks().healthy().forEach(disk -> places.add(disk.directory())));
        if (!keyFile.equals(dataDir.resolve(EncryptionSettings.FILE))) {
            places.add(keyFile);
        }
        boolean deletedAny = false;
        List<String> remaining = new ArrayList<>();
        for (Path place : places) {
            try {
                Result result = disks.isPresent()
                        ? disks.get().onOther(place, () -> deleteIn(place, retired))
                        : deleteIn(place, retired);
                deletedAny |= result.deletedAny();
                remaining.addAll(result.remaining());
            } catch (IOException e) {
                remaining.add(place + " (" + IoReason.of(e) + ")");
            }
        }
        return new Result(deletedAny, remaining.stream().distinct().toList());
    }

    /** @param place a directory, or the key file */
    private Result deleteIn(Path place, Set<String> retired) throws IOException {
        boolean deletedAny = false;
        List<String> remaining = new ArrayList<>();
        for (Path file : filesIn(place)) {
            boolean isMarker = MARKERS.contains(file.getFileName().toString());
            try {
                boolean isOwn = !place.equals(keyFile) && !Files.isSymbolicLink(file);
                if (isMarker ? !retired.isEmpty() : isOwn && holdsOnly(file, retired)) {
                    Files.deleteIfExists(file);
                    DurableFiles.sync(file.resolveSibling("."));
                    LOG.info("Deleted {}, because the encryption key is now in Vault", file);
                    deletedAny = true;
                } else if (!isMarker) {
                    remaining.add(file.toString());
                }
            } catch (IOException e) {
                remaining.add(file + " (" + IoReason.of(e) + ")");
            }
        }
        return new Result(deletedAny, remaining);
    }

    private List<Path> filesIn(Path place) throws IOException {
        List<Path> files = new ArrayList<>();
        if (place.equals(keyFile)) {
            files.addAll(List.of(keyFile, keyFile.resolveSibling(keyFile.getFileName() + ".tmp")));
        } else if (Files.isDirectory(place)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(place, NAMES)) {
                found.forEach(files::add);
            }
        }
        return files.stream().filter(Files::exists).toList();
    }

    private static boolean holdsOnly(Path file, Set<String> retired) throws IOException {
        byte[] content = Files.readAllBytes(file);
        KeyText text = KeyText.parse(SecretFile.decodeLeniently(content), file);
        // A damaged line may be the last trace of a key that is still needed.
        Collection<String> keys = text.damage().isEmpty()
                ? text.keys().keySet()
                : KeyShare.parse(content).stream().map(KeyShare::fingerprint).toList();
        return !keys.isEmpty() && retired.containsAll(keys);
    }
}
