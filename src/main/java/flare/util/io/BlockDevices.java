package flare.util.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the device that holds a {@link Volume} of this machine in Linux's sysfs.
 *
 * @param boot the boot id of this machine, or empty if it is unknown
 */
public record BlockDevices(Path sysfs, Optional<String> boot) {

    public static BlockDevices ofThisMachine() {
        return new BlockDevices(Path.of("/sys"), Volume.boot());
    }

    /**
     * Returns an id that is equal for the partitions and logical volumes of one device. Returns the volume itself if
     * it is on another machine or has no block device, as with btrfs, ZFS and NFS.
     */
    public String diskOf(String volume) {
        String[] parts = volume.split("/", 2);
        if (parts.length < 2 || !boot.equals(Optional.of(parts[0]))) {
            return volume;
        }
        try {
            Path device = sysfs.resolve("dev/block").resolve(majorAndMinor(Long.parseLong(parts[1])));
            return parts[0] + "/" + wholeDevice(device).getFileName();
        } catch (IOException | UncheckedIOException | NumberFormatException noBlockDevice) {
            return volume;
        }
    }

    /** Decodes a device number as major(3) and minor(3) do. */
    private static String majorAndMinor(long number) {
        return ((number >>> 8) & 0xfff) + ":" + ((number & 0xff) | ((number >>> 12) & 0xfff00));
    }

    /** A device that spans several others, such as a RAID, counts as a disk of its own. */
    private static Path wholeDevice(Path link) throws IOException {
        Path device = link.toRealPath();
        if (Files.exists(device.resolve("partition"))) {
            return wholeDevice(device.resolve(".."));
        }
        Set<Path> underlying = new HashSet<>();
        try (Stream<Path> links = Files.list(device.resolve("slaves"))) {
            for (Path each : links.toList()) {
                underlying.add(wholeDevice(each));
            }
        }
        return underlying.size() == 1 ? underlying.iterator().next() : device;
    }
}
