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
 * Tells what an error of the system means. The JDK gives no code but only the text, which is in the language of the process. The
 * launcher sees to English; a JVM that embeds Flare may speak any language. An error that is provoked tells which, and the
 * system's own translations then tell the rest.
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

    /** Where glibc has its translations, and where Ubuntu has them. */
    private static final List<Path> TRANSLATIONS =
            List.of(Path.of("/usr/share/locale"), Path.of("/usr/share/locale-langpack"));

    /** Of a catalog of gettext, in the byte order of who wrote it. */
    private static final int MAGIC = 0x950412DE;

    static final SystemErrors ENGLISH = new SystemErrors(List.of(Map.of()));

    private final Set<String> outOfFiles;
    private final Set<String> outOfSpace;
    private final Set<String> damage;

    /** @param translations from English; what is missing in one stays English */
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

    /** Found out once, at the first use: later there may be no file to open. */
    public static SystemErrors ofThisProcess() {
        return OfThisProcess.ERRORS;
    }

    private static final class OfThisProcess {
        static final SystemErrors ERRORS = of(provoked(), TRANSLATIONS);
    }

    /** What the system says to a directory that is opened for writing; English where it says nothing. */
    private static String provoked() {
        try {
            Files.newByteChannel(Path.of("/"), StandardOpenOption.WRITE).close();
        } catch (FileSystemException e) {
            return e.getReason() == null ? DIRECTORY : e.getReason();
        } catch (IOException e) {
            LOG.debug("The language of the system's errors is not known", e);
        }
        return DIRECTORY;
    }

    /** @param directory what the system says of a directory that can't be written */
    static SystemErrors of(String directory, List<Path> catalogs) {
        if (directory.equals(DIRECTORY)) {
            return ENGLISH;
        }
        List<Map<String, String>> spoken = catalogs.stream()
                .flatMap(SystemErrors::languages)
                .map(SystemErrors::translations)
                .filter(one -> directory.equals(one.get(DIRECTORY)))
                .toList();
        if (spoken.isEmpty()) {
            LOG.warn(
                    "This system reports errors in a language that Flare can't read ('{}'): a shortage of open files or an"
                            + " exceeded quota would be taken for a failed disk. Start the JVM with LC_MESSAGES=C.",
                    directory);
        }
        return new SystemErrors(spoken);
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
            LOG.debug("{} can't be listed", catalogs, e);
            return Stream.empty();
        }
    }

    /**
     * What a catalog has of the texts that matter; nothing if it is damaged.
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
            LOG.debug("{} can't be read", catalog, e);
            return Map.of();
        }
    }

    /** @param at where its length is, and behind that where its bytes are */
    private static String text(ByteBuffer file, int at) {
        byte[] text = new byte[file.getInt(at)];
        file.get(file.getInt(at + 4), text);
        return new String(text, StandardCharsets.UTF_8);
    }

    /** Whether the process, or the whole system, has as many files open as it may. */
    boolean isOutOfFiles(IOException error) {
        return says(error, outOfFiles);
    }

    /** Whether the disk is full, or what this user may have of it. */
    boolean isOutOfSpace(IOException error) {
        return says(error, outOfSpace);
    }

    /** Returns true if the file system reports that the file is damaged. */
    public boolean isDamage(FileSystemException error) {
        return damage.contains(String.valueOf(error.getReason()));
    }

    private static boolean says(IOException error, Set<String> texts) {
        String message = error.getMessage();
        return message != null && texts.stream().anyMatch(message::contains);
    }
}
