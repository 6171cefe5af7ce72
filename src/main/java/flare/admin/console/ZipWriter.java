package flare.admin.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.pekko.util.ByteString;

/** Streams a ZIP archive. It does not compress, which saves CPU time; most large objects are already compressed. */
final class ZipWriter implements AutoCloseable {

    sealed interface Piece {

        record Begin(String key, String modified) implements Piece {}

        record Bytes(ByteString bytes) implements Piece {}

        /** An object that cannot be read. It is listed in the archive's last entry. */
        record Missing(String key, String reason) implements Piece {}

        record End() implements Piece {}
    }

    private static final String MISSING = "NOT IN THIS ARCHIVE.txt";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ZipOutputStream zip = new ZipOutputStream(out, StandardCharsets.UTF_8);
    private final ZipNames names;
    private final List<String> missing = new ArrayList<>();

    ZipWriter(String prefix) {
        this.names = new ZipNames(prefix);
        zip.setLevel(Deflater.NO_COMPRESSION);
    }

    /** Returns the archive bytes that this piece produces, which may be none. */
    ByteString add(Piece piece) {
        try {
            switch (piece) {
                case Piece.Begin begin -> {
                    ZipEntry entry = new ZipEntry(names.of(begin.key()));
                    entry.setLastModifiedTime(FileTime.from(Instant.parse(begin.modified())));
                    zip.putNextEntry(entry);
                }
                case Piece.Bytes bytes -> zip.write(bytes.bytes().toArrayUnsafe());
                case Piece.Missing skipped -> missing.add(skipped.key() + ": " + skipped.reason());
                case Piece.End _ -> end();
            }
            ByteString output = ByteString.fromArray(out.toByteArray());
            out.reset();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write the ZIP archive", e);
        }
    }

    private void end() throws IOException {
        if (!missing.isEmpty()) {
            zip.putNextEntry(new ZipEntry(names.of(names.folder() + MISSING)));
            zip.write((String.join("\r\n", missing) + "\r\n").getBytes(StandardCharsets.UTF_8));
        }
        zip.finish();
    }

    @Override
    public void close() {
        try {
            zip.close();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot close the ZIP archive", e);
        }
    }
}
