package flare.sync.backup.files;

import flare.metadata.backup.BackupException;
import flare.util.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A complete backup. It is not encrypted, because the server must read it to send only new data and to prune.
 *
 * @param bundles the bundles that a restore needs, each with the number of its bytes that this backup uses
 */
public record Manifest(Name name, Info info, Map<Bundle, Long> bundles) {

    /**
     * @param key the fingerprint of the backup key
     * @param restoredAt the log index of the store's last restore, which tells a store from its restored copies
     * @param bytes the size of the blobs and the metadata
     * @param sentBytes the bytes that the run has added
     * @param keep the retention rule, which applies until a run names another
     * @param needsStaticKey true if encrypted objects need a key that is not in the backup
     */
    public record Info(
            String store,
            String key,
            long restoredAt,
            String taken,
            long objects,
            long bytes,
            long sentBytes,
            String keep,
            boolean needsStaticKey) {}

    public Instant taken() {
        return Instant.parse(info.taken());
    }

    public List<Bundle> bundles(Bundle.Kind kind) {
        return bundles.keySet().stream().filter(bundle -> bundle.kind() == kind).toList();
    }

    /** Throws unless the key is the one that encrypts this backup. */
    public void requireKey(BackupKey key) throws BackupException {
        Repository.requireKey(info.key(), key);
    }

    public void requireStore(String store, BackupKey key) throws BackupException {
        Repository.requireOwner(new Repository.Owner(info.store(), info.key()), store, key);
    }

    List<String> toLines() {
        List<String> lines = new ArrayList<>(List.of(new String(Json.bytes(info), StandardCharsets.UTF_8)));
        bundles.forEach((bundle, used) -> lines.add(
                bundle.name() + " " + bundle.kind() + " " + bundle.bytes() + " " + used + " " + bundle.index()));
        return lines;
    }

    static Manifest parse(Name name, List<String> lines) throws IOException {
        Map<Bundle, Long> bundles = new LinkedHashMap<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] words = line.split(" ", -1);
            bundles.put(
                    new Bundle(
                            Name.parse(words[0]),
                            Bundle.Kind.valueOf(words[1]),
                            Long.parseLong(words[2]),
                            Name.parse(words[4])),
                    Long.parseLong(words[3]));
        }
        return new Manifest(name, Json.read(lines.getFirst().getBytes(StandardCharsets.UTF_8), Info.class), bundles);
    }
}
