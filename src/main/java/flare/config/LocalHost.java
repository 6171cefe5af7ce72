package flare.config;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The name and the addresses of this machine. */
public interface LocalHost {

    String name();

    List<String> addresses();

    /** Returns the local address on the route to an IP address, or empty if there is no route. */
    Optional<String> addressToward(String address);

    /** Asks the operating system. */
    final class Actual implements LocalHost {

        private static final Path KERNEL_NAME = Path.of("/proc/sys/kernel/hostname");
        private static final int ANY_PORT = 9;

        @Override
        public String name() {
            try {
                // Prefer the file, because getLocalHost fails if the name does not resolve yet.
                return Files.isReadable(KERNEL_NAME)
                        ? Files.readAllLines(KERNEL_NAME).get(0)
                        : InetAddress.getLocalHost().getHostName();
            } catch (IOException e) {
                throw unreadable("name", e);
            }
        }

        @Override
        public List<String> addresses() {
            try {
                return NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .map(InetAddress::getHostAddress)
                        .toList();
            } catch (IOException e) {
                throw unreadable("addresses", e);
            }
        }

        @Override
        public Optional<String> addressToward(String address) {
            // Connecting a datagram socket only selects a route. It sends nothing.
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(new InetSocketAddress(address, ANY_PORT));
                return Optional.of(socket.getLocalAddress())
                        .filter(local -> !local.isAnyLocalAddress())
                        .map(InetAddress::getHostAddress);
            } catch (IOException noRoute) {
                return Optional.empty();
            }
        }

        private static InvalidSettingException unreadable(String what, IOException failure) {
            return new InvalidSettingException("Cannot read this machine's " + what + ": " + failure.getMessage()
                    + ". Set --advertise or FLARE_ADVERTISE to its name in flare.peers.");
        }
    }
}
