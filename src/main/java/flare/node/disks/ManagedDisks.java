package flare.node.disks;

import flare.StartFailedException;
import flare.io.DiskSet;
import flare.io.IoReason;
import flare.io.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The disks of this process. All of them must be present at the start, and they stay in use. */
public final class ManagedDisks implements DiskSet {

    private final List<Disk> disks;

    private ManagedDisks(List<Disk> disks) {
        this.disks = List.copyOf(disks);
    }

    public static ManagedDisks open(List<Path> directories) {
        List<Disk> disks = new ArrayList<>();
        for (Path listed : directories) {
            Path directory = listed.toAbsolutePath().normalize();
            try {
                Files.createDirectories(directory);
            } catch (IOException e) {
                throw new StartFailedException("Cannot create " + directory + ": " + IoReason.of(e), e);
            }
            disks.add(new Disk(disks.size(), directory, Volume.of(directory), 1));
        }
        return new ManagedDisks(disks);
    }

    @Override
    public List<Path> directories() {
        return disks.stream().map(Disk::directory).toList();
    }

    @Override
    public List<Disk> healthy() {
        return disks;
    }

    @Override
    public void onChange(Runnable listener) {}

    @Override
    public void reportError(Disk disk, Throwable cause) {}
}
