package flare.object.crypto;

import flare.io.DurableFiles;
import flare.io.IoReason;
import flare.io.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the keys that decrypt the cluster's master keys. Each line holds one key in hexadecimal, and the last
 * key encrypts new master keys. Thread-safe.
 *
 * <p>Every key that this process has seen stays in memory and is included whenever the file is written. If the file
 * disappears, only {@link #restore} recreates it, because its directory may be the mount point of an unmounted disk.
 */
public final class KeyFile {

    /**
     * The result of the last attempt to read the file.
     *
     * @param stored fingerprints of the keys that a restart would find
     * @param problem the reason why the file cannot be read, or empty if the file is readable or was never created
     */
    public record Contents(Set<String> stored, Optional<String> problem) {}

    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);

    private static final String HEADING =
            "# The encryption key of this Flare cluster. Anyone who has this key and the metadata can read "
                    + "encrypted objects.\n"
                    + "# Without it, they are lost. Keep a copy in a safe place, separate from the metadata backups.\n";

    private final Path path;
    private final Optional<Path> marker;
    private final SecureRandom random;
    private final Map<String, SecretKey256> known = new LinkedHashMap<>();
    private boolean existed;
    private volatile Contents contents = new Contents(Set.of(), Optional.empty());

    /**
     * Creates an instance without accessing the disk.
     *
     * @param marker a file on the data disk that shows that the key file was created. It lets Flare detect a lost key
     *     file after a restart.
     */
    public KeyFile(Path path, Optional<Path> marker, SecureRandom random) {
        this.path = path.toAbsolutePath();
        this.marker = marker;
        this.random = random;
    }

    public Path path() {
        return path;
    }

    /** Returns the result of the last read or write, without waiting for the disk. */
    public Contents contents() {
        return contents;
    }

    public synchronized Contents check() {
        try {
            load();
        } catch (IOException e) {
            contents = new Contents(Set.of(), Optional.of(IoReason.of(e)));
        }
        return contents;
    }

    /** Returns a key. Rereads the file if the key is not in memory, because an operator may have added it. */
    public synchronized Optional<SecretKey256> find(String fingerprint) {
        if (!known.containsKey(fingerprint)) {
            check();
        }
        return Optional.ofNullable(known.get(fingerprint));
    }

    /** Returns the key that wraps new master keys. If there is none, creates one and stores it durably. */
    public synchronized SecretKey256 latest() throws IOException {
        Optional<SecretKey256> last = load().values().stream().reduce((one, next) -> next);
        if (last.isPresent()) {
            return last.get();
        }
        SecretKey256 first = SecretKey256.random(random);
        write(first);
        return first;
    }

    /** Adds a key from another process. It stays in memory even if it cannot be stored. */
    public synchronized void add(SecretKey256 key) throws IOException {
        try {
            if (!load().containsKey(key.fingerprint())) {
                write(key);
            }
        } finally {
            known.putIfAbsent(key.fingerprint(), key);
        }
    }

    /**
     * Merges the keys in memory into the key file, and creates the file if it is missing. Call this only on an
     * operator's command. An unreadable file is not overwritten.
     *
     * @param last the key to write last, which will be used to encrypt new master keys
     */
    public synchronized void restore(SecretKey256 last) throws IOException {
        if (!Files.notExists(path)) {
            load();
        }
        write(last);
    }

    private Map<String, SecretKey256> load() throws IOException {
        Map<String, SecretKey256> stored;
        try {
            stored = read();
        } catch (NoSuchFileException e) {
            failIfExpected();
            stored = Map.of();
        }
        remember(stored);
        return stored;
    }

    private void failIfExpected() throws IOException {
        DurableFiles.rejectDanglingLink(path);
        if (existed || isMarked()) {
            throw new IOException(path + " no longer exists");
        }
    }

    private void remember(Map<String, SecretKey256> stored) {
        known.putAll(stored);
        contents = new Contents(Set.copyOf(stored.keySet()), Optional.empty());
        if (!stored.isEmpty() && !existed) {
            existed = true;
            mark();
        }
    }

    private boolean isMarked() throws IOException {
        return marker.isPresent()
                && Files.exists(marker.get())
                && Arrays.equals(Files.readAllBytes(marker.get()), markerContent());
    }

    /** Writes the marker file. A failure is only logged, because a full data disk must not make the keys unusable. */
    private void mark() {
        try {
            if (marker.isPresent() && !isMarked()) {
                DurableFiles.replace(marker.get(), markerContent());
            }
        } catch (IOException e) {
            LOG.warn("Cannot record the location of the encryption key file: {}", IoReason.of(e));
        }
    }

    private byte[] markerContent() {
        return (path + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private Map<String, SecretKey256> read() throws IOException {
        Map<String, SecretKey256> read = new LinkedHashMap<>();
        int number = 0;
        for (String line : SecretFile.readWithMarks(path).lines().toList()) {
            number++;
            String text = SecretFile.clean(line);
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            try {
                SecretKey256 key = SecretKey256.of(HexFormat.of().parseHex(text));
                read.put(key.fingerprint(), key);
            } catch (IllegalArgumentException e) {
                // Omit the cause, because its message may contain the key.
                throw new IOException("line " + number + " of " + path + " is not a valid key: expected "
                        + 2 * SecretKey256.BYTES + " hexadecimal digits, found " + text.length() + " characters");
            }
        }
        return read;
    }

    /** Writes all known keys atomically: a crash leaves the file as it was. */
    private void write(SecretKey256 last) throws IOException {
        Map<String, SecretKey256> all = new LinkedHashMap<>(known);
        all.remove(last.fingerprint());
        all.put(last.fingerprint(), last);
        StringBuilder text = new StringBuilder(HEADING);
        all.values()
                .forEach(key ->
                        text.append(HexFormat.of().formatHex(key.bytes())).append('\n'));
        DurableFiles.replacePrivate(path, text.toString().getBytes(StandardCharsets.US_ASCII));
        remember(all);
    }
}
