package flare.harness;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Gives each process of a topology its own file system, which loses unflushed data in a simulated power cut. Half use
 * ext4 and half use xfs, because the two lose different data. Needs root and loop devices.
 */
final class PoweredDisks implements AutoCloseable {

    private final Map<ServerProcess, LoopImage> images = new LinkedHashMap<>();

    private PoweredDisks() {}

    /**
     * Creates the disks, or skips the test with a message if the host has no loop devices.
     *
     * @param directory the topology's directory
     * @param test the test name for the skip message
     */
    static PoweredDisks of(Topology topology, Path directory, String test) {
        PoweredDisks disks = new PoweredDisks();
        try {
            for (ServerProcess node : topology.all()) {
                boolean ext4 = disks.images.size() % 2 == 0;
                // Without wsync, a peer on xfs can lose its vote and warns about it.
                disks.images.put(
                        node,
                        ext4
                                ? LoopImage.create(directory, node.name(), "ext4")
                                : LoopImage.create(directory, node.name(), "xfs", "wsync"));
            }
            return disks;
        } catch (IOException e) {
            disks.close();
            System.out.println(test + ": SKIPPED, this host does not support loop images: " + e.getMessage());
            return abort("this host does not support loop images: " + e.getMessage());
        }
    }

    /** Cuts the power of all these nodes at once and kills their processes. */
    void cutPower(List<ServerProcess> nodes) {
        nodes.parallelStream().map(this::image).forEach(LoopImage::cutPower);
        nodes.forEach(ServerProcess::kill);
    }

    /** Restores the power and starts the nodes, without waiting for them to become ready. */
    void restorePower(List<ServerProcess> nodes) {
        for (ServerProcess node : nodes) {
            image(node).mountAgain();
            node.start();
        }
    }

    private LoopImage image(ServerProcess node) {
        return Objects.requireNonNull(images.get(node));
    }

    @Override
    public void close() {
        images.values().forEach(LoopImage::close);
    }
}
