package flare.testing;

import java.io.IOException;
import java.net.ServerSocket;

/**
 * Allocates ports for test servers that stay available across restarts. The ports are below the kernel's ephemeral
 * range, so that outgoing connections cannot take them, and each test process has its own range.
 */
public final class FreePorts {

    private static final int FIRST = 20_000;
    private static final int LAST = 30_000;
    private static final int RANGE = 2_000;
    /** Reserves this process's range by holding its first port until the process exits. */
    private static final ServerSocket CLAIM = claim();

    private static int next = CLAIM.getLocalPort() + 1;

    private FreePorts() {}

    /** Returns the first of the given number of consecutive free ports. */
    public static synchronized int run(int ports) {
        int end = CLAIM.getLocalPort() + RANGE;
        for (int tried = 0; tried < RANGE; tried += ports) {
            int first = next + ports <= end ? next : CLAIM.getLocalPort() + 1;
            next = first + ports;
            if (areFree(first, ports)) {
                return first;
            }
        }
        throw new IllegalStateException("no " + ports + " free ports in a row below " + end);
    }

    public static int one() {
        return run(1);
    }

    private static boolean areFree(int first, int ports) {
        for (int port = first; port < first + ports; port++) {
            try (ServerSocket socket = new ServerSocket(port)) {
                socket.setReuseAddress(true);
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    private static ServerSocket claim() {
        IllegalStateException none =
                new IllegalStateException("no range of ports is free from " + FIRST + " to " + LAST);
        for (int first = FIRST; first < LAST; first += RANGE) {
            try {
                return new ServerSocket(first);
            } catch (IOException taken) {
                none.addSuppressed(taken);
            }
        }
        throw none;
    }
}
