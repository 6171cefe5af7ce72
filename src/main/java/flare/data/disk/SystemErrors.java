package flare.data.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Classifies operating system errors. The JDK exposes only the localized error text, not the error code. The launcher
 * forces English, but a JVM that embeds Flare may use any locale. This class provokes a known error to detect the
 * language, and then looks up the other texts in the system's translation catalogs.
 */
public final class SystemErrors {

    private static final Logger LOG = LoggerFactory.getLogger(SystemErrors.class);

    private static final String DIRECTORY = "Is a directory";
    private static final List<String> OUT_OF_FILES = List.of("Too many open files", "Too many open files in system");
    private static final List<String> OUT_OF_SPACE = List.of("No space left on device", "Disk quota exceeded");
    /** EIO, EUCLEAN and EBADMSG, which Linux returns when a file system has lost a file's metadata. */
    private static final List<String> DAMAGE = List.of("Input/output error", "Structure needs cleaning", "Bad message");

    private static final Set<String> WANTED = Stream.of(List.of(DIRECTORY), OUT_OF_FILES, OUT_OF_SPACE, DAMAGE)
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableSet());

    /** The translation directories of glibc and of Ubuntu. */
    private static final List<Path> TRANSLATIONS =
            List.of(Path.of("/usr/share/locale"), Path.of("/usr/share/locale-langpack"));

    /** The magic number of a gettext catalog, which also reveals the catalog's byte order. */
    private static final int MAGIC = 0x950412DE;

    static final SystemErrors ENGLISH = new SystemErrors(List.of(Map.of()));

    private final Set<String> outOfFiles;
    private final Set<String> outOfSpace;
    private final Set<String> damage;

    /** @param translations maps of English error texts to localized texts; untranslated texts stay in English */
    private SystemErrors(List<Map<String, String>> translations) {
        this.outOfFiles = translated(OUT_OF_FILES, translations);
        this.outOfSpace = translated(OUT_OF_SPACE, translations);
        this.damage = translated(DAMAGE, translations);
    }

    private static Set<String> translated(List<String> english, List<Map<String, String>> translations) {
        Set<String> texts = new HashSet<>(english);
        translations.forEach(one -> english.forEach(text -> texts.add(one.getOrDefault(text, text))));
        return texts;
    }

    /** Returns the shared instance. The first call reads files, so it must happen before file descriptors run out. */
    public static SystemErrors ofThisProcess() {
        return OfThisProcess.ERRORS;
    }

    private static final class OfThisProcess {
        static final SystemErrors ERRORS = of(provokeError(), TRANSLATIONS);
    }

    /** Provokes the error "Is a directory" and returns its localized text. Falls back to the English text. */
    private static String provokeError() {
        try {
            Files.newByteChannel(Path.of("/"), StandardOpenOption.WRITE).close();
        } catch (FileSystemException e) {
            return e.getReason() == null ? DIRECTORY : e.getReason();
        } catch (IOException e) {
            LOG.debug("Cannot detect the language of system error messages", e);
        }
        return DIRECTORY;
    }

    /** @param directory the system's localized text for "Is a directory" */
    static SystemErrors of(String directory, List<Path> catalogs) {
        if (directory.equals(DIRECTORY)) {
            return ENGLISH;
        }
        List<Map<String, String>> matching = catalogs.stream()
                .flatMap(SystemErrors::languages)
                .map(SystemErrors::translations)
                .filter(one -> directory.equals(one.get(DIRECTORY)))
                .toList();
        if (matching.isEmpty()) {
            LOG.warn(
                    "System error messages are in an unrecognized language ('{}'). Running out of file "
                            + "descriptors or exceeding a quota would be mistaken for a disk failure. Start the JVM "
                            + "with LC_MESSAGES=C.",
                    directory);
        }
        return new SystemErrors(matching);
    }

    private static Stream<Path> languages(Path catalogs) {
        if (!Files.isDirectory(catalogs)) {
            return Stream.empty();
        }
        try (DirectoryStream<Path> languages = Files.newDirectoryStream(catalogs)) {
            Stream.Builder<Path> found = Stream.builder();
            languages.forEach(language -> found.add(language.resolve("LC_MESSAGES/libc.mo")));
            return found.build().filter(Files::isRegularFile);
        } catch (IOException e) {
            LOG.debug("Cannot list {}", catalogs, e);
            return Stream.empty();
        }
    }

    /**
     * Returns the catalog's translations of the relevant texts, or an empty map if the catalog is corrupt.
     *
     * @see <a href="https://www.gnu.org/software/gettext/manual/html_node/MO-Files.html">The format of MO files</a>
     */
    private static Map<String, String> translations(Path catalog) {
        Map<String, String> found = new HashMap<>();
        try {
            ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(catalog));
            if (file.getInt(0) != MAGIC) {
                file.order(ByteOrder.LITTLE_ENDIAN);
            }
            int texts = file.getInt(0) == MAGIC ? file.getInt(8) : 0;
            for (int i = 0; i < texts; i++) {
                String english = text(file, file.getInt(12) + i * 8);
                if (WANTED.contains(english)) {
                    found.put(english, text(file, file.getInt(16) + i * 8));
                }
            }
            return Map.copyOf(found);
        } catch (IOException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            LOG.debug("Cannot read {}", catalog, e);
            return Map.of();
        }
    }

    /** @param at the offset of the string's descriptor, which holds its length and then its offset */
    private static String text(ByteBuffer file, int at) {
        byte[] text = new byte[file.getInt(at)];
        file.get(file.getInt(at + 4), text);
        return new String(text, StandardCharsets.UTF_8);
    }

    boolean isOutOfFiles(IOException error) {
        return matches(error, outOfFiles);
    }

    /** Returns true if the disk is full or the user's quota is exceeded. */
    boolean isOutOfSpace(IOException error) {
        return matches(error, outOfSpace);
    }

    public boolean isDamage(FileSystemException error) {
        return damage.contains(String.valueOf(error.getReason()));
    }

    private static boolean matches(IOException error, Set<String> texts) {
        String message = error.getMessage();
        return message != null && texts.stream().anyMatch(message::contains);
    }
}
