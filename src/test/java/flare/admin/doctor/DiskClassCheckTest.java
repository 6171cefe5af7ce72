package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.DiskClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskClassCheckTest {

    @TempDir
    private Path devices;

    @Test
    void suggestsClassesOnlyForMixedDisksInOneClass() throws IOException {
        ListedDisksCheck.Disk hard = disk("sda", "1");
        ListedDisksCheck.Disk solid = disk("nvme0n1", "0");

        assertThat(DiskClassCheck.findings(List.of(hard, disk("sdb", "1")), _ -> DiskClass.DEFAULT, devices))
                .isEmpty();
        assertThat(DiskClassCheck.findings(List.of(hard, solid), _ -> DiskClass.DEFAULT, devices)
                        .toString())
                .contains("the hard disks [/mnt/sda]", "flare.hdd-disks");
        assertThat(DiskClassCheck.findings(
                                List.of(hard, solid),
                                path -> path.equals(hard.path()) ? DiskClass.HDD : DiskClass.DEFAULT,
                                devices)
                        .toString())
                .contains("separate classes");
    }

    private ListedDisksCheck.Disk disk(String device, String rotational) throws IOException {
        Files.writeString(
                Files.createDirectories(devices.resolve(device + "/queue")).resolve("rotational"), rotational + "\n");
        return new ListedDisksCheck.Disk(
                Path.of("/mnt", device), Optional.empty(), "boot/1/" + device, false, Optional.empty());
    }
}
