package flare.node.disks;

import flare.StartFailedException;
import flare.config.Settings;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** The checks of a first start, for a restore that writes to the disks before it starts a server. */
public final class EmptyDisks {

    private EmptyDisks() {}

    /** Throws {@link StartFailedException} if a listed directory has other files, or seems not to be mounted. */
    public static void requireUsable(Settings settings) {
        Map<Path, DiskContent> contents = new LinkedHashMap<>();
        settings.node().disks().forEach(disk -> contents.put(disk, DiskContent.of(disk, Mount::of)));
        DiskRules.requireSeparate(contents);
        contents.forEach((disk, content) -> content.problem().ifPresent(problem -> {
            throw new StartFailedException("Cannot use " + disk + " as a disk: " + problem + ".");
        }));
        if (settings.data().requireMounts()) {
            if (!settings.node().peers().isEmpty()) {
                DiskRules.rejectUnmounted(contents, DiskRules.defaultDisk(settings));
            }
            DiskRules.rejectMissingMountPoint(contents);
            DiskRules.rejectForgottenMount(contents);
        }
    }
}
