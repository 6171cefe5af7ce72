package flare.io;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** Describes I/O errors for users. */
public final class IoReason {

    private IoReason() {}

    /** Returns the error message. Adds the class name to file system errors, whose message is often just a path. */
    public static String of(IOException failure) {
        String message = failure.getMessage();
        String name = failure.getClass().getSimpleName();
        if (message == null) {
            return name;
        }
        return failure instanceof FileSystemException ? name + ": " + message : message;
    }
}
