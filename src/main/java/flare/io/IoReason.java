package flare.io;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** Describes I/O errors for users. */
public final class IoReason {

    private IoReason() {}

    /** Includes the exception's class name for file system errors, because their message is often just the path. */
    public static String of(IOException failure) {
        String message = failure.getMessage();
        String name = failure.getClass().getSimpleName();
        if (message == null) {
            return name;
        }
        return failure instanceof FileSystemException ? name + ": " + message : message;
    }
}
