package flare.cli.migrate;

import flare.cli.common.CommandFailedException;
import flare.util.Json;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The file of {@code --report}. Each line is written at once, so a killed run leaves its entries so far. */
final class ReportFile implements AutoCloseable {

    private final @Nullable Path path;
    private final OutputStream output;

    private ReportFile(@Nullable Path path, OutputStream output) {
        this.path = path;
        this.output = output;
    }

    /** @param path null to discard the report */
    static ReportFile open(@Nullable Path path) {
        try {
            return new ReportFile(path, path == null ? OutputStream.nullOutputStream() : Files.newOutputStream(path));
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    synchronized void write(Object value) {
        byte[] json = Json.bytes(value);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        try {
            output.write(line);
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    @Override
    public void close() {
        try {
            output.close();
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    private static CommandFailedException failure(@Nullable Path path, IOException cause) {
        return new CommandFailedException("Cannot write " + path + ": " + IoReason.of(cause) + ".");
    }
}
