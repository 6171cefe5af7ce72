package flare.object.crypto;

import flare.config.EncryptionSettings;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the file keys from the key files and shares in a server's directories, without changing them. */
public final class KeyExport {

    private final Map<String, SecretKey256> keys = new LinkedHashMap<>();
    private final List<KeyShare> shares = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** The values of {@code flare.encryption.key-file} that the server has recorded. */
    private final Set<Path> locations = new LinkedHashSet<>();

    private final List<Path> missingFiles = new ArrayList<>();

    private KeyExport() {}

    public static KeyExport of(List<Path> directories) {
        KeyExport export = new KeyExport();
        directories.forEach(export::read);
        export.keys.putAll(KeyShare.combine(export.shares));
        for (Path file : export.locations) {
            if (!export.readKeyFile(file)) {
                export.missingFiles.add(file);
            }
        }
        return export;
    }

    private void read(Path directory) {
        if (Files.notExists(directory)) {
            problems.add(directory + " does not exist.");
        }
        readKeyFile(directory.resolve(EncryptionSettings.FILE));
        shares.addAll(KeyShare.parse(contentOf(directory.resolve(EncryptionSettings.SHARE_FILE))));
        Path marker = directory.resolve(EncryptionSettings.MARKER_FILE);
        try {
            new String(contentOf(marker), StandardCharsets.UTF_8)
                    .lines()
                    .map(Path::of)
                    .forEach(locations::add);
        } catch (InvalidPathException e) {
            problems.add(marker + " does not contain a valid path.");
        }
    }

    /** Returns true if the file contains a key. */
    private boolean readKeyFile(Path file) {
        KeyText text = KeyText.parse(SecretFile.decodeLeniently(contentOf(file)), file);
        keys.putAll(text.keys());
        text.damage().ifPresent(problems::add);
        return !text.keys().isEmpty();
    }

    private byte[] contentOf(Path file) {
        try {
            return Files.notExists(file) ? new byte[0] : Files.readAllBytes(file);
        } catch (IOException e) {
            problems.add(SecretFile.explain(file, e));
            return new byte[0];
        }
    }

    public List<String> fingerprints() {
        return List.copyOf(keys.keySet());
    }

    /** Returns the fingerprints of the keys of which too few shares were found. */
    public List<String> incomplete() {
        return shares.stream()
                .filter(share -> !keys.containsKey(share.fingerprint()) && !hasDamagedFingerprint(share))
                .map(KeyShare::fingerprint)
                .distinct()
                .toList();
    }

    private boolean hasDamagedFingerprint(KeyShare share) {
        return keys.values().stream()
                .anyMatch(key -> KeyShare.of(key, share.number()).value().equals(share.value()));
    }

    /** Returns the key files outside the directories that the server has used, but in which no key was found. */
    public List<Path> missingFiles() {
        return List.copyOf(missingFiles);
    }

    /** Returns a message for each directory or file that could not be read. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns the content of a key file with all keys. */
    public String keyFile() {
        return new String(KeyText.format(keys.values()), StandardCharsets.US_ASCII);
    }
}
