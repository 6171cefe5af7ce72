package flare.object.crypto;

import flare.config.EncryptionSettings;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the file keys from the key files and shares in a server's directories, without changing them. */
public final class KeyExport {

    private final Map<String, SecretKey256> keys = new LinkedHashMap<>();
    private final List<KeyShare> shares = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    private KeyExport() {}

    public static KeyExport of(List<Path> directories) {
        KeyExport export = new KeyExport();
        directories.forEach(export::read);
        export.keys.putAll(KeyShare.combine(export.shares));
        return export;
    }

    private void read(Path directory) {
        if (Files.notExists(directory)) {
            problems.add(directory + " does not exist.");
        }
        Path whole = directory.resolve(EncryptionSettings.FILE);
        for (Path file : List.of(whole, directory.resolve(EncryptionSettings.SHARE_FILE))) {
            try {
                byte[] content = Files.notExists(file) ? new byte[0] : Files.readAllBytes(file);
                if (file.equals(whole)) {
                    KeyText text = KeyText.parse(SecretFile.decodeLeniently(content), file);
                    keys.putAll(text.keys());
                    text.damage().ifPresent(problems::add);
                } else {
                    shares.addAll(KeyShare.parse(content));
                }
            } catch (IOException e) {
                problems.add(SecretFile.explain(file, e));
            }
        }
    }

    public List<String> fingerprints() {
        return List.copyOf(keys.keySet());
    }

    /** Returns the fingerprints of the keys of which too few shares were found. */
    public List<String> incomplete() {
        return shares.stream()
                .map(KeyShare::fingerprint)
                .distinct()
                .filter(fingerprint -> !keys.containsKey(fingerprint))
                .toList();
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
