package flare.util.io;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads secret, key, certificate and settings files as {@link TextFile} decodes them. */
public final class SecretFile {

    public static final String BYTE_ORDER_MARK = TextFile.BYTE_ORDER_MARK;

    /**
     * The maximum file size. It is large enough for any certificate chain, and protects the heap if a setting points to
     * the wrong file.
     */
    private static final int MAX_BYTES = 1024 * 1024;

    private SecretFile() {}

    /** Returns the text without byte order marks and surrounding white space, such as a final LF or CRLF. */
    public static String read(Path file) throws IOException {
        return clean(readWithMarks(file));
    }

    /** Like {@link #read(Path)}. Does not close the stream. */
    public static String read(InputStream input) throws IOException {
        return clean(decode(bytes(input)));
    }

    /** Returns the text without removing white space or UTF-8 byte order marks. */
    public static String readWithMarks(Path file) throws IOException {
        return decode(bytes(file));
    }

    /** Reads a file and tolerates invalid UTF-8. This suits PEM files, whose comments may be in any encoding. */
    public static String readLeniently(Path file) throws IOException {
        return clean(decodeLeniently(bytes(file)));
    }

    /** Decodes a file's content, and substitutes U+FFFD for invalid bytes. */
    public static String decodeLeniently(byte[] bytes) {
        return new String(bytes, TextFile.charset(bytes));
    }

    /**
     * Removes surrounding white space and all byte order marks, including those in the middle of concatenated files.
     */
    public static String clean(String text) {
        return text.replace(BYTE_ORDER_MARK, "").strip();
    }

    /** Returns a message that says why the file cannot be read and how to fix that. */
    public static String explain(Path file, IOException failure) {
        String start = "Cannot read " + file + ": ";
        if (failure instanceof AccessDeniedException) {
            String user = System.getProperty("user.name");
            // In a container the user often has no name.
            return start + "permission denied. Make the file and its directory accessible to the user "
                    + (user.equals("?")
                            ? "that runs Flare."
                            : user + ", for example with 'chown " + user + " " + file + "'.");
        }
        if (failure instanceof NoSuchFileException) {
            return start + "there is no such file. Create the file, mount its disk, or correct the path.";
        }
        return start + IoReason.of(failure) + ".";
    }

    private static byte[] bytes(Path file) throws IOException {
        try (InputStream input = Files.newInputStream(file)) {
            return bytes(input);
        }
    }

    private static byte[] bytes(InputStream input) throws IOException {
        byte[] bytes = input.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException("the file is longer than " + MAX_BYTES + " bytes");
        }
        return bytes;
    }

    private static String decode(byte[] bytes) throws IOException {
        try {
            return TextFile.decodeWithMark(bytes);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
