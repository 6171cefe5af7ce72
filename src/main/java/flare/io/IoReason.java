package flare.io;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** What a failure of input or output says to people. */
public final class IoReason {

    private IoReason() {}

    /** The JDK's message about a file is mostly its path alone: what is wrong with it, only the exception's name says. */
    public static String of(IOException failure) {
        String message = failure.getMessage();
        String name = failure.getClass().getSimpleName();
        if (message == null) {
            return name;
        }
        return failure instanceof FileSystemException ? name + ": " + message : message;
    }
}
