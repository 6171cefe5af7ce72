package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemErrorsTest {

    /** From glibc's translations of Debian 12. */
    private static final Map<String, String> GERMAN = Map.of(
            "Is a directory", "Ist ein Verzeichnis",
            "Input/output error", "Eingabe-/Ausgabefehler",
            "Too many open files", "Zu viele offene Dateien",
            "Too many open files in system", "Zu viele offene Dateien im System",
            "No space left on device", "Auf dem Gerät ist kein Speicherplatz mehr verfügbar",
            "Disk quota exceeded", "Der zugewiesene Plattenplatz (Quota) ist überschritten");

    private static final Map<String, String> FRENCH =
            Map.of("Is a directory", "est un dossier", "Too many open files", "Trop de fichiers ouverts");

    @TempDir
    Path locales;

    static SystemErrors german(Path locales) throws IOException {
        catalog(locales, "de", GERMAN, ByteOrder.LITTLE_ENDIAN);
        return SystemErrors.of("Ist ein Verzeichnis", List.of(locales));
    }

    private static void catalog(Path locales, String language, Map<String, String> texts, ByteOrder order)
            throws IOException {
        Path file = Files.createDirectories(locales.resolve(language).resolve("LC_MESSAGES"))
                .resolve("libc.mo");
        Files.write(file, catalog(new TreeMap<>(texts), order));
    }

    /**
     * Builds a gettext catalog: header, offsets of the originals, offsets of the translations, and NUL-terminated
     * texts.
     */
    private static byte[] catalog(Map<String, String> texts, ByteOrder order) {
        int tables = 28;
        ByteBuffer file = ByteBuffer.allocate(10_000).order(order);
        file.putInt(0x950412DE)
                .putInt(0)
                .putInt(texts.size())
                .putInt(tables)
                .putInt(tables + texts.size() * 8)
                .putInt(0)
                .putInt(0);
        int at = tables + texts.size() * 16;
        for (Iterable<String> column : List.of(texts.keySet(), texts.values())) {
            for (String text : column) {
                byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                file.putInt(bytes.length).putInt(at);
                file.put(at, bytes);
                at += bytes.length + 1;
            }
        }
        return file.array();
    }

    @Test
    void readsTheTranslationsForTheProcessLocale() throws IOException {
        catalog(locales, "fr", FRENCH, ByteOrder.BIG_ENDIAN);
        SystemErrors german = german(locales);
        assertThat(german.isOutOfFiles(new IOException("/a: Zu viele offene Dateien")))
                .isTrue();
        assertThat(german.isOutOfFiles(new IOException("/a: Trop de fichiers ouverts")))
                .isFalse();
        assertThat(german.isOutOfSpace(new IOException("Auf dem Gerät ist kein Speicherplatz mehr verfügbar")))
                .isTrue();
        assertThat(german.isOutOfSpace(new IOException("Eingabe-/Ausgabefehler")))
                .isFalse();
        SystemErrors french = SystemErrors.of("est un dossier", List.of(locales));
        assertThat(french.isOutOfFiles(new IOException("/a: Trop de fichiers ouverts")))
                .isTrue();
    }

    @Test
    void recognizesADamagedFileInTheLanguageOfTheProcess() throws IOException {
        SystemErrors german = german(locales);
        for (String reason :
                List.of("Eingabe-/Ausgabefehler", "Input/output error", "Structure needs cleaning", "Bad message")) {
            assertThat(german.isDamage(new FileSystemException("/a", null, reason)))
                    .as(reason)
                    .isTrue();
        }
        assertThat(german.isDamage(new FileSystemException("/Bad message", null, "Zu viele offene Dateien")))
                .isFalse();
        assertThat(german.isDamage(new FileSystemException("/a"))).isFalse();
    }

    @Test
    void alwaysRecognizesEnglishMessages() throws IOException {
        Files.write(
                Files.createDirectories(locales.resolve("xx/LC_MESSAGES")).resolve("libc.mo"),
                new byte[] {1, 2, 3, 4, 5});
        for (SystemErrors errors : List.of(
                SystemErrors.ENGLISH,
                german(locales),
                SystemErrors.of("jen dosierujo", List.of(locales, locales.resolve("none"))))) {
            assertThat(errors.isOutOfFiles(new IOException("/a: Too many open files in system")))
                    .isTrue();
            assertThat(errors.isOutOfSpace(new IOException("Disk quota exceeded")))
                    .isTrue();
            assertThat(errors.isOutOfSpace(new IOException("Input/output error")))
                    .isFalse();
            assertThat(errors.isOutOfSpace(new IOException())).isFalse();
        }
    }
}
