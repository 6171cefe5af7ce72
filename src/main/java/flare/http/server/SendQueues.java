package flare.http.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the kernel's TCP send queues from {@code /proc} on Linux, because Java has no API for them. */
final class SendQueues {

    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final String LISTENING = "0A";

    private SendQueues() {}

    /** Returns whether any bytes sent from this port are still unacknowledged, or empty if this is unknown. */
    static Optional<Boolean> hasUnacknowledgedBytes(int localPort) {
        String port = String.format(":%04X", localPort);
        boolean known = false;
        for (Path table : TABLES.stream().filter(Files::isReadable).toList()) {
            try (Stream<String> rows = Files.lines(table)) {
                if (rows.skip(1).anyMatch(row -> isUnacknowledged(row.strip().split("\\s+"), port))) {
                    return Optional.of(true);
                }
                known = true;
            } catch (IOException e) {
                return Optional.empty();
            }
        }
        return known ? Optional.of(false) : Optional.empty();
    }

    /** The columns are: number, local address, remote address, state, and send:receive queue sizes, all in hex. */
    private static boolean isUnacknowledged(String[] row, String port) {
        return row.length > 4 && row[1].endsWith(port) && !row[3].equals(LISTENING) && !row[4].startsWith("00000000:");
    }
}
