package flare.sync.backup.files;

import flare.metadata.backup.BackupException;
import flare.metadata.backup.ChecksummedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups of one store at one destination. Methods throw {@link BackupException} if a file is damaged or missing,
 * and another {@link IOException} if the destination fails.
 */
public record Repository(String address, Destination destination) {

    static final String MARKER = "flare-backup";
    static final String BACKUPS = "backups/";
    static final String INDEXES = "index/";
    static final String DATA = "data/";

    private static final String FORMAT = "flare-backup 1";
    private static final int MAX_TEXT_BYTES = 256 << 20;

    /** @param key the fingerprint of the backup key */
    public record Owner(String store, String key) {}

    /** Returns the store whose backups are here, or empty if the destination is unused or not mounted. */
    public Optional<Owner> owner() throws IOException {
        Optional<InputStream> marker = destination.open(MARKER);
        return marker.isEmpty()
                ? Optional.empty()
                : Optional.of(parse(MARKER, marker.get(), lines -> new Owner(lines.get(0), lines.get(1))));
    }

    /** Marks an unused destination as the store's, or checks that it is the store's. */
    public void claim(String store, BackupKey key) throws IOException {
        if (owner().isEmpty()) {
            List<Name> backups = backups();
            if (!backups.isEmpty()) {
                manifest(backups.getLast()).requireStore(store, key);
            }
            write(MARKER, List.of(store, key.fingerprint()));
        }
        requireOwner(store, key);
    }

    public void requireOwner(String store, BackupKey key) throws IOException {
        requireOwner(
                owner().orElseThrow(() -> new BackupException(address + " has no file " + MARKER
                        + ". Check that it is mounted, in a cluster on every machine")),
                store,
                key);
    }

    static void requireOwner(Owner owner, String store, BackupKey key) throws BackupException {
        if (!owner.store.equals(store)) {
            throw new BackupException("the destination holds the backups of another store, " + owner.store
                    + ". Use another directory or prefix");
        }
        requireKey(owner.key, key);
    }

    static void requireKey(String fingerprint, BackupKey key) throws BackupException {
        if (!fingerprint.equals(key.fingerprint())) {
            throw new BackupException("wrong key: the backups at this destination are encrypted with the key "
                    + fingerprint + ", not with " + key.fingerprint());
        }
    }

    /** Returns the names of the complete backups, oldest first. */
    public List<Name> backups() throws IOException {
        return names(BACKUPS);
    }

    public List<Name> indexes() throws IOException {
        return names(INDEXES);
    }

    private List<Name> names(String directory) throws IOException {
        List<Name> names = new ArrayList<>();
        destination.list(
                directory,
                (file, _) -> Name.ofFile(file)
                        .filter(name -> file.equals(directory + name))
                        .ifPresent(names::add));
        return names.stream().sorted().toList();
    }

    /** Reads the backup with the number, or the newest one. */
    public Manifest select(Optional<Long> number) throws IOException {
        List<Name> all = backups();
        List<Name> matching = all.stream()
                .filter(name -> number.orElse(name.number()) == name.number())
                .toList();
        if (matching.isEmpty()) {
            throw new BackupException(address + " has no backup"
                    + (all.isEmpty() ? "s" : " " + number.orElseThrow() + ". 'flare backup list' shows the numbers"));
        }
        return manifest(matching.getLast());
    }

    public Manifest manifest(Name name) throws IOException {
        return read(BACKUPS + name, lines -> Manifest.parse(name, lines));
    }

    public void add(Manifest manifest) throws IOException {
        write(BACKUPS + manifest.name(), manifest.toLines());
    }

    public void remove(Name backup) throws IOException {
        destination.delete(BACKUPS + backup);
    }

    /** Returns the bundles that an index lists, each with its items in order. */
    public Map<Bundle, List<Item>> index(Name name) throws IOException {
        return read(INDEXES + name, lines -> {
            Map<Bundle, List<Item>> bundles = new LinkedHashMap<>();
            for (String line : lines) {
                String[] words = line.split(" ", -1);
                List<Item> items = Stream.of(words).skip(2).map(Item::parse).toList();
                long bytes = items.stream().mapToLong(Item::bundleBytes).sum();
                bundles.put(new Bundle(Name.parse(words[0]), Bundle.Kind.valueOf(words[1]), bytes, name), items);
            }
            return bundles;
        });
    }

    /** Returns the size of the file. */
    public int addIndex(Name name, Map<Bundle, List<Item>> bundles) throws IOException {
        List<String> lines = new ArrayList<>();
        bundles.forEach((bundle, items) -> lines.add(items.stream()
                .map(Item::toString)
                .collect(Collectors.joining(" ", bundle.name() + " " + bundle.kind() + " ", ""))));
        return write(INDEXES + name, lines);
    }

    /** Lists the files, and returns a test for the bundles whose files were all there. */
    public Predicate<Bundle> listBundles() throws IOException {
        Map<Name, Long> sizes = new HashMap<>();
        destination.list(DATA, (file, size) -> Name.ofFile(file).ifPresent(name -> sizes.merge(name, size, Long::sum)));
        return bundle -> sizes.getOrDefault(bundle.name(), 0L) == bundle.storedBytes();
    }

    /** Deletes the bundles and indexes that pass the test, and any partial files with such a name. */
    public void deleteFiles(Predicate<Name> isUnused) throws IOException {
        List<String> unused = new ArrayList<>();
        for (String directory : List.of(INDEXES, DATA, BACKUPS)) {
            destination.list(directory, (file, _) -> {
                if (Name.ofFile(file).filter(isUnused).isPresent()
                        && (!directory.equals(BACKUPS) || file.endsWith(".tmp"))) {
                    unused.add(file);
                }
            });
        }
        for (String file : unused) {
            destination.delete(file);
        }
    }

    private interface Parser<T> {
        T parse(List<String> lines) throws IOException;
    }

    private <T> T read(String file, Parser<T> parser) throws IOException {
        return parse(file, destination.open(file).orElseThrow(() -> new BackupException(file + " is missing")), parser);
    }

    /** The first line repeats the file's name, so that a file cannot stand in for another. */
    private static <T> T parse(String file, InputStream in, Parser<T> parser) throws IOException {
        List<String> lines;
        try (in) {
            lines = ChecksummedText.decode(FORMAT, in.readNBytes(MAX_TEXT_BYTES), file);
        }
        try {
            if (!lines.getFirst().equals(file)) {
                throw new BackupException(file + " was written as " + lines.getFirst());
            }
            return parser.parse(lines.subList(1, lines.size()));
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException e) {
            throw new BackupException(file + " is damaged: " + e.getMessage());
        }
    }

    private int write(String file, List<String> lines) throws IOException {
        byte[] text = ChecksummedText.encode(
                FORMAT, Stream.concat(Stream.of(file), lines.stream()).toList());
        if (text.length > MAX_TEXT_BYTES) {
            throw new IOException(file + " would have " + text.length + " bytes, but the limit is " + MAX_TEXT_BYTES);
        }
        destination.put(file, ByteBuffer.wrap(text));
        return text.length;
    }
}
