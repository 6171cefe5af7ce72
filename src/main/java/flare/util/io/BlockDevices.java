package flare.util.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the device that holds a {@link Volume} of this machine in Linux's sysfs.
 *
 * @param boot the boot id of this machine, or empty if it is unknown
 */
record BlockDevices(Path sysfs, Optional<String> boot) {

    static BlockDevices ofThisMachine() {
        return new BlockDevices(Path.of("/sys"), Volume.boot());
    }

    /**
     * Appends the name of the whole device to the id of a volume. Returns the id unchanged if the volume is on another
     * machine or has no block device, as with NFS.
     */
    String withDevice(String volume) {
        String[] parts = volume.split("/", 2);
        if (parts.length < 2 || !boot.equals(Optional.of(parts[0]))) {
            return volume;
        }
        try {
            Path device = sysfs.resolve("dev/block").resolve(majorAndMinor(Long.parseLong(parts[1])));
            return volume + "/" + wholeDevice(device).getFileName();
        } catch (IOException | UncheckedIOException | NumberFormatException noBlockDevice) {
            return volume;
        }
    }

    /**
     * Like {@link #withDevice}, but also handles btrfs subvolumes and ZFS datasets. Each has a device number of its own,
     * although it shares its disks with the others.
     *
     * @param source the name of the mounted device or dataset
     */
    String withPool(String volume, String type, String source) {
        return switch (volume.isEmpty() ? "" : type) {
            case "btrfs" -> volume + "/" + wholeDeviceName(Path.of(source));
            case "zfs" -> volume + "/zfs:" + source.split("/", 2)[0];
            default -> withDevice(volume);
        };
    }

    private String wholeDeviceName(Path device) {
        try {
            Path name = (Files.exists(device) ? device.toRealPath() : device).getFileName();
            return String.valueOf(
                    wholeDevice(sysfs.resolve("class/block/" + name)).getFileName());
        } catch (IOException | UncheckedIOException notInSysfs) {
            return device.toString();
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
        for (Path each : DurableFiles.children(device.resolve("slaves"))) {
            underlying.add(wholeDevice(each));
        }
        return underlying.size() == 1 ? underlying.iterator().next() : device;
    }
}
