package flare.sync.backup.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/** A place that stores files by name. A name has slashes between its parts. Implementations are thread-safe. */
public interface Destination {

    /**
     * Stores a file atomically and durably.
     *
     * @param content a buffer with an array
     */
    void put(String name, ByteBuffer content) throws IOException;

    /** Returns empty if the file does not exist. */
    Optional<InputStream> open(String name) throws IOException;

    /** Visits the name and the size of each file below a directory, whose name ends with a slash. */
    void list(String directory, ObjLongConsumer<String> visitor) throws IOException;

    /** Does nothing if the file does not exist. */
    void delete(String name) throws IOException;
}
