package flare.harness;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Injects temporary faults into the mounted disks of a topology. Full and unmounted file systems are real. Errors and
 * delays come from {@code disk-faults.c}, which the servers preload. Needs a C compiler.
 */
final class FaultyDisks {

    /** The library uses the same order. */
    enum Fault {
        READ_ERRORS,
        WRITE_ERRORS,
        READ_ONLY,
        SLOW,
        /** The disk is unmounted, and every operation on its open files fails. */
        ABSENT,
        NO_SPACE
    }

    private static final String SOURCE = "src/test/resources/flare/harness/disk-faults.c";
    private static final int SLOTS = 16;
    private static final int SLOT_BYTES = 24;
    private static final int FAULT_OFFSET = 8;
    private static final int HITS_OFFSET = 16;

    private final List<LoopImage> disks;
    private final MappedByteBuffer slots;

    /** Prepares the processes, which must not be running yet. */
    FaultyDisks(Topology topology, MountedDisks mounted, Path directory) throws IOException {
        disks = mounted.all();
        Path library = directory.resolve("disk-faults.so");
        Path control = directory.resolve("disk-faults");
        Programs.run(
                "cc",
                "-std=gnu23",
                "-Wall",
                "-Wextra",
                "-Werror",
                "-shared",
                "-fPIC",
                "-o",
                library.toString(),
                SOURCE,
                "-ldl");
        try (FileChannel file = FileChannel.open(
                control, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            slots = file.map(FileChannel.MapMode.READ_WRITE, 0, SLOTS * SLOT_BYTES);
            slots.order(ByteOrder.nativeOrder());
        }
        for (ServerProcess process : topology.all()) {
            process.preload(library).environment("DISK_FAULTS", control.toString());
        }
    }

    int count() {
        return disks.size();
    }

    @SuppressWarnings("EnumOrdinal")
    void begin(int disk, Fault fault) throws IOException {
        LoopImage image = disks.get(disk);
        slots.putLong(disk * SLOT_BYTES + FAULT_OFFSET, fault.ordinal());
        slots.putLong(disk * SLOT_BYTES, (Long) Files.getAttribute(image.mountPoint(), "unix:dev"));
        if (fault == Fault.ABSENT) {
            image.unmount();
        } else if (fault == Fault.NO_SPACE) {
            image.allocateFreeSpace(ballast(image));
        }
    }

    void end(int disk, Fault fault) throws IOException {
        LoopImage image = disks.get(disk);
        slots.putLong(disk * SLOT_BYTES, 0);
        if (fault == Fault.ABSENT) {
            image.mount();
        } else if (fault == Fault.NO_SPACE) {
            Files.delete(ballast(image));
        }
    }

    /** Returns the number of system calls that the library has failed or delayed. */
    long affectedCalls() {
        return IntStream.range(0, SLOTS)
                .mapToLong(slot -> slots.getLong(slot * SLOT_BYTES + HITS_OFFSET))
                .sum();
    }

    private static Path ballast(LoopImage image) {
        return image.mountPoint().resolve("ballast");
    }
}
