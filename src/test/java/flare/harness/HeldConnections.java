package flare.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Lists the connections to a port that are waiting to be accepted or are open in the server process. Linux also lists
 * closed connections for a while, but without an owner.
 */
final class HeldConnections {

    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final String ESTABLISHED = "01";
    private static final String LISTENING = "0A";
    private static final String NO_OWNER = "0";

    private HeldConnections() {}

    /** Returns the client addresses, such as {@code 127.0.0.2:40000}. */
    static Set<String> of(int port) throws IOException {
        String local = String.format(":%04X", port);
        Set<String> clients = new HashSet<>();
        for (Path table : TABLES) {
            if (Files.isReadable(table)) {
                for (String row : Files.readAllLines(table)) {
                    String[] columns = row.strip().split("\\s+", -1);
                    boolean held = columns[3].equals(ESTABLISHED) || !columns[9].equals(NO_OWNER);
                    if (columns[1].endsWith(local) && held && !columns[3].equals(LISTENING)) {
                        clients.add(address(columns[2]));
                    }
                }
            }
        }
        return clients;
    }

    /**
     * Parses a hexadecimal address. The last four bytes are the IPv4 address in reverse, also in an IPv4-mapped
     * address.
     */
    private static String address(String hex) {
        int colon = hex.indexOf(':');
        StringBuilder address = new StringBuilder();
        for (int at = colon - 2; at >= colon - 8; at -= 2) {
            address.append(Integer.parseInt(hex.substring(at, at + 2), 16)).append(at == colon - 8 ? ":" : ".");
        }
        return address.append(Integer.parseInt(hex.substring(colon + 1), 16)).toString();
    }
}
